package consul.launcher.watch.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.testkit.RecordedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ConsulPauseTest {

    private RecordedConsul consul;
    private ConsulPause pause;

    @BeforeEach
    void stopAndWriteAPlan(@TempDir Path data) throws IOException {
        consul = new RecordedConsul(data);
        pause = new ConsulPause(consul, consul.files, InstantSource.system(), new RecordedLog().log());
        pause.stop();
        consul.files.journal().writePlan("abc", "[]");
    }

    @Test
    void leavesThePlanToAConsulThatWasStartedWithIt() throws IOException {
        pause.startWithPlan("abc");
        pause.startAsBefore();
        pause.operatorEnded();

        assertEquals(List.of("stop", "start with plan"), consul.events);
        assertTrue(consul.hasPlan());
    }

    @Test
    void takesThePlanBackIfTheOperatorEnds() {
        pause.retryFailedStart();
        assertTrue(pause.isPaused());

        pause.operatorEnded();

        assertEquals(List.of("stop", "start"), consul.events);
        assertFalse(pause.isPaused());
    }

    @Test
    void keepsAPeersFileThatAPersonWrote() throws IOException {
        Files.writeString(consul.files.path("raft/peers.json"), "[{}]");

        pause.startAsBefore();

        assertTrue(consul.hasPlan());
    }

    @Test
    void refusesAPlanThatConsulHasDiedOf() throws IOException {
        pause.startWithPlan("abc");

        assertTrue(pause.consulDied(1));
        assertFalse(consul.hasPlan());
        pause.stop();
        assertThrows(IOException.class, () -> pause.startWithPlan("abc"));
    }

    @Test
    void doesNotRestartAConsulThatDiesAfterItTookThePlanIn() throws IOException {
        pause.startWithPlan("abc");
        consul.files.delete("raft/peers.json");

        assertFalse(pause.consulDied(1));
    }

    @Test
    void keepsConsulStoppedUntilThePlanCanBeTakenBack() throws IOException {
        Path directory = consul.files.path("launcher");
        Path moved = Files.move(directory, consul.files.path("moved"));
        // The launcher follows no link here.
        Files.createSymbolicLink(directory, moved);
        pause.operatorEnded();
        assertEquals(List.of("stop"), consul.events);

        Files.delete(directory);
        Files.move(moved, directory);
        pause.retryFailedStart();

        assertEquals(List.of("stop", "start"), consul.events);
    }
}
