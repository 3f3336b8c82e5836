package consul.launcher.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.contract.NeedsRoot;
import consul.launcher.mockec2.Api;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Agents with a tag whose launchers see a memory limit of 128 MiB. The limit is only a file in a mount namespace;
/// `bin/bench limits` has real ones.
@NeedsRoot
final class MemoryLimitConsulIT extends WithTaggedServers {

    private static final String LIMIT = "the memory limit is 128 MiB";

    @Test
    void formsAClusterAndLosesItsQuorumWithoutAnOperator() throws IOException {
        prepare(3, "");
        variables.keySet().removeIf(name -> name.startsWith("CONSUL_QUORUM_RECOVERY"));
        Path limited = limitedLauncher();
        List<LocalAgent> servers = new ArrayList<>();
        for (int number = 1; number <= 3; number++) {
            cluster.useLauncher(server(number), limited);
            servers.add(startServer(number));
        }
        cluster.awaitFormed();
        LocalAgent survivor = servers.getFirst();
        awaitReady(survivor);
        LocalCluster.until(
                survivor::logTail, () -> cluster.ask(survivor, "health").exitCode() == 0);
        cluster.ask(survivor, "ready").exits(0);
        // With this mark a later start refuses an empty cluster.
        Eventually.until(survivor::logTail, () -> Files.exists(survivor.data().resolve("launcher/caught-up")));

        // These commands report the running launcher's choice, though they see no limit themselves.
        cluster.useLauncher(server(1), cluster.launcher());
        assertEquals(0, cluster.ec2().calls(Api.EC2), survivor::log);
        assertSays("recovery +- +off: " + LIMIT, survivor, "doctor");
        servers.subList(1, 3).forEach(server -> lose(server, "terminate"));
        LocalCluster.until(survivor::logTail, () -> !survivor.isReady());
        assertSays(LIMIT, survivor, "recovery", "status");

        assertTrue(survivor.get("/v1/catalog/nodes?stale").isPresent());
        assertTrue(survivor.jvm("operate").isEmpty(), survivor::log);
        assertFalse(survivor.log().contains("bootstrap_expect=0"), survivor::log);
        assertEquals(
                1, survivor.log().lines().filter(line -> line.contains(LIMIT)).count(), survivor::log);
    }

    /// Consul 1.22 can't search by tag at the mock, and the stand-in claims that version. With an operator
    /// beside it, the client would be joined after its start.
    @Test
    void passesTheServersAtTheStartWhereConsulCannotSearch() throws IOException {
        prepare(1, "");
        form(1);
        cluster.ec2().denySearchOfConsul();
        Path consul = script(cluster.share("bin").resolve("consul"), """
                [ "$1" != version ] || exec echo 'Consul v1.22.0'
                exec '%s' "$@"
                """.formatted(
                        cluster.consul().binary()));
        variables.put("PATH", consul.getParent() + ":" + System.getenv("PATH"));
        variables.put("CONSUL_LOCAL_CONFIG", "");
        LocalAgent.Spec spec = LocalAgent.Spec.client(instance(9), subnet.address(9));
        cluster.useLauncher(spec, limitedLauncher());

        LocalAgent client = cluster.start(spec, variables);

        awaitReady(client);
        assertTrue(client.log().contains("flag -retry-join " + subnet.address(1)), client::log);
    }

    /// The client joins the first server's address, so only a search by tag leads it to the second.
    @Tag("slow")
    @Test
    void findsTheServersOfAClientAgainWithAnOperatorThatEndsAfterEachSearch() throws IOException {
        prepare(1, "");
        LocalAgent lost = form(1).getFirst();
        LocalAgent.Spec spec = LocalAgent.Spec.client(instance(9), subnet.address(9));
        cluster.ec2().command("launch", "id=" + spec.id() + ",address=" + spec.address());
        cluster.useLauncher(spec, limitedLauncher());
        LocalAgent client = cluster.start(spec, variables);
        awaitReady(client);

        lose(lost, "terminate");
        client.awaitLog("no server runs");
        LocalCluster.until(client::logTail, () -> client.jvm("operate").isEmpty());
        LocalAgent replacement = startServer(4);

        client.awaitStatus(replacement.spec().id(), "alive");
        awaitReady(client);
    }

    private void assertSays(String pattern, LocalAgent agent, String... command) {
        String said = cluster.ask(agent, command).stdout();
        assertTrue(said.matches("(?s).*" + pattern + ".*"), said);
    }

    /// A launcher that finds the limit under either version of cgroups.
    private Path limitedLauncher() throws IOException {
        return script(directory.resolve("consul-launcher"), """
                exec unshare --mount sh -ec '
                    mount -t tmpfs tmpfs /sys/fs/cgroup
                    mkdir /sys/fs/cgroup/memory
                    echo 134217728 | tee /sys/fs/cgroup/memory.max >/sys/fs/cgroup/memory/memory.limit_in_bytes
                    exec "$@"' - '%s' "$@"
                """.formatted(cluster.launcher()));
    }

    private static Path script(Path file, String text) throws IOException {
        Files.writeString(file, "#!/bin/sh\n" + text);
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
}
