package consul.launcher.operator.recovery;

import consul.launcher.config.InstanceId;
import consul.launcher.consul.AgentReport;
import consul.launcher.consul.RaftServer;
import consul.launcher.datadir.RecoveryFiles;
import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.cluster.Ec2Round;
import consul.launcher.operator.cluster.Refusal;
import consul.launcher.operator.recovery.RecoveryFacts.LeaderSeen;
import consul.launcher.operator.recovery.RecoveryFacts.MayLive;
import consul.launcher.operator.recovery.RecoveryPlan.ByHand;
import consul.launcher.operator.task.Decision;
import java.time.Instant;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Decides whether a lost quorum may be recovered, and how: a ladder of guards. The first guard that isn't
/// satisfied is the decision, and only behind the last one there is a plan. The order is that of what an operator
/// wants to hear first.
final class QuorumPolicy {

    static final String LEADER = "a leader was seen within the confirmation time";
    static final String CONFIRMING = "the time without a leader is not yet confirmed";
    static final String QUORUM_ANSWERS =
            "a majority of the voters is alive and answers: electing a leader is Consul's own task";
    static final String NOT_A_HOLDER = "this server holds no raft state; the one that does decides";

    private final RecoveryFacts snapshot;
    private final String ownRaftId;
    private final List<AgentReport> holders;
    private final Set<String> holderIds;

    private QuorumPolicy(RecoveryFacts snapshot) {
        this.snapshot = snapshot;
        this.ownRaftId = snapshot.self().map(AgentReport::raftId).orElse("");
        this.holders = snapshot.holders();
        this.holderIds = holders.stream().map(AgentReport::raftId).collect(Collectors.toSet());
    }

    /// What this snapshot allows. Pure: the same snapshot, the same decision.
    static Decision<RecoveryPlan> decide(RecoveryFacts snapshot) {
        QuorumPolicy planner = new QuorumPolicy(snapshot);
        return planner.otherCluster()
                .or(planner::leaderSeen)
                .or(planner::quorumAnswers)
                .or(planner::unreadable)
                .or(planner::unlisted)
                .or(planner::identitiesDoubtful)
                .or(planner::oldQuorumPossible)
                .or(planner::worldOpen)
                .or(planner::noSurvivor)
                .or(planner::lossTooLarge)
                .orElseGet(() -> new Decision.Do<>(RecoveryPlan.of(snapshot, planner.holders, planner.byHand())));
    }

    /// Blank servers can found an empty cluster during an outage: its leader is no reason to be content.
    private Optional<Decision<RecoveryPlan>> otherCluster() {
        List<AgentReport> strangers = holders.stream()
                .filter(one -> !holders.stream().allMatch(one::isRelatedTo))
                .toList();
        return strangers.isEmpty() ? Optional.empty() : blocked(BlockedReason.SECOND_CLUSTER, names(strangers), "");
    }

    /// I3: no agent may have seen a leader for the whole confirmation time.
    private Optional<Decision<RecoveryPlan>> leaderSeen() {
        Instant since = snapshot.at().minus(snapshot.settings().confirmation());
        for (LeaderSeen seen : snapshot.leaders()) {
            if (seen.at().isAfter(since)) {
                return notNeeded(LEADER, seen.leader() + ", seen by " + seen.by() + " at " + seen.at());
            }
        }
        return snapshot.watchedSince().isAfter(since)
                ? Optional.of(new Decision.Wait<>(
                        snapshot.watchedSince().plus(snapshot.settings().confirmation()),
                        CONFIRMING,
                        "watched since " + snapshot.watchedSince()))
                : Optional.empty();
    }

    /// I1, the harmless half: some holder could be elected right now, by servers that answer.
    private Optional<Decision<RecoveryPlan>> quorumAnswers() {
        for (AgentReport candidate : candidates()) {
            List<RaftServer> voters = candidate.voters();
            int answering = voters.size() - silent(voters).size();
            if (isMajority(answering, voters)) {
                return notNeeded(QUORUM_ANSWERS, answering + " of " + voters.size() + " voters");
            }
        }
        return Optional.empty();
    }

    private Optional<Decision<RecoveryPlan>> unreadable() {
        if (!snapshot.refusals().isEmpty()) {
            Refusal first = snapshot.refusals().getFirst();
            return blocked(BlockedReason.ACL_DENIED, List.of(first.rule()), first.by() + " refused");
        }
        if (snapshot.self().isEmpty()) {
            return blocked(BlockedReason.NO_LOCAL_ANSWER, List.of(), "");
        }
        if (!InstanceId.isOne(snapshot.instanceId())) {
            return blocked(BlockedReason.NO_INSTANCE_ID, List.of(), "");
        }
        // I8
        return snapshot.data().peersFile() == RecoveryFiles.PeersFile.STRAY
                ? blocked(
                        BlockedReason.STRAY_PEERS_JSON, List.of(snapshot.data().path() + "/raft/peers.json"), "")
                : Optional.empty();
    }

