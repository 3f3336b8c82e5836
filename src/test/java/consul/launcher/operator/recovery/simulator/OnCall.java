package consul.launcher.operator.recovery.simulator;

import consul.launcher.agent.api.RaftServer;
import consul.launcher.common.settings.RecoveryMode;
import consul.launcher.operator.aws.Ec2Instance.State;
import consul.launcher.operator.evidence.BlockedReason;
import consul.launcher.operator.recovery.RecoveryPlan;
import consul.launcher.operator.recovery.RecoveryReporter;
import consul.launcher.operator.recovery.simulator.Oracle.Event;
import consul.launcher.operator.recovery.simulator.Oracle.Kind;
import consul.launcher.operator.task.Decision;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The person on call, once the faults have stopped. They read what the launchers say and do just that. A reason that
/// isn't true is a violation, and so is a cluster that all steps don't mend.
final class OnCall {

    /// Seconds between two looks: longer than a launcher's longest pause between two decisions.
    private static final int LOOK_INTERVAL = 70;

    private static final int LOOKS = 20;

    /// @param reason what a launcher says, without the details that change with each look
    /// @param step carries the advice out
    private record Advice(String reason, Runnable step) {}

    private final SimulatedHistory history;
    private final Oracle oracle;
    private final Faults hands;

    OnCall(SimulatedHistory history, Faults hands) {
        this.history = history;
        this.oracle = history.oracle;
        this.hands = hands;
    }

    /// Follows the advice that is the same at two looks in a row, since a launcher's report may be a minute old.
    void mend() {
        String earlier = "";
        Advice advice = waiting("");
        for (int look = 0; look < LOOKS; look++) {
            advice = read();
            if (advice.reason().equals(earlier)) {
                advice.step().run();
                oracle.count(Event.STEP_OF_PERSON);
                earlier = "";
            } else {
                earlier = advice.reason();
            }
            if (history.settlesWithin(LOOK_INTERVAL)) {
                return;
            }
        }
        oracle.report(Kind.NO_PROGRESS, history.now, advice.reason());
    }

    private Advice read() {
        for (SimulatedLauncher launcher : history.launchers) {
            if (launcher.hasRefusedToStart() && !launcher.server.isEnding()) {
                return new Advice(launcher.server.id + " refuses to start", () -> endOtherCluster(launcher.server));
            }
        }
        if (!history.leaders().isEmpty()) {
            return waiting("there is a leader");
        }
        return readReport();
    }

    /// That of the best survivor with a launcher, or else of a blank server.
    private Advice readReport() {
        List<SimulatedServer> holders = holders();
        boolean hasOnlyBareSurvivors = !holders.isEmpty() && holders.stream().noneMatch(it -> it.hasMetadata);
        if (hasOnlyBareSurvivors) {
            return new Advice("no survivor has a launcher", this::recoverByHand);
        }
        Optional<SimulatedLauncher> asked = Stream.concat(holders.stream(), running())
                .filter(server -> server.up && server.hasMetadata)
                .map(history::launcherOf)
                .findFirst();
        Optional<Decision<RecoveryPlan>> decision = asked.flatMap(SimulatedLauncher::reportedDecision);
        if (decision.isEmpty()) {
            return waiting("no launcher says anything");
        }
        String reason = RecoveryReporter.gist(decision.get());
        return switch (decision.get()) {
            case Decision.Do(RecoveryPlan plan) -> new Advice(plan.hash(), () -> apply(plan));
            case Decision.Blocked<RecoveryPlan> blocked -> new Advice(reason, () -> follow(blocked));
            case Decision.Nothing<RecoveryPlan> _, Decision.Wait<RecoveryPlan> _ -> waiting(reason);
        };
    }

    private static Advice waiting(String reason) {
        return new Advice(reason, () -> {});
    }

    /// A plan that the launcher promises to apply is left to it.
    private void apply(RecoveryPlan plan) {
        Optional<SimulatedServer> voter = running()
                .filter(server -> server.disk.raftId.equals(plan.voter().raftId()))
                .findFirst();
        if (voter.isPresent() && cannotApply(voter.get())) {
            recoverByHand();
        } else if (voter.isPresent() && !(plan.isAutomatic() && history.settings.mode() == RecoveryMode.AUTO)) {
            history.launcherOf(voter.get()).orderAcceptingTheLoss();
        }
    }

    /// Whether the manual says to apply the plan by hand: the voter has no launcher, or never saw the dead servers'
    /// instances.
    private boolean cannotApply(SimulatedServer voter) {
        if (!voter.hasMetadata) {
            return true;
        }
        return history.launcherOf(voter)
                .reportedDecision()
                .filter(decision -> decision.isBlockedBy(BlockedReason.NAME_UNKNOWN))
                .isPresent();
    }

