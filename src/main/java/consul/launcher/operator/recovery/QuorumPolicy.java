package consul.launcher.operator.recovery;

import consul.launcher.agent.api.Member;
import consul.launcher.agent.api.RaftServer;
import consul.launcher.agent.data.RecoveryJournal.PeersFile;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.agent.servers.Quorum;
import consul.launcher.common.text.InstanceId;
import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.cluster.Refusal;
import consul.launcher.operator.evidence.AllAccountedFor;
import consul.launcher.operator.evidence.BlockedReason;
import consul.launcher.operator.evidence.Liveness;
import consul.launcher.operator.evidence.Liveness.PossiblyAlive;
import consul.launcher.operator.evidence.RecoveryFacts;
import consul.launcher.operator.evidence.RecoveryFacts.LeaderSeen;
import consul.launcher.operator.recovery.RecoveryPlan.ByHand;
import consul.launcher.operator.task.Decision;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Decides whether a lost quorum may be recovered. The first guard that objects gives the decision. If none does,
/// there is a plan.
public final class QuorumPolicy {

    static final String LEADER = "a leader was seen within the confirmation time";
    static final String CONFIRMING = "the time without a leader is not yet confirmed";
    static final String QUORUM_ANSWERS =
            "a majority of the voters is alive and answers: electing a leader is Consul's own task";
    static final String NO_DATA = "no server in gossip holds raft state";
    static final String NO_LOCAL_DATA = "this server holds no raft state; the one that does decides";

    private interface Guard {
        Optional<Decision<RecoveryPlan>> objection(QuorumPolicy policy);
    }

    /// In the order in which their objections are most useful to the user.
    private static final List<Guard> GUARDS = List.of(
            QuorumPolicy::otherCluster,
            QuorumPolicy::leaderSeen,
            QuorumPolicy::quorumAnswers,
            QuorumPolicy::nothingToRecover,
            QuorumPolicy::ownStateUnknown,
            QuorumPolicy::instancesUnknown,
            QuorumPolicy::identitiesDoubtful,
            QuorumPolicy::oldQuorumPossible,
            QuorumPolicy::serverMissing,
            QuorumPolicy::votersOutdated,
            QuorumPolicy::noSurvivor);

    private final RecoveryFacts facts;
    private final Liveness liveness;
    private final String ownRaftId;
    private final List<AgentReport> withData;
    private final Set<String> idsWithData;

    private QuorumPolicy(RecoveryFacts facts) {
        this.facts = facts;
        this.liveness = new Liveness(facts);
        this.ownRaftId = facts.self().map(AgentReport::raftId).orElse("");
        this.withData = facts.serversWithData();
        this.idsWithData = withData.stream().map(AgentReport::raftId).collect(Collectors.toSet());
    }

    /// Pure: the same facts give the same decision.
    public static Decision<RecoveryPlan> decide(RecoveryFacts facts) {
        QuorumPolicy policy = new QuorumPolicy(facts);
        for (Guard guard : GUARDS) {
            Optional<Decision<RecoveryPlan>> objection = guard.objection(policy);
            if (objection.isPresent()) {
                return objection.get();
            }
        }
        return new Decision.Do<>(RecoveryPlan.of(facts, policy.withData, policy.byHand()));
    }

    /// Servers without raft data can bootstrap an empty cluster during an outage. This guard comes first, so that the
    /// leader of that cluster doesn't hide the outage.
    private Optional<Decision<RecoveryPlan>> otherCluster() {
        List<AgentReport> unrelated = ClusterRelations.unrelated(withData);
        return unrelated.isEmpty() ? Optional.empty() : blocked(BlockedReason.SECOND_CLUSTER, names(unrelated), "");
    }

    /// No agent may have seen a leader during the confirmation time.
    private Optional<Decision<RecoveryPlan>> leaderSeen() {
        Instant since = facts.at().minus(facts.settings().confirmation());
        for (LeaderSeen seen : facts.leaders()) {
            if (seen.at().isAfter(since)) {
                return notNeeded(LEADER, seen.leader() + ", seen by " + seen.by() + " at " + seen.at());
            }
        }
        if (facts.watchedSince().isAfter(since)) {
            Instant confirmedAt = facts.watchedSince().plus(facts.settings().confirmation());
            return Optional.of(new Decision.Wait<>(confirmedAt, CONFIRMING, "watched since " + facts.watchedSince()));
        }
        return Optional.empty();
    }

