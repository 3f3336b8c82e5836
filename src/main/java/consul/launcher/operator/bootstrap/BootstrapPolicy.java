package consul.launcher.operator.bootstrap;

import consul.launcher.agent.api.Member;
import consul.launcher.agent.servers.PeerProbe;
import consul.launcher.common.log.Docs;
import consul.launcher.common.protocol.Message;
import consul.launcher.common.settings.FailSafe;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.settings.Variables;
import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.aws.DescribeInstancesResult.Instances;
import consul.launcher.operator.aws.Ec2Instance;
import consul.launcher.operator.aws.Ec2Instance.State;
import consul.launcher.operator.cluster.MemberIndex;
import consul.launcher.operator.evidence.AllAccountedFor;
import consul.launcher.operator.evidence.RecoveryFacts;
import consul.launcher.operator.ledger.DeathProof;
import consul.launcher.operator.task.Decision;
import consul.launcher.operator.task.Obstacle;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Decides whether a server without raft data may bootstrap a cluster, which it may only if no earlier cluster can
/// exist. That is so if every instance that may be a server is proven dead, or reports that it has no raft data. Pure.
///
/// @param probes by address, of the agents that gave no report
/// @param since when this server began to wait
public record BootstrapPolicy(RecoveryFacts facts, Map<String, PeerProbe> probes, Goal goal, Instant since) {

    /// How long to wait for an instance that doesn't answer and shows no sign of being a server.
    static final Duration PATIENCE = Duration.ofMinutes(2);

    /// If the servers have found each other by their tag, EC2 usually answers, so EC2 is given more time.
    private static final Duration PATIENCE_WITH_EC2 = Duration.ofMinutes(5);

    /// The cluster to be bootstrapped.
    ///
    /// @param joinsByTagOnly whether Consul has no host name or address to join
    /// @param joinsOtherTag whether Consul joins another tag than the one that the launcher watches
    /// @param hasOwnGroup whether the servers' autoscaling groups are known to hold only servers
    /// @param canAskEc2 whether the server has a tag, and knows its instance
    /// @param waitsForEarlierCluster false if the bootstrap is deferred only for a restore, so that an empty store
    ///     lets Consul bootstrap as it would by itself
    public record Goal(
            int servers,
            boolean joinsByTagOnly,
            boolean joinsOtherTag,
            boolean hasOwnGroup,
            boolean canAskEc2,
            boolean waitsForEarlierCluster) {

        public static Goal of(Settings settings, Message.Assignment assignment) {
            boolean canAskEc2 = settings.agent().tag().isPresent()
                    && assignment.instanceId().isPresent()
                    && new FailSafe(settings).allowsAws();
            return new Goal(
                    // A server with -bootstrap expects only itself.
                    Math.max(1, settings.agent().bootstrapExpect().orElse(0)),
                    settings.agent().retryJoin().isEmpty(),
                    settings.environment().has(Variables.CONSUL_LAUNCHER_OTHER_TAG),
                    settings.hooks().impliesServerGroup(),
                    canAskEc2,
                    assignment.server().waitsForEarlierCluster());
        }
    }

    /// Consul may bootstrap.
    ///
    /// @param unknown the instances that are no longer waited for, or EC2; empty if an earlier cluster is ruled
    ///     out
    public record Permit(Set<String> unknown) {}

    /// Why the bootstrap is blocked.
    record Reason(String what, String step) implements Obstacle {
        static final Reason EC2 = new Reason(
                "EC2 can't be asked which instances may hold the data of an earlier cluster",
                "once it answers, this goes on by itself");
        static final Reason SILENT = new Reason(
                "{} may hold the data of an earlier cluster, and doesn't answer",
                "start it and its server, or let it be reached from here (TCP 8300 and 8500); if it has no data,"
                        + " terminate it or take the tag off it. See \"The first bootstrap\" in "
                        + Docs.page("recovery.md"));
        static final Reason SURVIVOR = new Reason(
                "{} may be a survivor with the data of an earlier cluster: it is older than most servers' instances in"
                        + " its group, and doesn't answer. In a shared group, any first deployment waits for the tagged"
                        + " instances that were launched before most of the servers' instances, until they run an agent"
                        + " or lose the tag",
                "if it ran a server, start that server, or let it be reached from here; if it has no data, take the"
                        + " tag off it. A client there ends the wait only without TLS. See \"The first bootstrap\" in "
                        + Docs.page("recovery.md"));

