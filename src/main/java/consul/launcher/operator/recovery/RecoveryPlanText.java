package consul.launcher.operator.recovery;

import consul.launcher.agent.api.RaftStats;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.common.log.Docs;
import consul.launcher.common.settings.RecoveryMode;
import consul.launcher.common.text.InstanceId;
import consul.launcher.operator.ledger.DeathProof;
import consul.launcher.operator.recovery.RecoveryPlan.DeadServer;
import consul.launcher.operator.recovery.RecoveryPlan.Retry;
import consul.launcher.operator.task.Decision;
import java.util.Optional;
import java.util.stream.Collectors;

/// A plan in words, for the log, the audit log and `recovery plan`.
record RecoveryPlanText(RecoveryPlan plan) {

    String headline() {
        long deadVoters =
                plan.dead().stream().filter(dead -> dead.server().voter()).count();
        int voters = plan.voter().voters().size();
        return "plan %s: %d of %d voters are dead for good; %s becomes the only voter; loss: %s"
                .formatted(
                        plan.hash(),
                        deadVoters,
                        voters,
                        plan.voter().name(),
                        plan.loss().extent());
    }

    String full() {
        String advice = nextStep() + restoreOfNewerSnapshot();
        return String.join("\n", headline() + "\n", dead(), configuration(), loss(), steps(), advice);
    }

    private String dead() {
        StringBuilder text = new StringBuilder("Dead for good (EC2 said terminated, twice, each time with "
                + plan.facts().instanceId() + " running in the same answer)\n");
        for (DeadServer dead : plan.dead()) {
            String role = dead.server().voter() ? "voter" : "non-voter";
            text.append("  %-9s %s".formatted(role, dead.server().id()));
            for (DeathProof proof : dead.proofs()) {
                text.append("  %s at %s and %s".formatted(proof.instanceId(), proof.first(), proof.second()));
            }
            text.append('\n');
        }
        return text.toString();
    }

    private String configuration() {
        StringBuilder text = new StringBuilder(
                "New configuration (the survivor with the highest term, then index, votes; the others take its log)\n");
        for (AgentReport survivor : plan.survivors()) {
            String role = survivor.equals(plan.voter()) ? "voter" : "non-voter";
            RaftStats log = survivor.raft();
            text.append("  %-9s %s  %s  %s".formatted(role, survivor.raftId(), survivor.name(), survivor.address()));
            text.append("  last entry: term %d, index %d\n".formatted(log.lastTerm(), log.lastIndex()));
        }
        return text.toString();
    }

    private String loss() {
        return "Loss: " + plan.loss().text() + "\n" + uncommitted();
    }

    private String uncommitted() {
        RaftStats log = plan.voter().raft();
        if (log.commitIndex() == 0) {
            return "Entries at the end of the voter's log are kept, even if the cluster never acknowledged them. Their"
                    + " number isn't known, since the voter has had no leader since its start\n";
        }
        long count = log.lastIndex() - log.commitIndex();
        if (count <= 0) {
            return "";
        }
        return "The last " + count + " entries of the voter's log are kept, though the cluster may never have"
                + " acknowledged them\n";
    }

    private String steps() {
        String data = plan.facts().data().path();
        String peers = plan.peersJson().indent(4).stripTrailing();
        return """
                What the launcher on %s does when the plan is applied
                  it stops Consul
                  it checks the cluster again; if the plan has changed, it only starts Consul again
                  it copies %s/raft to %s
                  it writes %s:
                %s
                  it starts Consul, and waits for a leader and for this configuration
                """.formatted(plan.voter().name(), data, plan.backupDirectory(), plan.peersFile(), peers);
    }

    /// Who applies the plan. Each command stands alone on its line, so that it can be pasted.
    private String nextStep() {
        String voter = plan.voter().name();
        if (!hasLauncher()) {
            return """
                    No launcher applies this plan: %s has none that knows its instance. First run this there:
                      consul snapshot save -stale FILE
                    Then start that server with the launcher, or see "Without a launcher" in %s
                    """.formatted(voter, Docs.page("recovery.md"));
        }
        String question = plan.excessLoss().isPresent() ? "accept that loss" : "confirm";
        return """
                %s
                To apply it yourself, run this in the Consul container on %s. It asks you to %s:
                  %s
                """.formatted(whoApplies(), voter, question, plan.command());
    }

    private String whoApplies() {
        Optional<String> reason = reasonToWait();
        if (reason.isPresent()) {
            return "The launcher won't apply this plan by itself: " + reason.get()
                    + "\nThere is no leader until you apply it";
        }
        if (plan.retry().isPresent()) {
            Retry retry = plan.retry().get();
            return Decision.withDetail(
                    "The launcher tries again at " + retry.at() + ". It gave up its last attempt", retry.cause());
        }
        if (plan.isVoterHere()) {
            return "The launcher applies this plan by itself, since CONSUL_QUORUM_RECOVERY is auto";
        }
        return "With CONSUL_QUORUM_RECOVERY=auto, the launcher on "
                + plan.voter().name() + " applies this plan by itself. This server then follows it";
    }

    private String restoreOfNewerSnapshot() {
        if (plan.newerSnapshot().isEmpty()) {
            return "";
        }
        return """
                The snapshot %1$s has writes that the voter's log lacks. To keep them, run this there right afterwards:
                  consul-launcher snapshot restore %1$s
                """.formatted(plan.newerSnapshot().get());
    }

    /// Whether the voter's launcher applies the plan without a person, as far as this server can tell.
    boolean isLeftToLauncher() {
        return hasLauncher() && reasonToWait().isEmpty();
    }

    /// What follows the headline of such a plan in the log.
    String automaticStep() {
        if (plan.retry().isPresent()) {
            return "the launcher gave up its last attempt, and tries again at "
                    + plan.retry().get().at() + ". To try at once, run " + plan.command();
        }
        if (plan.isVoterHere()) {
            return "the launcher applies this plan by itself, and keeps its details in "
                    + plan.facts().data().path() + "/" + LauncherFiles.AUDIT;
        }
        return "waiting for this plan to be applied in mode auto by the launcher of "
                + plan.voter().name() + "; this server then follows it";
    }

    private boolean hasLauncher() {
        return InstanceId.isOne(plan.voter().name());
    }

    /// Why the voter's launcher waits for a person; empty if it doesn't, as far as this server can tell.
    private Optional<String> reasonToWait() {
        if (plan.newerSnapshot().isPresent()) {
            return Optional.of("a snapshot is newer than the voter's log");
        }
        if (plan.isVoterHere() && !plan.byHand().isEmpty()) {
            return Optional.of(plan.byHand().stream().map(reason -> reason.text).collect(Collectors.joining("; ")));
        }
        if (plan.facts().settings().mode() == RecoveryMode.AUTO) {
            return Optional.empty();
        }
        String withAuto = plan.isVoterHere() ? " (with auto it would)" : "";
        return Optional.of("CONSUL_QUORUM_RECOVERY=advise" + withAuto);
    }
}