    private void follow(Decision.Blocked<RecoveryPlan> blocked) {
        List<SimulatedServer> named = history.cloud.servers.stream()
                .filter(server -> isNamed(server, blocked.subjects()))
                .toList();
        var reason = (BlockedReason) blocked.reason();
        if (!isTrue(reason, named)) {
            oracle.report(Kind.FALSE_REASON, history.now, blocked.line("recovery"));
            return;
        }
        switch (reason) {
            case NAME_UNKNOWN, NOT_AN_INSTANCE, NOT_FOUND, MOVED -> bringBackOrRecoverByHand(named);
            case MAY_COME_BACK -> named.forEach(hands::start);
            case ALIVE, NO_ANSWER, OUTDATED_VOTER -> named.forEach(hands::terminate);
            case OWN_INSTANCE_UNSEEN -> named.forEach(server -> server.tagged = true);
            case SECOND_CLUSTER -> keepTheOldestCluster();
            case NO_SURVIVOR -> running().forEach(hands::restartTask);
            default -> {}
        }
    }

    private static boolean isNamed(SimulatedServer server, List<String> subjects) {
        return subjects.contains(server.id) || subjects.contains(server.name) || subjects.contains(server.disk.raftId);
    }

    /// The reasons that aren't listed come of faults, which have stopped. A launcher's own lack of knowledge is taken
    /// as it is told.
    private boolean isTrue(BlockedReason reason, List<SimulatedServer> named) {
        return switch (reason) {
            case NAME_UNKNOWN, NOT_AN_INSTANCE, MOVED, PROOF_INCOMPLETE -> true;
            case NOT_FOUND -> named.stream().anyMatch(SimulatedServer::isGone);
            case MAY_COME_BACK -> named.stream().anyMatch(server -> server.state != State.RUNNING);
            case ALIVE, NO_ANSWER -> named.stream().anyMatch(server -> !server.isGone() && !server.up);
            case OUTDATED_VOTER -> !named.contains(holders().getFirst());
            case OWN_INSTANCE_UNSEEN -> named.stream().anyMatch(server -> !server.tagged);
            case SECOND_CLUSTER -> holders().stream().anyMatch(it -> it.disk.sharesNoServerWith(holders()));
            case NO_SURVIVOR -> holders().isEmpty();
            default -> false;
        };
    }

    private void bringBackOrRecoverByHand(List<SimulatedServer> named) {
        if (named.stream().anyMatch(server -> server.state == State.STOPPED)) {
            named.forEach(hands::start);
        } else {
            recoverByHand();
        }
    }

    /// "Without a launcher" in docs/recovery.md.
    private void recoverByHand() {
        List<SimulatedServer> stopped = hands.in(State.STOPPED);
        if (!stopped.isEmpty() || holders().isEmpty()) {
            stopped.forEach(hands::start);
            return;
        }
        SimulatedServer best = holders().getFirst();
        holders().stream().skip(1).forEach(hands::moveDataAway);
        hands.restartTask(best);
        best.disk.ingest(new SimulatedConfig(List.of(new RaftServer(best.disk.raftId, best.address, true))));
        oracle.recoversByHand(best, history.now);
    }

    private void keepTheOldestCluster() {
        SimulatedServer best = holders().getFirst();
        holders().stream()
                .filter(other -> other.disk.sharesNoServerWith(List.of(best)))
                .forEach(hands::moveDataAway);
    }

    /// A leader of the same cluster has a shorter log after a recovery, whose loss was accepted.
    private void endOtherCluster(SimulatedServer refusing) {
        List<SimulatedServer> founders = running()
                .filter(other -> history.clusters.isOlder(refusing.disk, other.disk))
                .toList();
        if (!founders.isEmpty()) {
            founders.forEach(hands::terminate);
        } else if (!history.leaders().isEmpty()) {
            hands.moveDataAway(refusing);
        }
    }

    /// The servers with raft state: those of the oldest cluster first, and of them the best log.
    private List<SimulatedServer> holders() {
        Comparator<SimulatedDisk> best =
                Comparator.comparingInt(history.clusters::numberOf).thenComparing(SimulatedDisk.BEST_LOG_FIRST);
        return running()
                .filter(server -> !server.disk.isBlank())
                .sorted(Comparator.comparing(server -> server.disk, best))
                .toList();
    }

    private Stream<SimulatedServer> running() {
        return hands.in(State.RUNNING).stream();
    }
}
