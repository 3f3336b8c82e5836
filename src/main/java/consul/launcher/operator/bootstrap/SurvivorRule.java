package consul.launcher.operator.bootstrap;

import consul.launcher.agent.servers.Quorum;
import consul.launcher.operator.aws.Ec2Instance;
import consul.launcher.operator.aws.Ec2Instance.Launches;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// Decides whether a silent instance of the servers' autoscaling group looks like the survivor of an earlier cluster.
/// Pure. It goes only by EC2's launch times, which are the same for the next task when ECS replaces a waiting one. A
/// terminated instance isn't required as a sign, since it soon loses its tag.
///
/// @param expectedServers `-bootstrap-expect`
/// @param newServers the instances of the servers without raft data
record SurvivorRule(int expectedServers, List<Ec2Instance> newServers) {

    /// Two launches that are no further apart than this count as one.
    private static final Duration SAME_LAUNCH = Duration.ofMinutes(2);

    /// Long enough for an instance to boot, and for ECS to start its task.
    private static final Duration BOOT = Duration.ofMinutes(15);

    boolean looksLikeSurvivor(Ec2Instance silent) {
        return silent.launches()
                .filter(this::mayHaveSurvived)
                .filter(this::isOlderThanMostServers)
                .isPresent();
    }

    /// The loss of a single server leaves no survivor, unless its instance was only stopped. The log then asks to start
    /// that instance, which runs minutes before its server does.
    private boolean mayHaveSurvived(Launches silent) {
        return expectedServers > 1 || (isLaterLaunch(silent.last(), silent.first()) && wasStartedLately(silent));
    }

    private boolean wasStartedLately(Launches silent) {
        return newServers.stream()
                .flatMap(server -> server.launches().stream())
                .anyMatch(server -> silent.last().plus(BOOT).isAfter(server.first()));
    }

    /// Fewer servers than expected are known if gossip can't be read, and ECS is replacing the others' tasks.
    private boolean isOlderThanMostServers(Launches silent) {
        long younger = newServers.stream()
                .flatMap(server -> server.launches().stream())
                .filter(server -> isLaterLaunch(server.first(), silent.first()))
                .count();
        return younger >= Quorum.of(Math.min(expectedServers, newServers.size()));
    }

    private static boolean isLaterLaunch(Instant launch, Instant other) {
        return launch.isAfter(other.plus(SAME_LAUNCH));
    }
}
