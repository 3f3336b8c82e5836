package consul.launcher.operator.recovery;

import consul.launcher.agent.api.AgentReport;
import consul.launcher.agent.api.RaftStats;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.common.settings.RecoveryMode;
import consul.launcher.common.text.InstanceId;
import consul.launcher.operator.recovery.RecoveryPlan.DeadServer;
import java.util.stream.Collectors;

/// A plan in words, for the log, the audit log and `recovery plan`.
record RecoveryPlanText(RecoveryPlan plan) {

    private static final String ADVISE = "no: CONSUL_QUORUM_RECOVERY is advise";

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
        return String.join("\n", headline() + "\n", dead(), configuration(), loss(), steps(), whoApplies());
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
                "New configuration (the best log is the only voter; the others follow it, and Consul promotes them)\n");
        for (AgentReport survivor : plan.survivors()) {
            String role = survivor.equals(plan.voter()) ? "voter" : "non-voter";
            RaftStats log = survivor.raft();
            text.append("  %-9s %s  %s  %s".formatted(role, survivor.raftId(), survivor.name(), survivor.address()));
            text.append("  last entry: term %d, index %d\n".formatted(log.lastTerm(), log.lastIndex()));
        }
        return text.toString();
    }

    private String loss() {
        RaftStats log = plan.voter().raft();
        long uncommitted = Math.max(0, log.lastIndex() - log.commitIndex());
        return "Loss: " + plan.loss().text() + "\nThe voter's whole log becomes valid, with " + uncommitted
                + " entries at its end that are not known to have been acknowledged\n" + newerSnapshot();
    }

    private String newerSnapshot() {
        if (plan.newerSnapshot().isEmpty()) {
            return "";
        }
        String name = plan.newerSnapshot().get();
        return "The snapshot " + name + " has writes that the voter's log lacks. To keep them, apply the plan, and then"
                + " run at once: consul-launcher snapshot restore " + name + "\n";
    }

    private String steps() {
        String data = plan.facts().data().path();
        String peers = plan.peersJson().indent(4).stripTrailing();
        return """
                On %s:
                  stop Consul
                  check the cluster again, and go on only if the plan is the same
                  copy %s/raft to %s
                  write %s:
                %s
                  start Consul, wait for a leader and for this configuration
                """.formatted(plan.voter().name(), data, plan.backupDirectory(), plan.peersFile(), peers);
    }

    private String whoApplies() {
        String byHand = plan.command() + " on " + plan.voter().name();
        if (plan.excessLoss().isPresent()) {
            byHand += ", which asks you to accept that loss";
        }
        return "By the launcher itself: %s\nBy hand: %s\n".formatted(byLauncher(), byHand) + nextStep();
    }

    /// An empty string if a launcher applies the plan, or if none can.
    private String nextStep() {
        return needsCommand() && hasLauncher() ? "Next step: run that command. There is no leader until you do\n" : "";
    }

    /// Whether the voter's launcher applies the plan without a person, as far as this server can tell.
    boolean isLeftToLauncher() {
        return hasLauncher() && !needsCommand();
    }

    /// What follows the headline of such a plan in the log.
    String automaticStep() {
        if (plan.isVoterHere()) {
            return "the launcher applies this plan by itself, and keeps its details in "
                    + plan.facts().data().path() + "/" + LauncherFiles.AUDIT;
        }
        return "waiting for this plan to be applied " + byLauncher();
    }

    private boolean needsCommand() {
        return !isModeAuto()
                || plan.newerSnapshot().isPresent()
                || (plan.isVoterHere() && !plan.byHand().isEmpty());
    }

    private boolean hasLauncher() {
        return InstanceId.isOne(plan.voter().name());
    }

    private boolean isModeAuto() {
        return plan.facts().settings().mode() == RecoveryMode.AUTO;
    }

    private String byLauncher() {
        String voter = plan.voter().name();
        if (!hasLauncher()) {
            return "no: " + voter + " has no launcher that knows its instance; run consul snapshot save"
                    + " -stale FILE there, then give it one or take these steps yourself";
        }
        if (plan.newerSnapshot().isPresent()) {
            return "no: a snapshot is newer than the voter's log";
        }
        if (!plan.isVoterHere()) {
            return isModeAuto() ? "in mode auto by the launcher of " + voter + "; this server then follows it" : ADVISE;
        }
        if (plan.byHand().isEmpty()) {
            return isModeAuto() ? "yes, in mode auto" : ADVISE + " (auto would apply this plan)";
        }
        return "no: " + plan.byHand().stream().map(reason -> reason.text).collect(Collectors.joining("; "));
    }
}