        @Override
        public Optional<String> nextStep() {
            return Optional.of(step);
        }
    }

    BootstrapFindings find() {
        return new BootstrapFindings(facts, probes, !serversWithData().isEmpty(), decide());
    }

    Decision<Permit> decide() {
        Set<String> withData = serversWithData();
        if (!withData.isEmpty()) {
            return new Decision.Nothing<>("there is a cluster already", "raft data on " + String.join(", ", withData));
        }
        List<Member> alive =
                facts.members().stream().filter(Member::isLiveServer).toList();
        if (seesGossip() && alive.size() < goal.servers()) {
            return new Decision.Nothing<>("too few servers", alive.size() + " of " + goal.servers() + " have joined");
        }

        List<String> servers = silentMembers(alive);
        List<Ec2Instance> others = new ArrayList<>();
        var roles = new InstanceRoles(facts, tagged(), probes);
        for (Ec2Instance instance : silentInstances(alive)) {
            if (roles.countsAsServer(instance, goal.hasOwnGroup())) {
                servers.add(instance.id());
            } else {
                others.add(instance);
            }
        }
        if (!servers.isEmpty()) {
            return waitFor(servers);
        }
        List<String> survivors = possibleSurvivors(others, roles);
        return survivors.isEmpty() ? decideBeside(others) : new Decision.Blocked<>(Reason.SURVIVOR, survivors, "");
    }

    private List<String> possibleSurvivors(List<Ec2Instance> silent, InstanceRoles roles) {
        List<Ec2Instance> newServers =
                tagged().stream().filter(roles::runsServer).toList();
        var rule = new SurvivorRule(goal.servers(), newServers);
        return silent.stream()
                .filter(roles::isInServerGroup)
                .filter(rule::looksLikeSurvivor)
                .map(Ec2Instance::id)
                .toList();
    }

    /// Waits a limited time for the silent instances that neither count as servers nor look like survivors.
    private Decision<Permit> decideBeside(List<Ec2Instance> silent) {
        Instant end = goal.joinsOtherTag() ? since : since.plus(PATIENCE);
        Set<String> ids = new TreeSet<>();
        silent.forEach(instance -> ids.add(instance.id()));
        if (!ids.isEmpty() && facts.at().isBefore(end)) {
            return new Decision.Wait<>(
                    end,
                    "an instance with the servers' tag doesn't answer, and is waited for up to 2 minutes",
                    String.join(", ", ids));
        }
        return decideByEc2(ids);
    }

    private Set<String> serversWithData() {
        Set<String> names = new TreeSet<>();
        facts.serversWithData().forEach(server -> names.add(server.name()));
        probes.forEach((address, probe) -> {
            if (probe == PeerProbe.HAS_PEERS) {
                names.add(address);
            }
        });
        return names;
    }

    /// False if the launcher's token can't list the gossip members without a leader.
    private boolean seesGossip() {
        return facts.self().isPresent();
    }

    private List<String> silentMembers(List<Member> alive) {
        List<String> names = new ArrayList<>();
        for (Member member : alive) {
            boolean hasReported = facts.allAnswers().stream().anyMatch(answer -> answer.isFrom(member));
            if (!hasReported && !passesProbe(List.of(member.address()), true)) {
                names.add(member.name());
            }
        }
        return names;
    }

    /// The tagged instances that are neither proven dead nor have answered.
    private List<Ec2Instance> silentInstances(List<Member> alive) {
        Set<String> unreported = new AllAccountedFor(facts).silentInstances();
        MemberIndex inGossip = MemberIndex.of(alive);
        List<Ec2Instance> silent = new ArrayList<>();
        for (Ec2Instance instance : tagged()) {
            boolean isOwn = facts.isOwnInstance(instance.id());
            boolean isDead = facts.ledger().proof(instance.id()).isPresent();
            if (!isOwn && !isDead && unreported.contains(instance.id()) && !passesProbe(instance, inGossip)) {
                silent.add(instance);
            }
        }
        return silent;
    }

