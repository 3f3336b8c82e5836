package consul.launcher.cli.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.api.Member;
import consul.launcher.common.variable.Problem;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class RenamedServersTest {

    private static Member server(String name, String id, Member.Status status) {
        return new Member(name, "10.0.0.1", 8301, status, Map.of("role", "consul", "id", id));
    }

    @Test
    void namesTheFormerNameOfALivingServerButNoServerThatIsGone() {
        List<Problem> problems = RenamedServers.problems(List.of(
                server("former", "1", Member.Status.LEFT),
                server("present", "1", Member.Status.ALIVE),
                server("gone", "2", Member.Status.LEFT)));

        assertEquals(1, problems.size(), problems::toString);
        assertTrue(problems.getFirst().remedy().endsWith("force-leave -prune -- former"), problems::toString);
    }
}