    /// No recovery is needed if the servers that answer could elect one of them.
    private Optional<Decision<RecoveryPlan>> quorumAnswers() {
        for (AgentReport candidate : candidates()) {
            if (!hasAnsweringMajority(candidate)) {
                continue;
            }
            List<RaftServer> voters = candidate.voters();
            int votes = Election.votesFor(candidate, withData);
            if (isMajority(votes, voters)) {
                return notNeeded(QUORUM_ANSWERS, votes + " of " + voters.size() + " voters");
            }
        }
        return Optional.empty();
    }

    /// Where EC2 can't show further servers, those in gossip are all that count. If none of them has raft data, the
    /// guards below would ask for settings, or for a `peers.json`, that recover nothing.
    private Optional<Decision<RecoveryPlan>> nothingToRecover() {
        boolean asksEc2 = knowsOwnInstance() && facts.settings().tag().isPresent();
        boolean haveAllAnswered = facts.self().isPresent()
                && facts.members().stream()
                        .filter(Member::isServer)
                        .allMatch(server -> facts.allAnswers().stream().anyMatch(answer -> answer.isFrom(server)));
        boolean isEmpty = !asksEc2 && haveAllAnswered && facts.refusals().isEmpty() && withData.isEmpty();
        return isEmpty ? notNeeded(NO_DATA, "") : Optional.empty();
    }

    private Optional<Decision<RecoveryPlan>> ownStateUnknown() {
        if (!facts.refusals().isEmpty()) {
            Refusal first = facts.refusals().getFirst();
            return blocked(BlockedReason.ACL_DENIED, List.of(first.rule()), first.by() + " refused");
        }
        if (facts.self().isEmpty()) {
            return blocked(BlockedReason.NO_LOCAL_ANSWER, List.of(), "");
        }
        if (!knowsOwnInstance()) {
            return blocked(BlockedReason.NO_INSTANCE_ID, List.of(), "");
        }
        if (facts.data().peersFile() == PeersFile.STRAY) {
            String file = facts.data().path() + "/raft/peers.json";
            return blocked(BlockedReason.STRAY_PEERS_JSON, List.of(file), "");
        }
        return Optional.empty();
    }

    private boolean knowsOwnInstance() {
        return facts.instanceId().filter(InstanceId::isOne).isPresent();
    }

    /// The list of the instances with the tag must be complete, and from the right account and region.
    private Optional<Decision<RecoveryPlan>> instancesUnknown() {
        Optional<String> tag = facts.settings().tag();
        if (tag.isEmpty()) {
            return blocked(BlockedReason.NO_TAG, List.of(), "");
        }
        if (facts.ec2().tagged() instanceof AwsFailure failure) {
            return blocked(BlockedReason.EC2, List.of(failure.detail()), failure.message());
        }
        if (facts.trusted(facts.ec2().tagged()).isEmpty()) {
            String own = facts.instanceId().orElseThrow();
            String detail = "no running " + own + " among the instances with the tag " + tag.get();
            return blocked(BlockedReason.OWN_INSTANCE_UNSEEN, List.of(own), detail);
        }
        return Optional.empty();
    }

    private Optional<Decision<RecoveryPlan>> identitiesDoubtful() {
        List<AgentReport> provenDead = facts.answers().stream()
                .filter(answer -> facts.ledger().proof(answer.name()).isPresent())
                .toList();
        if (!provenDead.isEmpty()) {
            return blocked(BlockedReason.CONTRADICTION, names(provenDead), "");
        }
        long addresses = withData.stream().map(AgentReport::address).distinct().count();
        if (idsWithData.size() < withData.size() || addresses < withData.size()) {
            return blocked(BlockedReason.DUPLICATE_IDENTITY, names(withData), "");
        }
        return Optional.empty();
    }

