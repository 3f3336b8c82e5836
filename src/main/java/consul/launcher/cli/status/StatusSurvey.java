package consul.launcher.cli.status;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.Deadline;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.command.AgentRole;
import consul.launcher.agent.config.CertificateExpiry;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.servers.ServerAnswers;
import consul.launcher.agent.servers.VoterProgress;
import consul.launcher.agent.servers.Voters;
import consul.launcher.cli.health.OutageSurvey;
import consul.launcher.cli.snapshot.SnapshotAge;
import consul.launcher.common.protocol.Prerequisite.Observation;
import consul.launcher.common.settings.FailSafe;
import consul.launcher.common.settings.RecoveryMode;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.tls.TlsException;
import consul.launcher.common.variable.Problem;
import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.aws.DescribeInstancesResult;
import consul.launcher.operator.aws.Ec2Client;
import consul.launcher.operator.blockers.RecoveryBlockersExam;
import consul.launcher.start.context.LauncherContext;
import consul.launcher.start.context.RunningSetup;
import consul.launcher.start.context.TargetAgent;
import consul.launcher.watch.health.AgentObservation;
import consul.launcher.watch.protection.Protections;
import consul.launcher.watch.status.AlarmFacts;
import consul.launcher.watch.status.AlarmFactsProbe;
import consul.launcher.watch.status.ClusterStatus;
import consul.launcher.watch.status.ClusterStatus.Clients;
import consul.launcher.watch.status.ClusterStatus.Question;
import consul.launcher.watch.status.ForeignServers;
import consul.launcher.watch.status.MinQuorum;
import consul.launcher.watch.status.ServerTable;
import consul.launcher.watch.status.WriteProbe;
import consul.launcher.watch.status.WriteResult;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Gathers the [ClusterStatus]. All sources are asked at once, and one that is late counts as unknown.
final class StatusSurvey {

    /// For EC2's request alone. An instance without a route to EC2 shouldn't wait for the whole timeout.
    private static final Duration EC2_LIMIT = Duration.ofSeconds(5);

    /// The wait for the voters' logs ends this long before the timeout, so that its last answers aren't late.
    private static final Duration LAST_REQUESTS = Duration.ofSeconds(2);

    /// Autopilot asks the servers every 2 s, and waits up to 1 s for them.
    private static final Duration AUTOPILOT_ROUND = Duration.ofSeconds(4);

    /// If Consul waits longer for its disk, the launcher's files there aren't read.
    private static final Duration DISK_LIMIT = Duration.ofSeconds(10);

    private final LauncherContext context;
    private final TargetAgent target;
    private final boolean isDiskLate;
    private final RunningSetup setup;
    private final Settings settings;
    private final Path data;
    private final Deadline deadline;
    private final ConsulClient agent;
    private final Set<Question> late = EnumSet.noneOf(Question.class);

    StatusSurvey(LauncherContext context, Duration timeout) throws TlsException {
        this.context = context;
        this.target = TargetAgent.find(context);
        this.isDiskLate = target.waitsForDisk(Collections.min(List.of(DISK_LIMIT, timeout)));
        this.setup = isDiskLate
                ? RunningSetup.assumed(context.settings(), AgentRole.SERVER)
                : RunningSetup.orAssumed(target);
        this.settings = setup.agent().settings();
        this.data = target.dataDirectory();
        this.deadline = new Deadline(timeout);
        this.agent = target.client(deadline.requestTimeout());
    }

    ClusterStatus take() {
        CompletableFuture<ApiAnswer<String>> pendingLeader = deadline.ask(agent::leader);
        CompletableFuture<ServerAnswers> servers = Deadline.inBackground(() -> ServerAnswers.take(agent, deadline));
        var probe = new AlarmFactsProbe(
                setup.agent(), agent, new VoterProgress(), new LauncherFiles(data), context.clock());
        var protections = new ProtectionSurvey(setup, agent, deadline);
        if (!isDiskLate) {
            protections.askStore(
                    new SnapshotAge(setup.agent(), data, context.clock().instant()));
        }

        ApiAnswer<String> leader = pendingLeader.join();
        String leaderAddress = AgentObservation.of(leader).knownLeader().orElse("");
        protections.askCluster(leader, () -> coverage(servers));
        CompletableFuture<Optional<String>> otherCluster =
                Deadline.inBackground(() -> new ForeignServers(agent, servers.join(), deadline).describe());
        boolean hasLeader = !leaderAddress.isEmpty();
        CompletableFuture<WriteResult> pendingWrite =
                Deadline.inBackground(() -> new WriteProbe(agent).ask(leaderAddress, deadline));
        CompletableFuture<ApiAnswer<Voters>> voters =
                deadline.ask(() -> new ApiAnswer.Ok<>(hasLeader ? votersDuring(pendingWrite, probe) : Voters.UNKNOWN));
        AlarmFacts vitals = hasLeader ? vitalsWithLeader(probe, voters) : probe.withoutLeader();
        WriteResult write = pendingWrite.join();

        ServerAnswers answers = servers.join();
        noteIfLate(Question.DISK, isDiskLate);
        noteIfLate(Question.LEADER, leader.isLate());
        noteIfLate(Question.WRITE, write instanceof WriteResult.Late);
        noteIfLate(Question.MEMBERS, answers.members().isLate());
        boolean hasFailed = leader instanceof Failed && !leader.isLate();
        Protections states = protections.await();
        boolean isServer = setup.agent().isServer() && !answers.isFromClientWithoutAccess();
        return new ClusterStatus(
                write.isOutage() ? probe.withoutLeader() : vitals,
                ServerTable.of(answers, leaderAddress, expectedServers()),
                Voters.of(voters.join()),
                clients(answers.members()),
                states,
                settings.recovery().mode() != RecoveryMode.OFF && isServer,
                setup.variablesWithoutEffect(),
                hasFailed ? Optional.of(leader.describe()) : Optional.empty(),
                Member.nameAt(leaderAddress, answers.knownMembers()),
                isServer && !answers.isFromClient() ? write : write.onClient(),
                late,
                otherCluster.join(),
                hasLeader || isDiskLate ? Optional.empty() : new OutageSurvey(target).missingVotersIn(answers));
    }

