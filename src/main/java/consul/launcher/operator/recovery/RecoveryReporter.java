package consul.launcher.operator.recovery;

import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.common.log.Log;
import consul.launcher.common.log.ResourceLimits;
import consul.launcher.common.log.ScreenText;
import consul.launcher.common.protocol.Need;
import consul.launcher.operator.evidence.BlockedReason;
import consul.launcher.operator.recovery.ApplyProgress.Stage;
import consul.launcher.operator.task.Decision;
import consul.launcher.operator.task.Obstacle;
import java.io.IOException;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reports a recovery to the user: in the log, the audit log, and the files that `consul-launcher recovery` reads. A
/// report that can't be written doesn't stop the recovery.
public final class RecoveryReporter {

    private static final Set<Obstacle> FAILURES = Set.of(
            BlockedReason.STOP_FAILED,
            BlockedReason.APPLY_FAILED,
            BlockedReason.FATAL_PLAN,
            BlockedReason.VERIFY_FAILED);

    interface FileAction {
        void run() throws IOException;
    }

    private final RecoveryContext context;
    private final LauncherFiles files;
    private final Log log;
    private final Set<String> warnings = new HashSet<>();

    private Optional<Instant> leaderlessSince = Optional.empty();
    private @Nullable Decision<RecoveryPlan> reported;

    /// The gist of the decision that was logged last in this outage; empty if there is none.
    private String logged = "";

    private boolean hasLostLeader;

    /// The latest report, for as long as it couldn't be written. Without it `recovery apply` finds no plan.
    private @Nullable OutageReport unwritten;

    RecoveryReporter(RecoveryContext context) {
        this.context = context;
        this.files = context.files();
        this.log = context.log();
    }

    /// Removes what a killed operator has left behind. Its plan may no longer be valid.
    void clearEarlierOutage() throws IOException {
        attempt("can't delete the unfinished copy of the raft directory", () -> {
            Optional<String> plan = OutageReport.read(files).flatMap(OutageReport::plan);
            if (plan.isPresent()) {
                files.discardBackup(plan.get());
            }
        });
        files.delete(LauncherFiles.ORDER);
        refuseOpenOrder("the operator was restarted");
        attempt("can't delete the report of an earlier outage", () -> files.delete(LauncherFiles.REPORT));
    }

    void beginOutage(Need need, Instant decidesAt) {
        leaderlessSince = Optional.of(need.since());
        hasLostLeader = need.cause() == Need.Cause.NO_LEADER;
        logged = "";
        reported = null;
        write(new OutageReport(
                context.now(),
                leaderlessSince,
                Optional.of(decidesAt),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                ""));
    }

    void endOutage() throws IOException {
        if (hasLostLeader && reported != null) {
            log.info("there is a leader again");
        }
        reported = null;
        logged = "";
        warnings.clear();
        files.delete(LauncherFiles.ORDER);
        files.delete(LauncherFiles.REPORT);
        refuseOpenOrder("there is a leader again");
    }

    /// Logs a decision and stores it for `recovery plan`, unless it repeats the last one.
    ///
    /// @param planWarning is printed below a plan
    void decision(Decision<RecoveryPlan> decision, String planWarning) {
        store(decision, planWarning);
        if (logged.equals(gist(decision))) {
            return;
        }
        logged = gist(decision);
        if (decision instanceof Decision.Do(RecoveryPlan plan)) {
            logPlan(new RecoveryPlanText(plan));
            logLines(planWarning, log::warn);
        } else {
            logLines(headline(decision), levelOf(decision));
        }
    }

    /// The whole plan is logged only if a person has to judge it.
    private void logPlan(RecoveryPlanText text) {
        if (text.isLeftToLauncher()) {
            log.warn(text.headline());
            logLines(text.automaticStep(), log::info);
        } else {
            logLines(text.full(), log::warn);
        }
    }

    void recovered(RecoveryPlan plan) {
        logLines("recovered by plan " + plan.hash() + "; loss: " + plan.loss().text(), log::warn);
    }

    private static void logLines(String text, Consumer<String> level) {
        RecoveryStatusText.withoutFractions(text)
                .lines()
                .filter(line -> !line.isEmpty())
                .forEach(level);
    }

    /// As [#decision], without logging.
    void store(Decision<RecoveryPlan> decision, String planWarning) {
        if (reported != null && gist(reported).equals(gist(decision))) {
            if (unwritten != null) {
                write(unwritten);
            }
            return;
        }
        reported = decision;
        String text = headline(decision);
        Optional<String> hash = Optional.empty();
        Optional<String> excessLoss = Optional.empty();
        if (decision instanceof Decision.Do(RecoveryPlan plan)) {
            text = plan.text() + planWarning;
            hash = Optional.of(plan.hash());
            excessLoss = plan.excessLoss();
        }
        Optional<BlockedReason> obstacle =
                Stream.of(BlockedReason.values()).filter(decision::isBlockedBy).findFirst();
        write(new OutageReport(
                context.now(), leaderlessSince, Optional.empty(), hash, excessLoss, obstacle, text.strip()));
    }

