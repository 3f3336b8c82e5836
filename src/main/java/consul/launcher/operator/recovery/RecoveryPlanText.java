package consul.launcher.operator.recovery;

import consul.launcher.agent.api.RaftStats;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.common.log.Docs;
import consul.launcher.common.log.ScreenText;
import consul.launcher.common.log.ShellWords;
import consul.launcher.common.settings.RecoveryMode;
import consul.launcher.common.text.InstanceId;
import consul.launcher.operator.recovery.RecoveryPlan.DeadServer;
import consul.launcher.operator.recovery.RecoveryPlan.Retry;
import consul.launcher.operator.task.Decision;
import java.util.ArrayList;
import java.util.List;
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
        List<String> lines = new ArrayList<>(List.of(headline()));
        for (List<String> paragraph : List.of(dead(), configuration(), loss(), steps(), nextStep())) {
            lines.add("");
            lines.addAll(paragraph);
        }
        plan.newerSnapshot().ifPresent(name -> lines.addAll(restoreOf(name)));
        return ScreenText.lines(lines);
    }

    private List<String> dead() {
        List<String> lines = new ArrayList<>();
        lines.add("Dead for good (EC2 said terminated, twice, each time with "
                + plan.facts().instanceId().orElseThrow() + " running in the same answer)");
        for (DeadServer dead : plan.dead()) {
            String role = dead.server().voter() ? "voter" : "non-voter";
            String proofs = dead.proofs().stream()
                    .map(proof -> "  %s at %s and %s".formatted(proof.instanceId(), proof.first(), proof.second()))
                    .collect(Collectors.joining());
            lines.add("  %-9s %s%s".formatted(role, dead.server().id(), proofs));
        }
        return lines;
    }

    private List<String> configuration() {
        List<String> lines = new ArrayList<>();
        lines.add("New configuration (the survivor with the highest term, then index, votes; the others take its log)");
        for (AgentReport survivor : plan.survivors()) {
            String role = survivor.equals(plan.voter()) ? "voter" : "non-voter";
            RaftStats log = survivor.raft();
            String who = "  %-9s %s  %s  %s".formatted(role, survivor.raftId(), survivor.name(), survivor.address());
            lines.add(who + "  last entry: term %d, index %d".formatted(log.lastTerm(), log.lastIndex()));
        }
        return lines;
    }

    private List<String> loss() {
        List<String> lines = new ArrayList<>(List.of("Loss: " + plan.loss().text()));
        RaftStats log = plan.voter().raft();
        long uncommitted = log.lastIndex() - log.commitIndex();
        if (log.commitIndex() == 0) {
            lines.add("Entries at the end of the voter's log are kept, even if the cluster never acknowledged them."
                    + " Their number isn't known, since the voter has had no leader since its start");
        } else if (uncommitted > 0) {
            lines.add("The last " + uncommitted + " entries of the voter's log are kept, though the cluster may never"
                    + " have acknowledged them");
        }
        return lines;
    }

    private List<String> steps() {
        List<String> lines = new ArrayList<>(List.of(
                "What the launcher on " + plan.voter().name() + " does when the plan is applied",
                "  it stops Consul",
                "  it checks the cluster again; if the plan has changed, it only starts Consul again",
                "  it copies " + plan.facts().data().path() + "/raft to " + plan.backupDirectory(),
                "  it writes " + plan.peersFile() + ":"));
        plan.peersJson().indent(4).lines().forEach(lines::add);
        lines.add("  it starts Consul, and waits for a leader and for this configuration");
        return lines;
    }

    /// Who applies the plan. Each command stands alone on its line, so that it can be pasted.
    private List<String> nextStep() {
        String voter = plan.voter().name();
        if (!hasLauncher()) {
            return List.of(
                    "No launcher applies this plan: " + voter
                            + " has none that knows its instance. First run this there:",
                    "  consul snapshot save -stale FILE",
                    "Then start that server with the launcher, or see \"Without a launcher\" in "
                            + Docs.page("recovery.md"));
        }
        List<String> lines = new ArrayList<>(reasonToWait()
                .map(reason -> List.of(
                        "The launcher won't apply this plan by itself: " + reason,
                        "There is no leader until you apply it"))
                .orElseGet(() -> List.of(whoApplies())));
        String question = plan.excessLoss().isPresent() ? "accept that loss" : "confirm";
        lines.add("To apply it yourself, run this in the Consul container on %s. It asks you to %s:"
                .formatted(voter, question));
        lines.add("  " + plan.command());
        return List.copyOf(lines);
    }

    private String whoApplies() {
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

    private static List<String> restoreOf(String snapshot) {
        return List.of(
                "The snapshot " + snapshot
                        + " has writes that the voter's log lacks. To keep them, run this there right afterwards:",
                "  " + ShellWords.command("consul-launcher", "snapshot", "restore", snapshot));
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
