package consul.launcher.operator.recovery;

import static consul.launcher.testkit.Unchecked.io;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.datadir.RecoveryFiles;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class OperatorOrdersTest {

    private static final String HASH = "0123456789ab";
    private static final Instant AT = Instant.parse("2026-11-22T12:00:00Z");

    private final MemoryFiles disk = new MemoryFiles(new ConcurrentHashMap<>());
    private final RecoveryFiles files = new RecoveryFiles(disk);

    /// Five seconds go by whenever it is asked.
    private final AtomicLong seconds = new AtomicLong();

    private final OperatorOrders orders = new OperatorOrders(files, () -> AT.plusSeconds(seconds.addAndGet(5)));

    private void applied(String hash) {
        disk.texts.put("launcher/journal", "consul-launcher recovery " + hash + " START\n");
    }

    @Test
    void waitsUntilThePlanIsVerified() throws Exception {
        var outcome = CompletableFuture.supplyAsync(() -> apply(Duration.ofDays(1)));
        // Until one comes after it has begun to wait.
        while (!outcome.isDone()) {
            files.appendAudit("plan " + HASH + " is verified: there is a leader\n");
        }

        assertEquals(OperatorOrders.Outcome.VERIFIED, outcome.get(50, TimeUnit.SECONDS));
    }

    @Test
    void takesNoEarlierVerificationForItsOwn() throws IOException {
        files.appendAudit("plan " + HASH + " is verified: long ago\n");

        assertEquals(OperatorOrders.Outcome.NOTHING, apply(Duration.ofSeconds(10)));
    }

    @Test
    void isContentWithAPlanThatConsulTookInOnceAnElectionWouldBeOver() throws IOException {
        applied(HASH);

        assertEquals(OperatorOrders.Outcome.APPLIED, apply(Duration.ofDays(1)));
    }

    @Test
    void waitsForConsulToTakeItIn() throws IOException {
        applied(HASH);
        disk.texts.put("raft/peers.json", "[]");
        assertEquals(OperatorOrders.Outcome.NOTHING, apply(Duration.ofSeconds(40)));

        disk.texts.clear();
        assertEquals(OperatorOrders.Outcome.NOTHING, apply(Duration.ofSeconds(40)), "it isn't there yet");
    }

    @Test
    void seesThatTheLauncherDecidedOtherwise() throws Exception {
        files.write(RecoveryFiles.REPORT, "plan " + HASH + "\n");
        var outcome = CompletableFuture.supplyAsync(() -> apply(Duration.ofDays(1)));
        while (!disk.texts.containsKey("launcher/order")) {
            Thread.onSpinWait();
        }
        files.write(RecoveryFiles.REPORT, "no recovery: a leader was seen\n");
        files.delete(RecoveryFiles.ORDER);

        assertEquals(OperatorOrders.Outcome.NOTHING, outcome.get(50, TimeUnit.SECONDS));
    }

    /// The time without a leader, which the report tells people, goes on meanwhile.
    @Test
    void waitsWhileTheLauncherLooksAgain() throws Exception {
        files.write(
                RecoveryFiles.REPORT, OperatorOrders.reportOf(AT, Optional.of(AT), Optional.empty(), "plan " + HASH));
        var outcome = CompletableFuture.supplyAsync(() -> apply(Duration.ofDays(1)));
        while (disk.texts.remove("launcher/order") == null) {
            Thread.onSpinWait();
        }
        long taken = seconds.get();
        while (seconds.get() < taken + 20 && !outcome.isDone()) {
            Thread.onSpinWait();
        }
        files.appendAudit("plan " + HASH + " is verified: there is a leader\n");

        assertEquals(OperatorOrders.Outcome.VERIFIED, outcome.get(50, TimeUnit.SECONDS));
    }

    @Test
    void withdrawsAnOrderThatNobodyTook() throws IOException {
        assertEquals(OperatorOrders.Outcome.NOTHING, apply(Duration.ofSeconds(10)));

        assertFalse(disk.texts.containsKey("launcher/order"), "nobody is there any more to see what comes of it");
    }

    @Test
    void tellsWhatIsKept() throws IOException {
        files.write(RecoveryFiles.OWNER, "i-0000000a");
        DeathProof proof = new DeathProof("i-0000000b", AT, AT.plusSeconds(40));
        files.write(
                RecoveryFiles.LEDGER,
                new RecoveryLedger(
                                Map.of("i-0000000b", proof),
                                Map.of("i-0000000c", AT),
                                Map.of(),
                                Optional.empty(),
                                Optional.empty())
                        .text());

        String status = orders.status() + orders.report();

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

        String status = orders.status();

        assertTrue(status.contains("proofs of death can't be read, and are gathered anew: line 1 is not"), status);
    }

    private OperatorOrders.Outcome apply(Duration patience) {
        return io(() -> orders.apply(HASH, patience));
    }
}
