package consul.launcher.cli.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.agent.api.Member;
import consul.launcher.watch.formation.FormationFacts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class SelfJoinTest {

    @Test
    void takesNoSecondAddressOfTheServerForAnotherServer() throws IOException {
        try (var rpc = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            Map<String, String> tags = Map.of("role", "consul", "port", Integer.toString(rpc.getLocalPort()));
            var self = new Member("s1", "127.0.196.1", 8301, Member.Status.ALIVE, tags);
            var facts = new FormationFacts(
                    self,
                    List.of("127.0.196.1", "127.0.0.1"),
                    Optional.of(3),
                    /* hasAuthority= */ false,
                    /* isOnAws= */ false,
                    /* members= */ 1,
                    List.of(self),
                    /* hasPoolHadLeader= */ false,
                    Optional.empty(),
                    Map.of());

            assertEquals(Optional.of(new SelfJoin(List.of())), SelfJoin.find(facts));
        }
    }
}