    /// I2 needs a whole list of the instances with the tag, from the right account and region.
    private Optional<Decision<RecoveryPlan>> unlisted() {
        Optional<String> tag = snapshot.settings().tag();
        if (tag.isEmpty()) {
            return blocked(BlockedReason.NO_TAG, List.of(), "");
        }
        if (snapshot.ec2().tagged() instanceof AwsFailure failure) {
            return blocked(BlockedReason.EC2, List.of(failure.detail()), failure.message());
        }
        String own = snapshot.instanceId();
        return Ec2Round.trusted(snapshot.ec2().tagged(), own).isPresent()
                ? Optional.empty()
                : blocked(
                        BlockedReason.OWN_INSTANCE_UNSEEN,
                        List.of(own),
                        "no running " + own + " among the instances with the tag " + tag.get());
    }

    private Optional<Decision<RecoveryPlan>> identitiesDoubtful() {
        List<AgentReport> risen = snapshot.answers().stream()
                .filter(answer -> snapshot.ledger().proof(answer.name()).isPresent())
                .toList();
        if (!risen.isEmpty()) {
            return blocked(BlockedReason.CONTRADICTION, names(risen), "");
        }
        Set<String> taken = new HashSet<>();
        return holders.stream().allMatch(holder -> taken.add(holder.raftId()) && taken.add(holder.address()))
                ? Optional.empty()
                : blocked(BlockedReason.DUPLICATE_IDENTITY, names(holders), "");
    }

    /// I1: of the voters of every configuration that a server could be elected by, so many must be proven dead that
    /// the others are no majority.
    private Optional<Decision<RecoveryPlan>> oldQuorumPossible() {
        for (AgentReport candidate : candidates()) {
            List<RaftServer> voters = candidate.voters();
            List<RaftServer> silent = silent(voters);
            List<MayLive> undead = silent.stream()
                    .flatMap(voter -> snapshot.mayLive(voter.id()).stream())
                    .toList();
            if (isMajority(voters.size() - silent.size() + undead.size(), voters)) {
                return blockedBy(undead);
            }
        }
        return Optional.empty();
    }

    /// I2: every server that could hold raft state has answered or is proven dead.
    private Optional<Decision<RecoveryPlan>> worldOpen() {
        List<MayLive> silent = new ClosedWorld(snapshot).missing();
        return silent.isEmpty() ? Optional.empty() : blockedBy(silent);
    }

    private Optional<Decision<RecoveryPlan>> noSurvivor() {
        if (holders.isEmpty()) {
            return blocked(BlockedReason.NO_SURVIVOR, List.of(), "");
        }
        return holderIds.contains(ownRaftId)
                ? Optional.empty()
                : notNeeded(NOT_A_HOLDER, String.join(", ", names(holders)));
    }

    /// I5.
    private Optional<Decision<RecoveryPlan>> lossTooLarge() {
        DataLossEstimate loss = DataLossEstimate.of(snapshot, holders);
        return loss.bound().compareTo(snapshot.settings().maxLoss()) <= 0
                ? Optional.empty()
                : blocked(BlockedReason.LOSS_TOO_LARGE, List.of(loss.limit()), loss.text());
    }

    /// What leaves the plan to a person, if this server is to apply it.
    private Set<ByHand> byHand() {
        Set<ByHand> reasons = EnumSet.noneOf(ByHand.class);
        // I7
        Optional<String> owner = snapshot.data().owner();
        if (!owner.equals(Optional.of(snapshot.instanceId()))) {
            reasons.add(owner.isEmpty() ? ByHand.OWNER_UNKNOWN : ByHand.FOREIGN_DISK);
        }
        if (snapshot.self().filter(candidates()::contains).isEmpty()) {
            reasons.add(ByHand.NOT_A_VOTER);
        }
        return reasons;
    }

    /// Servers that could stand for election at all. No leader is elected by a non-voter's configuration, so one that
    /// already took in a plan doesn't hold up the others. All, if only newcomers are left that were no voters yet.
    private List<AgentReport> candidates() {
        List<AgentReport> voters = holders.stream().filter(AgentReport::isVoter).toList();
        return voters.isEmpty() ? holders : voters;
    }

    private List<RaftServer> silent(List<RaftServer> voters) {
        return voters.stream().filter(voter -> !holderIds.contains(voter.id())).toList();
    }

    private static boolean isMajority(int count, List<RaftServer> voters) {
        return count > voters.size() / 2;
    }

    private static List<String> names(List<AgentReport> reports) {
        return reports.stream().map(AgentReport::name).toList();
    }

    private static Optional<Decision<RecoveryPlan>> notNeeded(String why, String detail) {
        return Optional.of(new Decision.Nothing<>(why, detail));
    }

    private static Optional<Decision<RecoveryPlan>> blocked(
            BlockedReason reason, List<String> subjects, String detail) {
        return Optional.of(new Decision.Blocked<>(reason, subjects, detail));
    }

    /// One reason at a time, the first in the order of [BlockedReason], with every server that it is true of.
    private static Optional<Decision<RecoveryPlan>> blockedBy(List<MayLive> undead) {
        BlockedReason first =
                undead.stream().map(MayLive::reason).min(Enum::compareTo).orElseThrow();
        List<MayLive> its = undead.stream().filter(it -> it.reason() == first).toList();
        String detail = its.stream().map(MayLive::detail).distinct().sorted().collect(Collectors.joining(", "));
        return blocked(first, its.stream().map(MayLive::subject).toList(), detail);
    }
}
