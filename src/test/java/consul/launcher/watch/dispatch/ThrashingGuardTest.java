package consul.launcher.watch.dispatch;

import static consul.launcher.testkit.Unchecked.io;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.common.protocol.Duty;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ThrashingGuardTest {

    private static final long PID = 42;

    @TempDir
    Path proc;

    @Test
    void detectsAnOperatorThatRereadsItsCodeWhileConsulIsSlow() {
        assertTrue(isThrashing(300, 370, /* isConsulSlow= */ true));
    }

    @Test
    void allowsAnyReadsWhileConsulAnswersInTime() {
        assertFalse(isThrashing(800, 1600, /* isConsulSlow= */ false));
    }

    @Test
    void allowsTheFirstReadOfTheProgramsOnABusyMachine() {
        assertFalse(isThrashing(20, 90, /* isConsulSlow= */ true));
    }

    @Test
    void doesNotBlameEarlierReadsForASlowMoment() {
        assertFalse(isThrashing(300, 302, /* isConsulSlow= */ true));
    }

    @Test
    void allowsAnOperatorWhoseReadsAreNotCounted() {
        assertFalse(new ThrashingGuard(proc, () -> true).isThrashing(PID));
    }

    @Test
    void doesNotWatchAClientThatJoinsByName() {
        var guard = new ThrashingGuard(proc, () -> true);

        assertFalse(OperatorRoom.tight(Set.of(Duty.REJOIN_BY_NAME), guard).endsThrashing());
    }

    /// The numbers are the MiB that the operator has read before and after the request to Consul.
    private boolean isThrashing(long before, long after, boolean isConsulSlow) {
        setRead(before);
        var guard = new ThrashingGuard(proc, () -> {
            setRead(after);
            return isConsulSlow;
        });
        return guard.isThrashing(PID);
    }

    private void setRead(long mebibytes) {
        Path process = io(() -> Files.createDirectories(proc.resolve(Long.toString(PID))));
        String counters = "rchar: 1\nread_bytes: " + (mebibytes << 20) + "\nwrite_bytes: 0\n";
        io(() -> Files.writeString(process.resolve("io"), counters));
    }
}
