package consul.launcher.operator.bootstrap;

import consul.launcher.agent.servers.Quorum;
import consul.launcher.common.log.Docs;
import consul.launcher.operator.aws.Ec2Instance;
import consul.launcher.operator.aws.Ec2Instance.Launches;
import consul.launcher.operator.task.Obstacle;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Decides whether a silent instance of the servers' autoscaling group looks like the survivor of an earlier cluster,
/// and until when new servers wait for it. The wait has a limit, since the group may be shared, and the instance may
/// never run a server. Pure.
///
/// The wait is counted from EC2's launch times. ECS replaces a task that waits for ten minutes, so a timer of the task
/// would never end.
///
/// @param expectedServers `-bootstrap-expect`
/// @param newServers the instances of the servers without raft data
/// @param hasSeenTermination whether EC2 has reported an instance with the tag as terminated
record SurvivorRule(int expectedServers, List<Ec2Instance> newServers, boolean hasSeenTermination) {

    /// Long enough for an instance to boot and for ECS to start its task. Shorter than the 20 minutes for which
    /// Terraform waits for an ECS service, so that the first deployment in a shared group succeeds.
    private static final Duration PATIENCE = Duration.ofMinutes(15);

    /// Two launches that are no further apart than this count as one.
    private static final Duration SAME_LAUNCH = Duration.ofMinutes(2);

    /// The wait for an instance that looks like a survivor.
    ///
    /// @param sign why the instance looks like one
    record SurvivorWait(String instanceId, String sign, Instant until) implements Obstacle {

        static final Comparator<SurvivorWait> BY_END = Comparator.comparing(SurvivorWait::until);

        @Override
        public String what() {
            return "{} may be a survivor with the data of an earlier cluster, and doesn't answer. " + sign
                    + ". It is waited for until " + until + ", and after that an empty cluster may be bootstrapped."
                    + " ECS replaces a task that waits for ten minutes, which can trip a deployment's circuit breaker";
        }

        @Override
        public String nextStep() {
            return "start its server before then, or let it be reached from here. If it has no data, as in a shared"
                    + " group that has just scaled in, take the tag off it to end the wait. If the group holds only"
                    + " servers, set CONSUL_AUTOSCALING_GROUP to wait without limit. See \"The first bootstrap\" in "
                    + Docs.page("recovery.md");
        }
    }

    /// The wait for a silent instance, which may have ended already. Empty if nothing suggests a survivor.
    Optional<SurvivorWait> waitFor(Ec2Instance silent) {
        if (silent.launches().isEmpty()) {
            return Optional.empty();
        }
        Launches launches = silent.launches().get();
        Optional<Instant> replaced = launchOfYoungerMajority(launches);
        if (replaced.isEmpty()) {
            return Optional.empty();
        }
        return Stream.of(afterRestart(silent.id(), launches), afterTermination(silent.id(), replaced.get()))
                .flatMap(Optional::stream)
                .max(SurvivorWait.BY_END);
    }

    /// The wait for an instance that was stopped and started. The log asks for that start, and the instance runs
    /// minutes before its server does. No termination is required: EC2 may have forgotten the terminated instances.
    private static Optional<SurvivorWait> afterRestart(String id, Launches launches) {
        if (!isLaterLaunch(launches.last(), launches.first())) {
            return Optional.empty();
        }
        String sign = "It is older than most new servers, and was just stopped and started";
        return Optional.of(new SurvivorWait(id, sign, launches.last().plus(PATIENCE)));
    }

    /// The wait for an instance whose peers seem to have been terminated. A single server leaves no survivor.
    private Optional<SurvivorWait> afterTermination(String id, Instant replaced) {
        if (expectedServers <= 1 || !hasSeenTermination) {
            return Optional.empty();
        }
        String sign = "It is older than most new servers, and an instance with the tag was terminated";
        return Optional.of(new SurvivorWait(id, sign, replaced.plus(PATIENCE)));
    }

    /// The time since which a majority of the expected servers was launched, counting only those that are younger
    /// than the silent instance. Of three, that is the launch of the second youngest. Empty if too few are younger.
    private Optional<Instant> launchOfYoungerMajority(Launches silent) {
        return newServers.stream()
                .flatMap(server -> server.launches().stream())
                .filter(server -> isLaterLaunch(server.first(), silent.first()))
                .map(Launches::last)
                .sorted(Comparator.reverseOrder())
                .skip(Quorum.of(expectedServers) - 1L)
                .findFirst();
    }

    private static boolean isLaterLaunch(Instant launch, Instant other) {
        return launch.isAfter(other.plus(SAME_LAUNCH));
    }
}
