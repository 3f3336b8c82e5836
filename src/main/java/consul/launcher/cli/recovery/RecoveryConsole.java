package consul.launcher.cli.recovery;

import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.servers.ServerAnswers;
import consul.launcher.cli.health.FormationSurvey;
import consul.launcher.cli.health.OutageSurvey;
import consul.launcher.cli.health.OutageSurvey.Leader;
import consul.launcher.cli.health.RestoreSurvey;
import consul.launcher.cli.snapshot.SnapshotAge;
import consul.launcher.cli.terminal.Confirmation;
import consul.launcher.cli.terminal.Terminal;
import consul.launcher.common.log.ResourceLimits;
import consul.launcher.common.log.ScreenText;
import consul.launcher.common.protocol.Prerequisite;
import consul.launcher.common.protocol.Prerequisite.Observation;
import consul.launcher.common.settings.RecoveryMode;
import consul.launcher.common.settings.RecoverySettings;
import consul.launcher.host.container.DataDirectoryLock;
import consul.launcher.operator.recovery.ApplyOrder;
import consul.launcher.operator.recovery.ApplyOrderHandler;
import consul.launcher.operator.recovery.ApplyProgress;
import consul.launcher.operator.recovery.OutageReport;
import consul.launcher.operator.recovery.RecoveryStatusText;
import consul.launcher.start.context.LaunchException;
import consul.launcher.start.context.LauncherContext;
import consul.launcher.start.context.RunningSetup;
import consul.launcher.start.context.TargetAgent;
import consul.launcher.watch.formation.FormationFacts;
import consul.launcher.watch.health.PendingRestore;
import consul.launcher.watch.protection.FaultFile;
import consul.launcher.watch.protection.ProtectionSetup;
import consul.launcher.watch.status.MissingVoters;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Carries out `recovery status`, `recovery plan` and `recovery apply`. Each method returns the exit code.
final class RecoveryConsole {

    /// How long `apply` waits for a plan to come back. ECS needs a minute or two to replace a task, and the operator
    /// may notice that a minute later.
    private static final Duration LONGEST_WAIT = Duration.ofMinutes(5);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(300);

    private interface Work {
        int run() throws IOException, InterruptedException;
    }

    private final LauncherContext context;
    private final TargetAgent target;
    private final LauncherFiles files;
    private final RecoveryStatusText status;
    private final RecoveryText text;

    RecoveryConsole(LauncherContext context) {
        this.context = context;
        this.target = TargetAgent.find(context);
        this.files = new LauncherFiles(target.dataDirectory());
        this.status = new RecoveryStatusText(files, context.clock());
        this.text = new RecoveryText(Terminal.of(context));
    }

    int status() {
        return inDataDirectory(() -> {
            var survey = new OutageSurvey(target);
            Leader leader = survey.leader();
            Optional<PendingRestore> restore = new RestoreSurvey(target, context.clock()).read();
            if (restore.isPresent() && leader != Leader.KNOWN) {
                // The recovery's report would only add that no server has raft state.
                context.printLaidOut(text.restore(restore.get()));
                return print(status.directory(text::peersFile) + snapshots());
            }
            Optional<ServerAnswers> outage = leader == Leader.NONE ? survey.answers() : Optional.empty();
            Optional<OutageReport> report = OutageReport.read(files);
            boolean isWatched = whyUnwatched().isEmpty();
            boolean makesPlans = isWatched
                    && (report.isPresent() || context.settings().recovery().mode() != RecoveryMode.OFF);
            outage.ifPresent(answers ->
                    context.printLaidOut(withoutLeader(survey.missingVotersIn(answers), report, makesPlans)));
            print(report.isEmpty() && isWatched ? withoutReport(leader, makesPlans) : describe(report));
            return print("\n" + status.directory(text::peersFile) + snapshots());
        });
    }

    private String withoutLeader(Optional<MissingVoters> voters, Optional<OutageReport> report, boolean makesPlans) {
        Optional<String> firstStart = voters.isEmpty() ? ofFirstStart(report) : Optional.empty();
        return firstStart.orElseGet(() -> text.outage(voters, report, makesPlans));
    }

