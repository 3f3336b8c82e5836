package consul.launcher.operator.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.api.RaftStats;
import consul.launcher.agent.data.DataFiles;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.common.json.Json;
import consul.launcher.operator.aws.DescribeInstancesResult;
import consul.launcher.operator.aws.Ec2Instance.State;
import consul.launcher.operator.cluster.Ec2Answers;
import consul.launcher.operator.ledger.DeathProof;
import consul.launcher.operator.ledger.LedgerFile;
import consul.launcher.operator.ledger.RecoveryLedger;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/// Thousands of members, tagged instances and answers.
final class LargeClusterTest {

    /// An outage among many more servers. Every second one is terminated, and the others hold an older log.
    private static final class Crowd extends Outage {
        private final Map<String, ApiAnswer<AgentReport>> answers = new HashMap<>();

        Crowd(int size) {
            RaftStats raft = Scene.of("abc").raft(1, 50);
            for (int i = 0; i < size; i++) {
                String raftId = new UUID(0, i).toString();
                String address = "10.1.%d.%d:8300".formatted(i / 250, i % 250);
                boolean lives = i % 2 == 0;
                members.add(
                        Scene.member(instance(i), raftId, address, lives ? Member.Status.ALIVE : Member.Status.FAILED));
                instances.put(instance(i), lives ? State.RUNNING : State.TERMINATED);
                if (lives) {
                    answers.put(
                            Member.host(address), new ApiAnswer.Ok<>(Scene.report(instance(i), raftId, address, raft)));
                }
            }
        }

        @Override
        public Map<String, ApiAnswer<AgentReport>> ask(Collection<String> addresses, Duration within) {
            Map<String, ApiAnswer<AgentReport>> all = super.ask(addresses, within);
            all.putAll(answers);
            return all;
        }
    }

    private static String instance(int number) {
        return "i-%017x".formatted(number);
    }

    /// Unlike time, allocated memory doesn't depend on the machine's load.
    private static long bytesAllocatedByRecovery(int size) throws Exception {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        Crowd it = new Crowd(size);
        InProcessLauncher launcher = it.calm(it.launcher());
        it.lose();

        assertTrue(it.pollUntil(launcher, it::hasLeader), it.said::toString);

        assertEquals(size + 3, LedgerFile.read(it.files).names().size());
        assertEquals(launcher.lastNotes, Json.parse(launcher.lastNotes.toString()), "within the limits of a message");
        return threads.getCurrentThreadAllocatedBytes() - before;
    }

    @Test
    void recoversWithWorkThatGrowsLinearly() throws Exception {
        long small = bytesAllocatedByRecovery(500);
        long large = bytesAllocatedByRecovery(5000);

        assertTrue(large < 15 * small, large + " bytes against " + small);
    }

    @Test
    void keepsTheLedgerReadableWhileATaggedFleetIsReplacedAgainAndAgain() {
        Map<String, Set<String>> names = new HashMap<>();
        for (int i = 0; i < 5000; i++) {
            names.put(new UUID(0, i).toString(), Set.of(instance(100_000 + i)));
        }
        names.put("id-a", Set.of(instance(0)));
        RecoveryLedger ledger = new RecoveryLedger(Map.of(), Map.of(), names, Optional.empty(), Optional.empty());
        Instant at = Scene.NOW.plusNanos(1);

        for (int generation = 0; generation < 3; generation++) {
            at = at.plusSeconds(7200);
            ledger = terminated(ledger, generation * 5000, 5000, at);
            assertTrue(ledger.text().length() < DataFiles.LARGEST);
        }
        ledger = terminated(ledger, 0, 0, at.plusSeconds(7200));

        assertTrue(ledger.proof(instance(0)).isPresent(), "that of a server");
        assertTrue(
                ledger.proofs().values().stream().map(DeathProof::first).anyMatch(at::equals),
                "the last death, which bounds the loss");
    }

    @Test
    void keepsTheLastTerminationOfALargeFleetThatWasSeenOnlyOnce() {
        String own = Scene.instance("c");
        Instant last = Scene.NOW.plusSeconds(60);
        DescribeInstancesResult once = Scene.instances(Map.of(own, State.RUNNING, instance(9000), State.TERMINATED));
        RecoveryLedger ledger = RecoveryLedger.EMPTY.observe(new Ec2Answers(last, once, once), own);

        ledger = terminated(ledger, 0, 2000, Scene.NOW);

        assertEquals(Map.of(instance(9000), last), ledger.seen());
    }

    @Test
    void writesNoLedgerThatIsTooLargeToBeRead() {
        Outage it = new Outage();
        Map<String, Set<String>> names = Map.of("id-a", Set.of("x".repeat(DataFiles.LARGEST)));

        new LedgerFile(it.files, it.log)
                .set(new RecoveryLedger(Map.of(), Map.of(), names, Optional.empty(), Optional.empty()));

        assertEquals(0, it.read(LauncherFiles.LEDGER).length());
        it.said.assertHas("the proofs of death can't be kept");
    }

    private static RecoveryLedger terminated(RecoveryLedger ledger, int first, int count, Instant at) {
        String own = Scene.instance("c");
        Map<String, State> states = new HashMap<>(Map.of(own, State.RUNNING));
        for (int i = first; i < first + count; i++) {
            states.put(instance(i), State.TERMINATED);
        }
        DescribeInstancesResult answer = Scene.instances(states);
        return ledger.observe(new Ec2Answers(at, answer, answer), own)
                .observe(new Ec2Answers(at.plusSeconds(30), answer, answer), own);
    }
}
