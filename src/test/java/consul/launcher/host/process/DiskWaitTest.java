package consul.launcher.host.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which threads count as waiting for a disk.
final class DiskWaitTest {
    @TempDir
    private Path process;

    @Test
    void tellsALastingWaitFromTheNextOne() throws IOException {
        Set<DiskWait> first = waitsOf("D (disk sleep)", 7);

        assertEquals(1, first.size());
        assertEquals(first, waitsOf("D (disk sleep)", 7));
        assertTrue(Collections.disjoint(first, waitsOf("D (disk sleep)", 8)));
    }

    @Test
    void findsNoWaitOfAProcessThatIsGoneOrSleeps() throws IOException {
        assertEquals(Set.of(), DiskWait.of(process));
        assertEquals(Set.of(), waitsOf("S (sleeping)", 7));
    }

    private Set<DiskWait> waitsOf(String state, int switches) throws IOException {
        Path status = Files.createDirectories(process.resolve("task/9")).resolve("status");
        Files.writeString(status, "State:\t" + state + "\nvoluntary_ctxt_switches:\t" + switches + "\n");
        return DiskWait.of(process);
    }
}
