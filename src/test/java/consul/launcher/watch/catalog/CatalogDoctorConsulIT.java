package consul.launcher.watch.catalog;

import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Running;
import java.time.Duration;
import org.junit.jupiter.api.Tag;

/// `doctor` beside agents in exec mode, where it has to watch a difference itself.
@Tag("nightly")
final class CatalogDoctorConsulIT extends CatalogFaults {

    CatalogDoctorConsulIT() {
        super("exec");
    }

    @Override
    void awaitFault(LocalCluster cluster, LocalAgent client, String difference, String remedy) {
        assertProblem(cluster, client, difference, remedy);
    }

    @Override
    void awaitMatch(LocalCluster cluster, LocalAgent client) {
        assertOk(cluster, client);
    }

    static void assertProblem(LocalCluster cluster, LocalAgent client, String difference, String remedy) {
        String said = doctor(cluster, client).exits(1).stdout();
        assertTrue(said.contains("catalog     problem") && said.contains(difference) && said.contains(remedy), said);
    }

    static void assertOk(LocalCluster cluster, LocalAgent client) {
        String said = doctor(cluster, client).exits(0).stdout();
        assertTrue(said.contains("catalog     ok"), said);
    }

    private static Running.Finished doctor(LocalCluster cluster, LocalAgent client) {
        return cluster.command(client, "doctor").run(Duration.ofMinutes(5));
    }
}
