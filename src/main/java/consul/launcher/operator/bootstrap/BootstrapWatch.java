package consul.launcher.operator.bootstrap;

import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.api.PeerList;
import consul.launcher.agent.data.BootstrapReport;
import consul.launcher.agent.data.BootstrapReport.Cause;
import consul.launcher.agent.data.BootstrapReport.Wait;
import consul.launcher.agent.data.ReportLine;
import consul.launcher.agent.servers.PeerProbe;
import consul.launcher.common.protocol.ConsulControl;
import consul.launcher.common.time.Durations;
import consul.launcher.operator.bootstrap.BootstrapPolicy.Permit;
import consul.launcher.operator.cluster.ClusterObserver;
import consul.launcher.operator.evidence.RecoveryEvidence;
import consul.launcher.operator.evidence.RecoveryFacts;
import consul.launcher.operator.task.Decision;
import consul.launcher.operator.task.Step;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Polls the [BootstrapPolicy] for a server whose bootstrap is deferred, and has Consul restarted once the server may
/// bootstrap, unless the [Restorer] has a snapshot for the new cluster.
public final class BootstrapWatch {

    private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(20);
    private static final Duration PROBE_LIMIT = Duration.ofSeconds(6);

    private static final Duration WARNING_DELAY = Duration.ofSeconds(10);

    /// Consul's default, for a server that doesn't report its RPC port.
    private static final int RPC_PORT = 8300;

    private final BootstrapPolicy.Goal goal;
    private final ClusterObserver observer;
    private final ConsulControl consul;
    private final RecoveryEvidence evidence;
    private final BootstrapReport report;
    private final Restorer restorer;

    private Instant attemptEnds = Instant.MIN;
    private Instant nextPoll = Instant.MIN;
    private Optional<Instant> blockedSince = Optional.empty();
    private int polls;
    private long aliveServers;

    public BootstrapWatch(
            BootstrapPolicy.Goal goal,
            ClusterObserver observer,
            ConsulControl consul,
            RecoveryEvidence evidence,
            BootstrapReport report,
            Restorer restorer) {
        this.goal = goal;
        this.observer = observer;
        this.consul = consul;
        this.evidence = evidence;
        this.report = report;
        this.restorer = restorer;
    }

    /// Whether this server takes part in a restore, or Consul was restarted to bootstrap, and hasn't opened its API or
    /// has just bootstrapped.
    public boolean isUnderWay() {
        return restorer.followsPlan() || (now().isBefore(attemptEnds) && !hasNoPeers());
    }

    /// Called every second.
    public void poll(Step step) throws IOException {
        restorer.poll(step);
        if (now().isBefore(attemptEnds) || restorer.isMoving() || !isPollDue()) {
            return;
        }
        if (!restorer.followsPlan() && !hasNoPeers()) {
            return;
        }
        BootstrapFindings findings = find(step);
        switch (restorer.consider(findings, step)) {
            case NOTHING_TO_RESTORE -> act(withoutNeedlessWait(findings.decision()), step);
            case AWAITS_PERMIT -> act(findings.decision(), step);
            case REPORTED -> watchClosely(step);
        }
    }

    private BootstrapFindings find(Step step) throws IOException {
        RecoveryFacts facts = evidence.gather(restorer.readStore());
        aliveServers = countAlive(facts.members());
        Instant afterPause = now().plus(Durations.backoff(FIRST_PAUSE, LONGEST_PAUSE, polls));
        nextPoll = Collections.min(List.of(afterPause, facts.nextProofAt()));
        polls++;

        return new BootstrapPolicy(facts, probe(facts), goal, step.need().since()).find();
    }

    private Decision<Permit> withoutNeedlessWait(Decision<Permit> decision) {
        boolean goesOn = !goal.waitsForEarlierCluster() && !(decision instanceof Decision.Nothing);
        return goesOn ? new Decision.Do<>(new Permit(Set.of())) : decision;
    }

