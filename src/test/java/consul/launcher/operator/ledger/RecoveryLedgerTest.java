package consul.launcher.operator.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.aws.DescribeInstancesResult;
import consul.launcher.operator.aws.Ec2Instance.State;
import consul.launcher.operator.cluster.Ec2Answers;
import consul.launcher.operator.ledger.RecoveryLedger.ObservationSpan;
import consul.launcher.operator.recovery.Scene;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Unknown is alive.
class RecoveryLedgerTest {

    private static final Instant START = Instant.parse("2026-11-22T12:00:00Z");
    private static final String OWN = "i-0000000c";
    private static final String DEAD = "i-0000000a";

    private static Ec2Answers round(int second, Map<String, State> states) {
        return round(second, Scene.instances(states));
    }

    private static Ec2Answers round(int second, DescribeInstancesResult answer) {
        return new Ec2Answers(START.plusSeconds(second), answer, answer);
    }

    private static Ec2Answers saying(int second, State state) {
        return round(second, Map.of(OWN, State.RUNNING, DEAD, state));
    }

    private static RecoveryLedger after(Ec2Answers... rounds) {
        RecoveryLedger ledger = RecoveryLedger.EMPTY;
        for (Ec2Answers round : rounds) {
            ledger = ledger.observe(round, OWN);
        }
        return ledger;
    }

    /// What EC2 says at which second, `-` for an answer without the instance.
    @ParameterizedTest
    @CsvSource({
        "0 TERMINATED 30 TERMINATED,                              true",
        "0 TERMINATED 20 TERMINATED 40 TERMINATED,                true",
        "0 TERMINATED 10 - 30 TERMINATED,                         true",
        "0 TERMINATED 30 TERMINATED 7200 -,                       true",
        "0 TERMINATED,                                            false",
        "0 TERMINATED 29 TERMINATED,                              false",
        "0 TERMINATED 20 RUNNING 40 TERMINATED,                   false",
        "0 TERMINATED 20 RUNNING 40 TERMINATED 70 TERMINATED,     true",
        "0 - 30 -,                                                false",
    })
    void provesADeathByTwoAnswersThirtySecondsApart(String said, boolean proven) {
        RecoveryLedger ledger = RecoveryLedger.EMPTY;
        String[] words = said.split(" ");
        for (int i = 0; i < words.length; i += 2) {
            int second = Integer.parseInt(words[i]);
            ledger = ledger.observe(
                    words[i + 1].equals("-")
                            ? round(second, Map.of(OWN, State.RUNNING))
                            : saying(second, State.valueOf(words[i + 1])),
                    OWN);
        }
        assertEquals(proven, ledger.proof(DEAD).isPresent());
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "TERMINATED")
    void provesNothingByAnyOtherState(State state) {
        assertEquals(Map.of(), after(saying(0, state), saying(60, state)).proofs());
    }

    @Test
    void takesNothingFromAnAnswerInWhichThisInstanceIsNotRunning() {
        Ec2Answers foreign = round(0, Map.of(DEAD, State.TERMINATED));
        Ec2Answers stopping = round(0, Map.of(DEAD, State.TERMINATED, OWN, State.STOPPING));
        assertEquals(RecoveryLedger.EMPTY, after(foreign));
        assertEquals(RecoveryLedger.EMPTY, after(stopping));
    }

    @ParameterizedTest
    @EnumSource(AwsFailure.Kind.class)
    void takesNothingFromAFailure(AwsFailure.Kind kind) {
        RecoveryLedger once = after(saying(0, State.TERMINATED));
        assertEquals(once, once.observe(round(10, new AwsFailure(kind, "test", "test")), OWN));
    }

    @Test
    void provesNothingOfANameThatIsNoInstanceId() {
        Map<String, State> states = Map.of(OWN, State.RUNNING, "web-1", State.TERMINATED);
        assertEquals(Map.of(), after(round(0, states), round(60, states)).proofs());
    }

    @Test
    void refusesAProofWhoseAnswersAreTooClose() {
        assertThrows(IllegalArgumentException.class, () -> new DeathProof(DEAD, START, START.plusSeconds(29)));
        assertThrows(IllegalArgumentException.class, () -> new DeathProof("web-1", START, START.plusSeconds(30)));
    }

