package consul.launcher.operator.recovery.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.operator.recovery.simulator.Oracle.Event;
import consul.launcher.operator.recovery.simulator.Oracle.Kind;
import consul.launcher.operator.recovery.simulator.SimulatedEc2.Trouble;
import consul.launcher.operator.recovery.simulator.SimulatedEc2.Troubled;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

/// Simulated histories in which two of three servers write on without the third, and are then terminated.
final class StatedLossTest {

    private static final int APART = 60;
    private static final int LOSS = 170;

    /// @param fault keeps the writes from a follower
    private static SimulatedHistory history(Weakness weakness, BiConsumer<Faults, SimulatedServer> fault) {
        SimulatedHistory history = SimulatedHistory.calm(0, 3, weakness);
        Story story = history.story;
        story.at(APART, () -> {
            List<SimulatedServer> servers = new ArrayList<>(history.cloud.servers);
            servers.sort(Comparator.comparing(server -> server.leader));
            fault.accept(story.faults, servers.removeFirst());
            story.at(LOSS, () -> servers.forEach(story.faults::terminate));
        });
        return history;
    }

    private static Oracle playStall(Weakness weakness) {
        return history(weakness, (faults, follower) -> faults.stall(follower, 180))
                .run();
    }

    @Test
    void statesTheWritesThatAFollowerWithAStalledDiskHasMissed() {
        Oracle oracle = playStall(Weakness.NONE);

        assertEquals(Optional.empty(), oracle.violation());
        assertEquals(Set.of(), oracle.gaps);
        assertEquals(1, oracle.countOf(Event.RECOVERY_WITH_LOSS));
    }

    @Test
    void findsTheLossUnderstatedIfHeartbeatsCountAsACompleteLog() {
        Oracle oracle = playStall(Weakness.HEARTBEAT_IS_COMPLETE);

        assertEquals(Optional.of(Kind.LOSS_UNDERSTATED), oracle.violation().map(Oracle.Violation::kind));
    }

    /// A known [Gap]: whoever closes it turns this test round.
    @Test
    void stillUnderstatesTheLossIfEc2CallsLivingInstancesTerminatedAndIsThenSilentUntilTheyAre() {
        SimulatedHistory history = history(Weakness.NONE, Faults::cutOff);
        history.cloud.troubles.add(new Troubled(Trouble.GLITCH, APART, APART + 20, "*"));
        history.cloud.troubles.add(new Troubled(Trouble.UNREACHABLE, APART + 20, LOSS + 80, ""));

        Oracle oracle = history.run();

        assertEquals(Optional.empty(), oracle.violation());
        assertEquals(Set.of(Gap.DEAD_TOO_EARLY), oracle.gaps);
    }
}