    private Optional<String> ofFirstStart(Optional<OutageReport> report) {
        return switch (new FormationSurvey(target).take()) {
            case Ok(Optional<FormationFacts> found) -> found.flatMap(facts -> text.firstStart(facts, report));
            // The steps for an outage do no harm at a first start.
            case Failed<?> _ -> Optional.empty();
        };
    }

    private String withoutReport(Leader leader, boolean makesPlans) throws IOException {
        return switch (leader) {
            case KNOWN -> text.sound(status.current(Optional.empty()), makesPlans);
            case NONE -> RecoveryStatusText.NO_REPORT_YET;
            case NO_ANSWER -> status.current(Optional.empty());
        };
    }

    int plan() {
        return inDataDirectory(() -> {
            Optional<OutageReport> report = OutageReport.read(files);
            print(describe(report));
            return report.flatMap(OutageReport::plan).isPresent() ? 0 : 1;
        });
    }

    /// @param wanted the order; an empty string as its hash means the current recovery plan
    int apply(ApplyOrder wanted, Confirmation confirmation) {
        return inDataDirectory(() -> order(confirmedPlan(wanted, confirmation)));
    }

    private ApplyOrder confirmedPlan(ApplyOrder wanted, Confirmation confirmation)
            throws IOException, InterruptedException {
        Optional<String> unwatched = whyUnwatched();
        if (unwatched.isPresent()) {
            throw failure(unwatched.get());
        }
        if (!wanted.hash().isEmpty()) {
            awaitAnswers(wanted.hash(), context.clock().instant().plus(LONGEST_WAIT));
        }
        Optional<OutageReport> report = OutageReport.read(files);
        String plan = report.flatMap(OutageReport::plan).orElse("");
        if (!plan.isEmpty() && !wanted.hash().isEmpty() && !wanted.hash().equals(plan)) {
            throw failure("the plan is now " + plan + ", not " + wanted.hash()
                    + ": read it with consul-launcher recovery plan before you apply it");
        }
        print(status.current(report));
        if (plan.isEmpty()) {
            throw failure("there is no plan to apply");
        }
        Duration loss = confirmedLoss(report.flatMap(OutageReport::excessLoss), wanted.acceptedLoss(), confirmation);
        if (confirmation == Confirmation.ASK && !context.isConfirmed("Type the plan's hash to apply it: ", plan)) {
            throw failure("nothing was changed");
        }
        return new ApplyOrder(plan, loss);
    }

    /// `--yes` alone accepts no loss above the limit.
    private Duration confirmedLoss(Optional<String> excess, Duration accepted, Confirmation confirmation) {
        Duration possible = excess.flatMap(RecoverySettings::parseLoss).orElse(Duration.ZERO);
        if (possible.compareTo(accepted) <= 0) {
            return accepted;
        }
        String loss = excess.orElseThrow();
        String question =
                "More may be lost than CONSUL_QUORUM_RECOVERY_MAX_LOSS allows. Type " + loss + " to accept that: ";
        if (confirmation == Confirmation.GIVEN || !context.isConfirmed(question, loss)) {
            throw failure(
                    "nothing was changed, since more may be lost than is allowed: to accept that, add --accept-loss "
                            + loss);
        }
        return possible;
    }

    private int order(ApplyOrder wanted) throws IOException, InterruptedException {
        String plan = wanted.hash();
        ApplyProgress result = orderUntilDecided(wanted);
        return switch (result.stage()) {
            case VERIFIED -> print("plan " + plan + " is applied and verified\n");
            case STARTED ->
                print("plan " + plan
                        + " is applied here; it is verified once a leader is elected, which needs the plan's"
                        + " voter: apply it there too\n");
            case ORDERED, ACCEPTED, FAILED -> throw failure("plan " + plan + " did not succeed: " + result.reason());
        };
    }