    @Test
    void learnsEveryNameOfARaftId() {
        InstancesByRaftId names = new InstancesByRaftId(RecoveryLedger.EMPTY);
        names.add("id-a", Whereabouts.of("i-0000000a"));
        names.add("id-a", Whereabouts.of("i-0000000d"));
        names.add("", Whereabouts.of("x"));
        RecoveryLedger ledger = names.putInto(RecoveryLedger.EMPTY);
        assertEquals(Map.of("id-a", Set.of("i-0000000a", "i-0000000d")), ledger.names());
    }

    @Test
    void remembersTheLatestTimeOnlyAtWhichTheLogWasComplete() {
        RecoveryLedger ledger = RecoveryLedger.EMPTY.complete(START).complete(START.minusSeconds(5));
        assertEquals(Optional.of(START), ledger.completeAt());
    }

    @ParameterizedTest
    @CsvSource({"1800, 0", "1801, 1801"})
    void knowsHowLongTheTagWasListedWithoutALongGap(int second, int from) {
        assertEquals(
                Optional.of(new ObservationSpan(START.plusSeconds(from), START.plusSeconds(second))),
                after(saying(0, State.RUNNING), saying(second, State.RUNNING)).listed());
    }

    @Test
    void doesNotBelieveTimesThatAreYetToCome() {
        Instant wrong = START.plusSeconds(3600);
        DeathProof proof = new DeathProof("i-0000000b", wrong, wrong.plusSeconds(40));
        RecoveryLedger ledger = new RecoveryLedger(
                Map.of(proof.instanceId(), proof),
                Map.of("i-0000000c", wrong, "i-0000000d", START),
                Map.of("id-b", Set.of("i-0000000b")),
                Optional.of(new ObservationSpan(START, wrong)),
                Optional.of(wrong));

        assertEquals(
                new RecoveryLedger(
                        ledger.proofs(),
                        Map.of("i-0000000d", START),
                        ledger.names(),
                        Optional.empty(),
                        Optional.empty()),
                ledger.asOf(START));
        assertEquals(ledger, ledger.asOf(wrong));
    }

    // ---- as text

    private static final Instant T = Instant.parse("2026-11-22T12:00:00.5Z");

    private static final RecoveryLedger FULL = new RecoveryLedger(
            Map.of("i-0000000a", new DeathProof("i-0000000a", T, T.plusSeconds(31))),
            Map.of("i-0000000b", T),
            Map.of("id-a", Set.of("i-0000000a", "i-0000000d"), "id-b", Set.of("a name\nwith breaks")),
            Optional.of(new ObservationSpan(T.minusSeconds(60), T)),
            Optional.of(T));

    private static final String TEXT = """
            consul-launcher proof ledger 1
            dead i-0000000a 2026-11-22T12:00:00.500Z 2026-11-22T12:00:31.500Z
            seen i-0000000b 2026-11-22T12:00:00.500Z
            name id-a i-0000000a
            name id-a i-0000000d
            name id-b a+name%0Awith+breaks
            listed 2026-11-22T11:59:00.500Z 2026-11-22T12:00:00.500Z
            complete 2026-11-22T12:00:00.500Z
            end 8
            """;

    @Test
    void isKeptAsOneFactALine() throws IOException {
        assertEquals(TEXT, FULL.text());
        assertEquals(FULL, LedgerFormat.read(TEXT));
        assertEquals(RecoveryLedger.EMPTY, LedgerFormat.read(RecoveryLedger.EMPTY.text()));
    }

    @Test
    void isNotReadFromATextThatWasCutOffAnywhere() {
        for (int length = 0; length < TEXT.length(); length++) {
            String cut = TEXT.substring(0, length);
            assertThrows(IOException.class, () -> LedgerFormat.read(cut), "cut at " + length);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "dead i-0000000a now then\n", "name id-a\n", "alive i-0000000a 1\n", "\n"})
    void isNotReadFromATextWithAnotherLine(String line) {
        assertThrows(IOException.class, () -> LedgerFormat.read(TEXT.replace("name id-a i-0000000d\n", line)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\n", "\n\n\n", "\0\0\0\0", "\0\n"})
    void isNotReadFromAnEmptyFile(String text) {
        IOException e = assertThrows(IOException.class, () -> LedgerFormat.read(text));
        assertEquals("line 1 is not 'consul-launcher proof ledger 1'", e.getMessage());
    }
}
