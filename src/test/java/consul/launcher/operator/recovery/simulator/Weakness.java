package consul.launcher.operator.recovery.simulator;

import consul.launcher.agent.api.RaftStats;
import consul.launcher.agent.data.LauncherFiles.DataState;
import consul.launcher.agent.data.RecoveryJournal.PeersFile;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.common.settings.RecoverySettings;
import consul.launcher.operator.aws.DescribeInstancesResult;
import consul.launcher.operator.aws.DescribeInstancesResult.Instances;
import consul.launcher.operator.aws.Ec2Instance;
import consul.launcher.operator.aws.Ec2Instance.State;
import consul.launcher.operator.cluster.Ec2Answers;
import consul.launcher.operator.evidence.RecoveryFacts;
import consul.launcher.operator.ledger.DeathProof;
import consul.launcher.operator.ledger.RecoveryLedger;
import consul.launcher.operator.recovery.Scene;
import consul.launcher.operator.recovery.simulator.Oracle.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A launcher with one guard missing, made by lying to the real one: a simulator that finds nothing wrong with
/// these proves nothing about the real one.
enum Weakness {
    NONE,
    /// A survivor starts beside any leader. That matters only within a [Gap], so `EmptyClusterTest` shows it.
    STARTS_BESIDE_ANYBODY,
    /// Whoever can't be reached counts as dead.
    UNREACHABLE_IS_DEAD(Kind.FALSE_REASON, 13),
    /// Whoever is silent counts as blank.
    SILENT_IS_BLANK(Kind.HOLDER_LEFT_OUT, 861),
    /// A leader of just now is no reason to wait.
    HASTY(Kind.LEADER_SEEN, 2),
    /// The worst log wins.
    WORST_LOG(Kind.LIVING_ENTRY_LOST, 19),
    /// The own log is taken for complete now.
    COMPLETE_NOW(Kind.LOSS_UNDERSTATED, 9),
    /// Any loss will do.
    ANY_LOSS(Kind.LOSS_TOO_LARGE, 9),
    /// Stopped is dead.
    STOPPED_IS_DEAD(Kind.OLD_QUORUM_POSSIBLE, 71),
    /// One answer is enough.
    ONE_ANSWER(Kind.HOLDER_LEFT_OUT, 142),
    /// Every disk is one's own.
    ANY_DISK(Kind.FOREIGN_DISK, 35),
    /// Every peers.json is one's own.
    ANY_PEERS_JSON(Kind.STRAY_OVERWRITTEN, 23),
    /// Several survivors: each of them applies the plan, not only the one that becomes the voter.
    EVERY_SURVIVOR_ACTS(Kind.NOT_THE_VOTER, 18),
    /// Several survivors: each takes its own log for the best.
    OWN_LOG_FIRST(Kind.LIVING_ENTRY_LOST, 34),
    /// Several survivors: what a server answered earlier counts while it is silent.
    OLD_ANSWERS(Kind.LIVING_ENTRY_LOST, 190),
    /// What was decided before Consul was stopped isn't decided again.
    ONE_LOOK,
    /// A follower that hears the leader's heartbeats takes its log for complete.
    HEARTBEAT_IS_COMPLETE(Kind.LOSS_UNDERSTATED, 103),
    /// A server without raft data runs with its real `-bootstrap-expect`.
    BOOTSTRAPS_AT_ONCE(Kind.EMPTY_CLUSTER, 7),
    /// Before a bootstrap, whoever is silent counts as having no raft data.
    SILENT_HAS_NO_PEERS(Kind.EMPTY_CLUSTER, 6),
    /// A server with a termination notice recovers nothing.
    IDLE_WITH_NOTICE(Kind.NO_PROGRESS, 33),
    /// No order accepts a loss above the limit.
    NO_LOSS_ACCEPTED(Kind.NO_PROGRESS, 9);

    /// The violation that it leads to.
    final @Nullable Kind shownBy;

    /// A history that is known to show it, which saves the time to look for one.
    final long seed;

    Weakness(Kind shownBy, long seed) {
        this.shownBy = shownBy;
        this.seed = seed;
    }

    Weakness() {
        this.shownBy = null;
        this.seed = 0;
    }

    /// What another agent says of itself.
    AgentReport answer(AgentReport it, SimulatedServer asker, long now) {
        if (this != HEARTBEAT_IS_COMPLETE || !it.raft().isLeader() || !asker.isStalled(now)) {
            return it;
        }
        RaftStats log = it.raft();
        int own = asker.disk.log.size();
        return withRaft(
                it, new RaftStats(log.state(), log.lastTerm(), own, own, own, log.lastContact(), log.configuration()));
    }