    private void act(Decision<Permit> decision, Step step) throws IOException {
        if (!(decision instanceof Decision.Blocked)) {
            blockedSince = Optional.empty();
        }
        switch (decision) {
            case Decision.Do(Permit permit) -> {
                report.delete();
                bootstrap(permit, step);
            }
            case Decision.Blocked<Permit> blocked -> {
                report.write(new Wait(Cause.EARLIER_CLUSTER, blocked.report("bootstrap")));
                warnIfItLasts(blocked, step);
                watchClosely(step);
            }
            case Decision.Nothing(String why, String detail) -> {
                report.delete();
                step.info("no bootstrap: " + why + ": " + detail);
            }
            case Decision.Wait(Instant until, String why, String detail) -> {
                String line = "no bootstrap yet: " + why + ": " + detail;
                report.write(new Wait(Cause.EARLIER_CLUSTER, new ReportLine(line)));
                step.info(line);
                nextPoll = Collections.min(List.of(nextPoll, until));
                watchClosely(step);
            }
        }
    }

    /// Only an answer of EC2 or of an instance is missing, so a long pause would prolong the outage.
    private void watchClosely(Step step) {
        if (now().isBefore(step.need().since().plus(RecoveryEvidence.CLOSE_WATCH))) {
            nextPoll = Collections.min(List.of(nextPoll, now().plus(RecoveryEvidence.POLL_INTERVAL)));
        }
    }

    /// Doesn't warn at once, since another server doesn't answer for a moment while it is restarted to bootstrap.
    private void warnIfItLasts(Decision.Blocked<Permit> blocked, Step step) {
        Instant since = blockedSince.orElse(now());
        blockedSince = Optional.of(since);
        if (!now().isBefore(since.plus(WARNING_DELAY))) {
            step.warn(blocked.reason().what() + blocked.subjects(), blocked.line("bootstrap"));
        }
    }

    /// EC2 is asked less and less often, but at once when a server has joined.
    private boolean isPollDue() {
        if (evidence.hadNoRaftData() && hasServerJoined()) {
            polls = 0;
            return true;
        }
        return !now().isBefore(nextPoll);
    }

    private boolean hasServerJoined() {
        return switch (observer.agents().servers()) {
            case Ok(List<Member> servers) -> countAlive(servers) > aliveServers;
            case Failed<?> _ -> false;
        };
    }

    private static long countAlive(List<Member> servers) {
        return servers.stream().filter(Member::isLiveServer).count();
    }

    private boolean hasNoPeers() {
        return PeerList.of(observer.agents().peers()) == PeerList.EMPTY;
    }

    /// Probes the servers in gossip and the instances with the tag that have given no report.
    private Map<String, PeerProbe> probe(RecoveryFacts facts) {
        Set<String> answered = new HashSet<>();
        facts.allAnswers().forEach(answer -> answered.add(Member.host(answer.address())));
        Set<String> addresses = new TreeSet<>();
        facts.members().stream().filter(Member::isLiveServer).forEach(member -> addresses.add(member.address()));
        addresses.removeAll(answered);
        facts.ec2().namedByTag().stream()
                .filter(instance -> !instance.isAtAny(answered))
                .forEach(instance -> instance.primaryAddress().ifPresent(addresses::add));
        int port = facts.self().map(self -> Member.port(self.address())).orElse(RPC_PORT);
        return observer.agents().probe(addresses, port, PROBE_LIMIT);
    }

    private void bootstrap(Permit permit, Step step) throws IOException {
        // Another server may have bootstrapped meanwhile.
        if (!hasNoPeers()) {
            return;
        }
        if (!goal.waitsForEarlierCluster()) {
            step.info("the store has no snapshot: restarting Consul, which bootstraps a new cluster");
        } else if (permit.unknown().isEmpty()) {
            step.info("no earlier cluster can exist: restarting Consul, which bootstraps a new one");
        } else {
            String line = "restarting Consul, which bootstraps a new cluster, although an earlier one can't be ruled"
                    + " out: no answer from " + String.join(", ", permit.unknown());
            step.warn(line, line);
        }
        consul.restartToBootstrap();
        attemptEnds = now().plus(ConsulControl.BOOTSTRAP_ATTEMPT).plus(LONGEST_PAUSE);
    }

    private Instant now() {
        return observer.clock().instant();
    }
}