    /// In each candidate's configuration, so many voters must be proven dead that the others are no majority.
    private Optional<Decision<RecoveryPlan>> oldQuorumPossible() {
        for (AgentReport candidate : candidates()) {
            List<RaftServer> voters = candidate.voters();
            List<RaftServer> silent = silent(voters);
            List<PossiblyAlive> unproven = silent.stream()
                    .flatMap(voter -> liveness.possiblyAlive(voter.id()).stream())
                    .toList();
            if (!unproven.isEmpty() && isMajority(voters.size() - silent.size() + unproven.size(), voters)) {
                return blockedBy(unproven);
            }
        }
        return Optional.empty();
    }

    /// Every server that could hold raft state must have answered, or be proven dead.
    private Optional<Decision<RecoveryPlan>> serverMissing() {
        List<PossiblyAlive> silent = new AllAccountedFor(facts).missing();
        return silent.isEmpty() ? Optional.empty() : blockedBy(silent);
    }

    /// If a majority of a candidate's voters is alive, there is no recovery plan. But they won't elect the candidate,
    /// since some of them have missed a change of the configuration.
    private Optional<Decision<RecoveryPlan>> votersOutdated() {
        if (candidates().stream().noneMatch(this::hasAnsweringMajority)) {
            return Optional.empty();
        }
        return blocked(BlockedReason.OUTDATED_VOTER, names(Election.outdated(withData)), "");
    }

    private boolean hasAnsweringMajority(AgentReport candidate) {
        List<RaftServer> voters = candidate.voters();
        return isMajority(voters.size() - silent(voters).size(), voters);
    }

    private Optional<Decision<RecoveryPlan>> noSurvivor() {
        if (withData.isEmpty()) {
            return blocked(BlockedReason.NO_SURVIVOR, List.of(), "");
        }
        if (!idsWithData.contains(ownRaftId)) {
            return notNeeded(NO_LOCAL_DATA, String.join(", ", names(withData)));
        }
        return Optional.empty();
    }

    /// The reasons why the plan isn't applied automatically on this server, but only by `recovery apply`.
    private Set<ByHand> byHand() {
        Set<ByHand> reasons = EnumSet.noneOf(ByHand.class);
        Optional<String> owner = facts.data().owner();
        if (owner.isEmpty()) {
            reasons.add(ByHand.OWNER_UNKNOWN);
        } else if (!facts.isOwnInstance(owner.get())) {
            reasons.add(ByHand.FOREIGN_DISK);
        }
        if (!candidates().contains(facts.self().orElseThrow())) {
            reasons.add(ByHand.NOT_A_VOTER);
        }
        if (DataLossEstimate.of(facts, withData)
                        .bound()
                        .compareTo(facts.settings().maxLoss())
                > 0) {
            reasons.add(ByHand.LOSS_TOO_LARGE);
        }
        return reasons;
    }

    /// The servers with raft data that could be elected: those that are voters of their own configuration. So a
    /// survivor that has read a `peers.json` in which it is a non-voter doesn't block the others. If no voter is
    /// left, all servers with raft data count.
    private List<AgentReport> candidates() {
        List<AgentReport> voters =
                withData.stream().filter(AgentReport::isVoter).toList();
        return voters.isEmpty() ? withData : voters;
    }

    private List<RaftServer> silent(List<RaftServer> voters) {
        return voters.stream()
                .filter(voter -> !idsWithData.contains(voter.id()))
                .toList();
    }

    private static boolean isMajority(int count, List<RaftServer> voters) {
        return Quorum.isReached(count, voters.size());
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
    private static Optional<Decision<RecoveryPlan>> blockedBy(List<PossiblyAlive> unproven) {
        BlockedReason first = unproven.stream()
                .map(PossiblyAlive::reason)
                .min(Enum::compareTo)
                .orElseThrow();
        List<PossiblyAlive> affected =
                unproven.stream().filter(server -> server.reason() == first).toList();
        String detail =
                affected.stream().map(PossiblyAlive::detail).distinct().sorted().collect(Collectors.joining(", "));
        return blocked(first, affected.stream().map(PossiblyAlive::subject).toList(), detail);
    }
}