    /// What the launcher goes by instead of what the user wants.
    RecoverySettings settings(RecoverySettings wanted) {
        Duration confirmation = this == HASTY ? RecoverySettings.LEAST_CONFIRMATION : wanted.confirmation();
        Duration most = this == ANY_LOSS ? RecoverySettings.ANY_LOSS : wanted.maxLoss();
        return new RecoverySettings(wanted.mode(), confirmation, most, wanted.tag());
    }

    /// What EC2 says.
    Ec2Answers round(Ec2Answers round, SimulatedServer server, long now) {
        return new Ec2Answers(round.at(), instances(round.byId(), server, now), instances(round.tagged(), server, now));
    }

    private DescribeInstancesResult instances(DescribeInstancesResult result, SimulatedServer server, long now) {
        return result instanceof Instances found
                ? new Instances(found.all().stream()
                        .map(it -> isDead(it, server, now)
                                ? new Ec2Instance(
                                        it.id(), State.TERMINATED, it.addresses(), it.group(), Optional.empty())
                                : it)
                        .toList())
                : result;
    }

    private boolean isDead(Ec2Instance instance, SimulatedServer server, long now) {
        return switch (this) {
            case STOPPED_IS_DEAD ->
                Set.of(State.STOPPED, State.STOPPING, State.SHUTTING_DOWN).contains(instance.state());
            case UNREACHABLE_IS_DEAD -> server.gossip.hasFailed(instance.id(), now);
            default -> false;
        };
    }

    /// What the planner is asked.
    RecoveryFacts facts(RecoveryFacts it) {
        Optional<AgentReport> self = it.self();
        DataState data = it.data();
        List<AgentReport> answers = it.answers();
        RecoveryLedger ledger = it.ledger();
        switch (this) {
            case SILENT_IS_BLANK -> answers = blanks(it);
            case WORST_LOG -> {
                self = self.map(Weakness::worse);
                answers = answers.stream().map(Weakness::worse).toList();
            }
            case OWN_LOG_FIRST ->
                self = self.map(own -> withRaft(
                        own,
                        Scene.raft(1_000_000, 1_000_000, 1_000_000, own.raft().configuration())));
            case COMPLETE_NOW -> ledger = ledger.complete(it.at());
            case ONE_ANSWER ->
                ledger = ledger.observe(
                        new Ec2Answers(
                                it.ec2().at().plus(DeathProof.SPACING),
                                it.ec2().byId(),
                                it.ec2().tagged()),
                        it.instanceId().orElseThrow());
            case ANY_DISK -> data = new DataState(data.path(), it.instanceId(), data.peersFile());
            case ANY_PEERS_JSON -> data = new DataState(data.path(), data.owner(), PeersFile.ABSENT);
            default -> {}
        }
        return new RecoveryFacts(
                it.at(),
                it.settings(),
                it.instanceId(),
                self,
                data,
                it.watchedSince(),
                it.leaders(),
                it.members(),
                answers,
                it.refusals(),
                it.ec2(),
                ledger);
    }

    private static AgentReport worse(AgentReport it) {
        var raft = it.raft();
        var worse =
                Scene.raft(1_000_000 - raft.lastTerm(), 1_000_000 - raft.lastIndex(), 1_000_000, raft.configuration());
        return withRaft(it, worse);
    }

    private static AgentReport withRaft(AgentReport it, RaftStats raft) {
        return it.raft().hasNoData() ? it : Scene.report(it.name(), it.raftId(), it.address(), raft, it.leader());
    }

    private static List<AgentReport> blanks(RecoveryFacts it) {
        List<AgentReport> answers = new ArrayList<>(it.answers());
        Set<String> silent = new HashSet<>();
        if (it.ec2().tagged() instanceof Instances found) {
            found.all().forEach(instance -> silent.add(instance.id()));
        }
        it.members().forEach(member -> silent.add(member.name()));
        it.ledger().names().values().forEach(silent::addAll);
        it.instanceId().ifPresent(silent::remove);
        silent.removeAll(it.ledger().proofs().keySet());
        answers.forEach(answer -> silent.remove(answer.name()));
        silent.forEach(name ->
                answers.add(Scene.report(name, "blank-" + name, "10.9.9.9:8300", AgentReport.NO_RAFT_DATA, "")));
        return answers;
    }
}
