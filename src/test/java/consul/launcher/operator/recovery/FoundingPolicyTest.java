package consul.launcher.operator.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.consul.AgentReport;
import consul.launcher.consul.Member;
import consul.launcher.consul.RaftStats;
import consul.launcher.operator.aws.Ec2Instance;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The founder is `a`. The other instance with the tag is `b`.
final class FoundingPolicyTest {

    private static final RaftStats NEW_CLUSTER = Scene.raft(2, 10, Scene.server("a", true), Scene.server("b", true));

    @ParameterizedTest
    @CsvSource({
        "RUNNING,       FAILED, silent, true",
        "STOPPED,       NONE,   silent, true",
        "SHUTTING_DOWN, FAILED, silent, false",
        "TERMINATED,    NONE,   silent, false",
        "RUNNING,       ALIVE,  silent, false", // a client
        "RUNNING,       NONE,   blank,  false",
        "RUNNING,       ALIVE,  member, false",
        "RUNNING,       ALIVE,  old,    true",
        "RUNNING,       ALIVE,  adding, true" // the old cluster has a leader, which has just added the founder
    })
    void findsAnInstanceThatMayHoldEarlierData(
            Ec2Instance.State state, Member.Status gossip, String answer, boolean holds) {
        var other = new Ec2Instance(Scene.instance("b"), state, Optional.of(Member.host(Scene.address("b"))));
        Member member = Scene.member(Scene.instance("b"), Scene.id("b"), Scene.address("b"), gossip);
        List<AgentReport> answers = switch (answer) {
            case "blank" -> List.of(report("b", AgentReport.BLANK));
            case "member" -> List.of(report("b", NEW_CLUSTER));
            case "old" -> List.of(report("b", Scene.raft(7, 900, Scene.server("b", true), Scene.server("c", true))));
            case "adding" ->
                List.of(report("b", Scene.raft(7, 900, Scene.server("b", true), Scene.server("a", false))));
            default -> List.of();
        };

        Set<String> holders =
                FoundingPolicy.possibleHolders(report("a", NEW_CLUSTER), List.of(other), List.of(member), answers);

        assertEquals(holds ? Set.of(other.id()) : Set.of(), holders);
    }

    private static AgentReport report(String letter, RaftStats raft) {
        return Scene.report(Scene.instance(letter), Scene.id(letter), Scene.address(letter), raft, "");
    }
}
