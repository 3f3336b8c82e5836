package consul.launcher.cluster;

import static consul.launcher.cluster.WithSnapshots.has;
import static consul.launcher.cluster.WithSnapshots.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.testkit.Command;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Running;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// `recovery apply` while a new server's instance runs no task, so that the recovery plan is withdrawn.
@Tag("nightly")
final class WithdrawnPlanConsulIT extends WithTaggedServers {
    private static final String ADVICE = "consul-launcher recovery apply ";

    @Test
    void appliesTheSamePlanOnceTheNewServerAnswers() {
        prepare(2, "");
        variables.put("CONSUL_QUORUM_RECOVERY", "advise");
        List<LocalAgent> servers = form(2);
        LocalAgent survivor = servers.getFirst();
        write(survivor, "old");
        lose(servers.getLast(), "terminate");
        survivor.awaitLog(ADVICE);
        String hash = survivor.log().split(ADVICE, -1)[1].substring(0, 12);
        launch(3, "servers");

        Command apply =
                Command.launcher(List.of("recovery", "apply", "--yes", hash)).with("CONSUL_DATA_DIR", survivor.data());
        try (Running applying = apply.start()) {
            LocalCluster.until(
                    applying::toString,
                    () -> !applying.isAlive() || applying.stdoutSoFar().contains("waiting up to"));
            assertEquals(Optional.empty(), survivor.leader());
            startServer(3);

            String said = applying.await().exits(0).stdout();
            assertTrue(said.contains(instance(3)), said);
        }
        LocalCluster.until(survivor::logTail, () -> has(survivor, "old"));
    }
}