    /// Repeats an order that the operator has refused for lack of an answer. The operator checks each order anew.
    private ApplyProgress orderUntilDecided(ApplyOrder wanted) throws IOException, InterruptedException {
        ApplyOrderHandler handler = new ApplyOrderHandler(files, context.clock(), Thread::sleep, this::launcherRuns);
        Instant end = context.clock().instant().plus(LONGEST_WAIT);
        ApplyProgress result = handler.give(wanted, this::showProgress);
        while (result.stage() == ApplyProgress.Stage.FAILED && reasonToWait(end).isPresent()) {
            awaitAnswers(wanted.hash(), end);
            result = handler.give(wanted, this::showProgress);
        }
        return result;
    }

    /// Waits while the recovery lacks only an answer, and prints each new reason.
    private void awaitAnswers(String hash, Instant end) throws IOException, InterruptedException {
        Set<String> printed = new HashSet<>();
        Optional<String> reason = reasonToWait(end);
        while (reason.isPresent()) {
            if (printed.add(reason.get())) {
                print(reason.get() + "\nwaiting up to " + LONGEST_WAIT.toMinutes() + " minutes for plan " + hash
                        + " to come back\n");
            }
            Thread.sleep(POLL_INTERVAL);
            reason = reasonToWait(end);
        }
    }

    private Optional<String> reasonToWait(Instant end) throws IOException {
        if (context.clock().instant().isAfter(end) || !launcherRuns()) {
            return Optional.empty();
        }
        return OutageReport.read(files).filter(OutageReport::awaitsAnswer).map(OutageReport::text);
    }

    private void showProgress(ApplyProgress.Stage stage) {
        switch (stage) {
            case ACCEPTED -> print("checking the plan again, and copying the raft directory\n");
            case STARTED -> print("Consul was started with the plan; waiting for a leader\n");
            case ORDERED, VERIFIED, FAILED -> {}
        }
    }

    private String describe(Optional<OutageReport> report) throws IOException {
        Optional<String> unwatched = whyUnwatched();
        return unwatched.isPresent() ? unwatched.get() + "\n" + status.last(report) : status.current(report);
    }

    /// Why no launcher watches this server's quorum; empty if one does.
    private Optional<String> whyUnwatched() {
        Optional<String> never = status.neverWatched();
        if (never.isPresent()) {
            return never;
        }
        if (!launcherRuns()) {
            return Optional.of("no launcher runs with the data directory " + files.data()
                    + ": start its agent, in mode supervise, to get a current plan and to apply one");
        }
        return new FaultFile(files.files())
                .read()
                .faultOf(Prerequisite.ROOM_FOR_OPERATOR)
                .map(obstacle -> "no operator watches the quorum, so no plan is made or applied: " + obstacle);
    }

    /// If the data directory's lock can't be checked, assumes that a launcher runs.
    private boolean launcherRuns() {
        if (DataDirectoryLock.take(files.data(), context.clock().instant()) instanceof DataDirectoryLock.Taken free) {
            free.lock().close();
            return false;
        }
        return true;
    }

    /// The newest snapshot, and any problem of this server's last snapshot round.
    private String snapshots() {
        ProtectionSetup agent = RunningSetup.orAssumed(target).agent();
        var age = new SnapshotAge(agent, files.data(), context.clock().instant());
        Optional<String> newest = age.observe().map(Observation::text);
        if (newest.isEmpty()) {
            return "";
        }
        String line = "snapshots       " + newest.get();
        String trouble = age.trouble();
        return ScreenText.lines(line.contains(trouble) ? List.of(line) : List.of(line, "                " + trouble));
    }

    private int print(String lines) {
        return context.printLaidOut(text.wrapped(lines));
    }

    private int inDataDirectory(Work work) {
        if (Files.notExists(files.data())) {
            throw failure("there is no data directory " + files.data()
                    + ": run this in the server's container, with CONSUL_DATA_DIR as the agent has it");
        }
        try {
            return work.run();
        } catch (IOException e) {
            String cause = e instanceof FileSystemException ? e.toString() : e.getMessage();
            String remedy = ResourceLimits.describe(e)
                    .orElse("run this in the server's container, as the user that the launcher runs as");
            throw failure("the files in " + files.data() + " can't be used: " + cause + ": " + remedy);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw failure("interrupted");
        }
    }

    private static LaunchException failure(String why) {
        return new LaunchException(LaunchException.FAILED, why);
    }
}
