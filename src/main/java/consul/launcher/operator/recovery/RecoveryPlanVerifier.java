package consul.launcher.operator.recovery;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.data.FatalRecoveryPlans;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.operator.evidence.BlockedReason;
import consul.launcher.operator.evidence.RecoveryEvidence;
import consul.launcher.operator.task.Decision;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Checks that the cluster is as planned after Consul was started with a plan, and records the result.
final class RecoveryPlanVerifier {

    /// Consul needs 6.5 s to elect itself by default, and more with a slow disk.
    private static final Duration LONGEST_ELECTION = Duration.ofMinutes(2);

    private static final Duration LONGEST_LOAD = Duration.ofMinutes(20);

    private final RecoveryContext context;
    private final RecoveryEvidence evidence;
    private final RecoveryReporter reporter;
    private final FatalRecoveryPlans fatalPlans;

    private @Nullable RecoveryPlan awaited;
    private Instant loadedBy = Instant.MIN;
    private Instant deadline = Instant.MIN;

    RecoveryPlanVerifier(RecoveryContext context, RecoveryEvidence evidence, RecoveryReporter reporter) {
        this.context = context;
        this.evidence = evidence;
        this.reporter = reporter;
        this.fatalPlans = new FatalRecoveryPlans(context.files(), context.log());
    }

    /// Consul has been started with this plan.
    void await(RecoveryPlan plan) {
        awaited = plan;
        deadline = context.now().plus(LONGEST_ELECTION);
        loadedBy = context.now().plus(LONGEST_LOAD);
        reporter.progress(plan.hash(), ApplyProgress.Stage.STARTED, "");
    }

    boolean isWaiting() {
        return awaited != null;
    }

    void poll() throws IOException {
        RecoveryPlan plan = Objects.requireNonNull(awaited);
        if (isLoading()) {
            deadline = context.now().plus(LONGEST_ELECTION);
            return;
        }
        Optional<Decision<RecoveryPlan>> fatality = fatality(plan);
        if (fatality.isPresent() && !hasStored(plan)) {
            fail(plan, "failed: Consul died of it", fatality.get());
            return;
        }
        long lastIndex = plan.facts().self().orElseThrow().raft().lastIndex();
        String fault = fault(plan, lastIndex);
        if (fault.isEmpty()) {
            awaited = null;
            close(
                    new ApplyProgress(plan.hash(), ApplyProgress.Stage.VERIFIED, ""),
                    "plan " + plan.hash() + " is verified: there is a leader, every entry up to " + lastIndex
                            + " is applied, the servers are as planned");
            reporter.recovered(plan);

        } else if (!context.now().isBefore(deadline)) {
            List<String> backup = List.of(plan.backupDirectory());
            fail(plan, "is not verified: " + fault, new Decision.Blocked<>(BlockedReason.VERIFY_FAILED, backup, fault));
        }
    }

    /// Consul opens its API only after it has loaded its state, which takes long if the state is large.
    private boolean isLoading() {
        return context.now().isBefore(loadedBy) && context.agents().leader() instanceof ApiAnswer.Unreachable;
    }

    /// Whether Consul has the plan's configuration. It stores that before it deletes `peers.json`, and can die in
    /// between.
    private boolean hasStored(RecoveryPlan plan) {
        return switch (context.agents().self()) {
            case Ok(AgentReport self) ->
                plan.dead().stream().noneMatch(dead -> self.knows(dead.server().id()));
            // Consul is known to have died of the plan, and only its report can show otherwise.
            case Failed<?> _ -> false;
        };
    }

    /// The decision that blocks a plan on which Consul has crashed; empty for any other plan.
    Optional<Decision<RecoveryPlan>> fatality(RecoveryPlan plan) throws IOException {
        List<String> marker = List.of(fatalPlans.marker(plan.hash()).toString());
        return fatalPlans
                .incident(plan.hash())
                .map(what -> new Decision.Blocked<>(BlockedReason.FATAL_PLAN, marker, what));
    }

    /// Verifies and closes a plan whose `peers.json` Consul has read but that was never verified, if there is such a
    /// plan. Called on a server that has a leader.
    void verifyInterruptedPlan(AgentReport self) throws IOException {
        Optional<String> hash = context.files().journal().applied();
        if (hash.isEmpty()) {
            return;
        }
        String interrupted = "plan " + hash.get() + " was cut off after Consul had read peers.json; ";
        String fault = missingServers(context.files().journal().plannedIds(), self);
        if (fault.isEmpty()) {
            close(new ApplyProgress(hash.get(), ApplyProgress.Stage.VERIFIED, ""), interrupted + "verified");
        } else {
            close(
                    new ApplyProgress(hash.get(), ApplyProgress.Stage.FAILED, fault),
                    interrupted + "not as planned: " + fault);
        }
    }

    /// What isn't as planned; an empty string if everything is.
    private String fault(RecoveryPlan plan, long lastIndex) {
        if (!evidence.pollLeader()) {
            return "there is no leader";
        }
        ApiAnswer<AgentReport> answer = context.agents().self();
        if (!(answer instanceof ApiAnswer.Ok(AgentReport self))) {
            return answer.describe();
        }
        long applied = self.raft().appliedIndex();
        if (applied < lastIndex) {
            return "entry " + applied + " is applied, the log had " + lastIndex;
        }
        return missingServers(plan.raftIds(), self);
    }

    private static String missingServers(Set<String> planned, AgentReport self) {
        Set<String> missing = new TreeSet<>(planned);
        missing.removeAll(self.serverIds());
        return missing.isEmpty() ? "" : "the configuration lacks " + String.join(", ", missing);
    }

    /// The journal is deleted last, or `recovery apply` would conclude that the plan was rolled back.
    private void close(ApplyProgress progress, String result) {
        reporter.attempt("the plan's result can't be recorded", () -> {
            if (progress.stage() == ApplyProgress.Stage.VERIFIED) {
                reporter.audit(result);
            } else {
                reporter.auditFailure(result);
            }
            progress.write(context.files());
            context.files().journal().forgetPlan();
        });
    }

    private void fail(RecoveryPlan plan, String result, Decision<RecoveryPlan> decision) {
        awaited = null;
        reporter.attempt(
                "the audit log can't be written", () -> reporter.auditFailure("plan " + plan.hash() + " " + result));
        reporter.decision(decision, "");
        reporter.progress(plan.hash(), ApplyProgress.Stage.FAILED, RecoveryReporter.headline(decision));
    }
}