    private boolean passesProbe(Ec2Instance instance, MemberIndex inGossip) {
        if (instance.state() != State.RUNNING) {
            return false;
        }
        return passesProbe(instance.addresses(), inGossip.has(instance) || !seesGossip());
    }

    /// A server whose HTTP API is closed is left to Consul, which asks each server in gossip for its peers by RPC.
    /// Closed ports identify a client only if gossip can't be read, since a firewall may refuse connections to a
    /// server too.
    private boolean passesProbe(List<String> addresses, boolean isInGossip) {
        return switch (PeerProbe.at(addresses, probes)) {
            case NO_PEERS -> true;
            case RPC_ONLY -> isInGossip;
            case CLIENT -> !seesGossip();
            case HAS_PEERS, SILENT -> false;
        };
    }

    private Decision<Permit> waitFor(List<String> servers) {
        if (servers.stream().allMatch(facts.ledger()::wasTerminated)) {
            return new Decision.Wait<>(
                    facts.at().plus(DeathProof.SPACING),
                    "EC2 must say twice, 30 s apart, that an instance is terminated",
                    String.join(", ", new TreeSet<>(servers)));
        }
        List<String> notTerminated = servers.stream()
                .filter(name -> !facts.ledger().wasTerminated(name))
                .toList();
        return new Decision.Blocked<>(Reason.SILENT, notTerminated, "");
    }

    /// If EC2 has never answered this server, it may never do so, and the cluster must get a leader all the same.
    private Decision<Permit> decideByEc2(Set<String> givenUp) {
        if (facts.trusted(facts.ec2().tagged()).isPresent()) {
            return new Decision.Do<>(new Permit(givenUp));
        }
        String detail = switch (facts.ec2().tagged()) {
            case Instances _ ->
                "its answer doesn't show " + facts.instanceId().orElse("this instance") + " running with the tag";
            case AwsFailure failure -> failure.detail();
        };
        if (facts.ledger().listed().isPresent()) {
            return new Decision.Blocked<>(Reason.EC2, List.of(), detail);
        }
        Duration patience = patienceWithEc2();
        if (hasWaited(patience)) {
            String missing = switch (facts.ec2().tagged()) {
                case Instances _ -> "EC2 that shows this instance with the tag";
                case AwsFailure _ -> "EC2 (" + detail + ")";
            };
            return new Decision.Do<>(new Permit(Set.of(missing)));
        }
        String why = "EC2 is waited for up to " + patience.toMinutes() + " minutes";
        return new Decision.Wait<>(since.plus(patience), why, detail);
    }

    private Duration patienceWithEc2() {
        if (!goal.canAskEc2()) {
            return Duration.ZERO;
        }
        if (goal.joinsOtherTag() && !(facts.ec2().tagged() instanceof AwsFailure)) {
            // This instance lacks the launcher's tag.
            return Duration.ZERO;
        }
        if (goal.servers() == 1) {
            // It has joined nobody, so nothing shows that EC2 can answer here.
            return ec2Fails(AwsFailure.Kind.DENIED) || ec2Fails(AwsFailure.Kind.UNREACHABLE) ? Duration.ZERO : PATIENCE;
        }
        if (goal.joinsByTagOnly()) {
            return PATIENCE_WITH_EC2;
        }
        return ec2Fails(AwsFailure.Kind.DENIED) ? Duration.ZERO : PATIENCE;
    }

    private boolean ec2Fails(AwsFailure.Kind kind) {
        return facts.ec2().tagged() instanceof AwsFailure failure && failure.kind() == kind;
    }

    private List<Ec2Instance> tagged() {
        return facts.ec2().namedByTag();
    }

    private boolean hasWaited(Duration duration) {
        return !facts.at().isBefore(since.plus(duration));
    }
}
