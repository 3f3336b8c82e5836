package consul.launcher.operator.recovery;

import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.operator.ledger.DeathProof;
import consul.launcher.operator.ledger.RecoveryLedger;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

final class RecoveryStatusTextTest {

    private static final Instant AT = Instant.parse("2026-11-22T12:00:00Z");

    private final MemoryFiles disk = new MemoryFiles(new HashMap<>());
    private final LauncherFiles files = new LauncherFiles(disk);
    private final RecoveryStatusText texts = new RecoveryStatusText(files, () -> AT);

    @Test
    void tellsWhatIsKept() throws IOException {
        files.write(LauncherFiles.OWNER, "i-0000000a");
        DeathProof proof = new DeathProof("i-0000000b", AT, AT.plusSeconds(40));
        files.write(
                LauncherFiles.LEDGER,
                new RecoveryLedger(
                                Map.of("i-0000000b", proof),
                                Map.of("i-0000000c", AT),
                                Map.of(),
                                Optional.empty(),
                                Optional.empty())
                        .text());

        String status = texts.directory(Enum::name) + texts.current(Optional.empty());

        assertTrue(status.contains("written by      i-0000000a\n"), status);
        assertTrue(status.contains("peers.json      ABSENT\n"), status);
        assertTrue(
                status.contains(
                        "dead for good   i-0000000b, terminated at 2026-11-22T12:00:00Z and 2026-11-22T12:00:40Z"),
                status);
        assertTrue(
                status.contains("not proven yet  i-0000000c, terminated at 2026-11-22T12:00:00Z; proven if EC2 says so"
                        + " again at 2026-11-22T12:00:30Z or later\n"),
                status);
        assertTrue(status.contains("no report: "), status);
    }

    @Test
    @DisplayName("a damaged ledger is named")
    void tellsOfADamagedLedger() throws IOException {
        disk.texts.put("launcher/ledger", "\n");

        String status = texts.directory(Enum::name);

        assertTrue(status.contains("proofs of death can't be read, and are gathered anew: line 1 is not"), status);
    }
}