    /// Which certificate expires soon or has expired, and which can't be read.
    List<String> certificateFaults() {
        CertificateExpiry certificates = setup.agent().certificates();
        Instant now = context.clock().instant();
        Optional<String> expiry =
                certificates.overdue(now).flatMap(end -> end.problem(now)).map(Problem::what);
        Optional<String> unreadable =
                certificates.unreadableVariable().map(name -> name + " is not readable as a certificate");
        return Stream.concat(expiry.stream(), unreadable.stream()).toList();
    }

    private boolean mayWait() {
        return deadline.isFurtherAwayThan(LAST_REQUESTS);
    }

    /// Judges the voters at once, since a stall takes seconds to show. If the write hangs, judges them again: in an
    /// idle cluster they are behind only once autopilot has seen its entry.
    private Voters votersDuring(CompletableFuture<WriteResult> write, AlarmFactsProbe probe) {
        Duration wait = Collections.min(List.of(AUTOPILOT_ROUND, deadline.left().minus(LAST_REQUESTS)));
        CompletableFuture<Boolean> hangs =
                write.thenApply(_ -> false).completeOnTimeout(true, wait.toMillis(), TimeUnit.MILLISECONDS);
        Voters first = probe.voters(this::mayWait);
        return hangs.join() && mayWait() ? probe.voters(this::mayWait) : first;
    }

    private int expectedServers() {
        return setup.agent().role() == AgentRole.DEV
                ? 1
                : settings.agent().bootstrapExpect().orElse(0);
    }

    private AlarmFacts vitalsWithLeader(AlarmFactsProbe probe, CompletableFuture<ApiAnswer<Voters>> pendingVoters) {
        var pendingMinQuorum = deadline.ask(() -> new ApiAnswer.Ok<>(probe.excessMinQuorum()));
        ApiAnswer<Voters> voters = pendingVoters.join();
        ApiAnswer<Optional<MinQuorum>> minQuorum = pendingMinQuorum.join();
        noteIfLate(Question.TOLERANCE, voters.isLate() || minQuorum.isLate());
        Optional<MinQuorum> excess = switch (minQuorum) {
            case Ok(Optional<MinQuorum> found) -> found;
            case Failed<?> _ -> Optional.empty();
        };
        return probe.withLeader(Voters.of(voters).failureTolerance(), /* snapshotOverdue= */ Optional.empty(), excess);
    }

    private void noteIfLate(Question question, boolean isLate) {
        if (isLate) {
            late.add(question);
        }
    }

    private DescribeInstancesResult tagged() {
        if (!new FailSafe(settings).allowsAws()) {
            return AwsFailure.incomplete("EC2 wasn't asked");
        }
        return new Ec2Client(settings, context::region, _ -> {}).tagged(EC2_LIMIT);
    }

    private static Optional<Clients> clients(ApiAnswer<List<Member>> members) {
        return switch (members) {
            case Ok(List<Member> all) ->
                Optional.of(
                        new Clients(countClients(all, Member.Status.ALIVE), countClients(all, Member.Status.FAILED)));
            case Failed<?> _ -> Optional.empty();
        };
    }

    private static long countClients(List<Member> members, Member.Status status) {
        return members.stream()
                .filter(member -> !member.isServer() && member.status() == status)
                .count();
    }

    private ApiAnswer<Observation> coverage(CompletableFuture<ServerAnswers> servers) {
        CompletableFuture<DescribeInstancesResult> tagged = deadline.start(this::tagged, AwsFailure.incomplete("late"));
        if (servers.join().isFromClientWithoutAccess()) {
            return new ApiAnswer.Unreachable<>("this is a client, so ask a server", /* sent= */ false);
        }
        return new RecoveryBlockersExam(agent, servers.join(), deadline).observe(tagged::join);
    }
}