    void failure(BlockedReason reason, String subject, Throwable e) {
        String why =
                e instanceof IOException ? String.valueOf(e.getMessage()) : ResourceLimits.explain(e, "the recovery");
        decision(new Decision.Blocked<>(reason, List.of(subject), why), "");
    }

    /// Logs the first line, and appends all to the audit log.
    void audit(String text) throws IOException {
        log.info(text.lines().findFirst().orElse(""));
        appendAudit(text);
    }

    void auditFailure(String line) throws IOException {
        log.warn(line);
        appendAudit(line);
    }

    private void appendAudit(String text) throws IOException {
        files.appendAudit(context.now() + " " + context.instanceId().orElse("") + " " + text + "\n");
    }

    /// The order that the user has given since the last call, if any.
    Optional<ApplyOrder> takeOrder() {
        try {
            Optional<ApplyOrder> order = files.read(LauncherFiles.ORDER).map(ApplyOrder::parse);
            if (order.isPresent()) {
                files.delete(LauncherFiles.ORDER);
                log.info("plan " + order.get().hash() + " was ordered by consul-launcher recovery apply");
                progress(order.get().hash(), Stage.ACCEPTED, "");
            }
            return order;
        } catch (IOException e) {
            warnOnce("an order to apply a plan can't be read: " + e.getMessage());
            return Optional.empty();
        }
    }

    /// The last decision in one line; an empty string if it was a plan.
    String lastObstacle() {
        return reported == null || reported instanceof Decision.Do ? "" : headline(reported);
    }

    void refuseOrderUnlessApplied() {
        refuseOpenOrder(reported == null ? "" : "the last decision is: " + headline(reported));
    }

    void progress(String hash, Stage stage, String reason) {
        ApplyProgress progress = new ApplyProgress(hash, stage, reason);
        attempt("consul-launcher recovery apply won't learn its result", () -> progress.write(files));
    }

    /// Warns once for each outage if the action fails.
    void attempt(String problem, FileAction action) {
        try {
            action.run();
        } catch (IOException e) {
            warnOnce(problem + ": " + e.getMessage());
        }
    }

    /// The journal decides whether the plan was applied, since the operator may have been killed just after Consul's
    /// start.
    private void refuseOpenOrder(String reason) {
        attempt("consul-launcher recovery apply won't learn its result", () -> {
            Optional<ApplyProgress> open = ApplyProgress.read(files).filter(ApplyProgress::isOpen);
            if (open.isPresent()) {
                String hash = open.get().plan();
                boolean wasApplied = files.journal().applied().equals(Optional.of(hash));
                progress(hash, wasApplied ? Stage.STARTED : Stage.FAILED, reason);
            }
        });
    }

    private void write(OutageReport report) {
        unwritten = report;
        attempt("consul-launcher recovery won't show what is known", () -> {
            report.write(files);
            unwritten = null;
        });
    }

    private void warnOnce(String line) {
        if (warnings.add(line)) {
            log.warn(line);
        }
    }

    static String headline(Decision<RecoveryPlan> decision) {
        String text = switch (decision) {
            case Decision.Nothing(String why, String detail) -> "no recovery: " + Decision.withDetail(why, detail);
            case Decision.Wait(Instant _, String why, String detail) ->
                "no recovery yet: " + Decision.withDetail(why, detail);
            case Decision.Blocked<RecoveryPlan> blocked -> blocked.line("recovery");
            case Decision.Do(RecoveryPlan plan) -> plan.headline();
        };
        return ScreenText.line(text);
    }

    /// A decision without the details that change with each poll.
    public static String gist(Decision<RecoveryPlan> decision) {
        return switch (decision) {
            case Decision.Nothing(String why, String _) -> why;
            case Decision.Wait(Instant _, String why, String _) -> why;
            case Decision.Blocked(Obstacle reason, List<String> subjects, String _) -> reason.what() + subjects;
            case Decision.Do(RecoveryPlan plan) ->
                plan.hash()
                        + plan.excessLoss().orElse("")
                        + plan.newerSnapshot().orElse("")
                        + plan.retry().map(retry -> retry.at().toString()).orElse("");
        };
    }

    private Consumer<String> levelOf(Decision<RecoveryPlan> decision) {
        return switch (decision) {
            case Decision.Nothing<RecoveryPlan> _, Decision.Wait<RecoveryPlan> _ -> log::info;
            case Decision.Blocked<RecoveryPlan> blocked when blocked.onlyWaits() -> log::info;
            case Decision.Blocked<RecoveryPlan> blocked when FAILURES.contains(blocked.reason()) -> log::error;
            case Decision.Blocked<RecoveryPlan> _, Decision.Do<RecoveryPlan> _ -> log::warn;
        };
    }
}
