package consul.launcher.drill.history;

import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.LocalAgent;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The servers that wait in their termination hook, and the check that no leave ends a quorum that worked.
final class Retirements {

    /// A quorum that works commits a write in this time, also on a busy machine.
    private static final Duration WRITE_TIME = Duration.ofSeconds(5);

    /// Enough for an election, and for a task that ECS happens to replace.
    private static final Duration LONGEST_INTERRUPTION = Duration.ofMinutes(1);

    private final Stage stage;
    private final Set<LocalAgent.Spec> waiting = new LinkedHashSet<>();

    /// Whether a write has been committed since the last fault.
    private boolean quorumWorked;

    private long knownLeaves;
    private int checkedLeaves;

    Retirements(Stage stage) {
        this.stage = stage;
    }

    void begin(LocalAgent server) {
        waiting.add(server.spec());
        testQuorum();
        stage.faults().openTerminationHook(server);
    }

    /// Call after each fault, so that an outage by that fault isn't blamed on a leave.
    void testQuorum() {
        quorumWorked = !waiting.isEmpty() && stage.await().commitsWithin(WRITE_TIME);
    }

    /// Blocks after a leave until a write is committed, so that no further fault comes between the two.
    void checkLeaves() {
        long before = knownLeaves;
        knownLeaves = leaves();
        if (knownLeaves > before && quorumWorked) {
            Stage.require(stage.await().commitsWithin(LONGEST_INTERRUPTION), "no leave ends a quorum that worked");
            checkedLeaves++;
            stage.report().figure("leaves checked", checkedLeaves);
        }
    }

    private long leaves() {
        return stage.cluster().agents().stream()
                .flatMap(agent -> agent.log().lines())
                .filter(line -> line.contains(LocalAgent.LEAVE_DECISION))
                .count();
    }

    /// The instances whose hook is completed, or has timed out.
    List<LocalAgent.Spec> released() {
        return waiting.stream()
                .filter(instance -> !stage.cluster().ec2().groupWaitsFor(instance.id()))
                .toList();
    }

    void forget(LocalAgent.Spec instance) {
        waiting.remove(instance);
    }

    boolean areOver() {
        return waiting.isEmpty();
    }
}
