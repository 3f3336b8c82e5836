package consul.launcher.testkit;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/// Three servers whose disks or logs can be made to hang.
public abstract class WithStallingServers {

    private final List<String> addresses = Subnet.reserve().addresses(11, 12, 13);

    /// Sends the log through a pipe, as Docker does.
    private static final String PIPED_LOG = """
            [[ $1 != run ]] || exec > >(exec cat) 2>&1
            exec "$launcher" "$@"
            """;

    protected final List<LocalAgent.Spec> instances = IntStream.range(0, 3)
            .mapToObj(number -> LocalAgent.Spec.server("i-0aa0000000000001" + number, addresses.get(number)))
            .toList();
    private final Map<LocalAgent.Spec, StallingDisk> disks = new HashMap<>();

    /// For all servers, beside the usual ones.
    protected final Map<String, String> variables = new HashMap<>();

    protected LocalCluster cluster;

    @SuppressWarnings("NullAway.Init") // set by form
    protected LocalAgent leader;

    protected List<LocalAgent> followers = List.of();

    @BeforeEach
    protected void createCluster(@TempDir Path directory) {
        cluster = LocalCluster.ofBuiltLauncher(directory, addresses);
    }

    @AfterEach
    protected void endCluster() {
        disks.values().forEach(StallingDisk::close);
        cluster.running().forEach(LocalAgent::kill);
        cluster.close();
    }

    /// If this machine can't, the test is skipped with a line on stderr, or fails where root is required, as in CI.
    protected void mountDisks() {
        try {
            instances.forEach(instance -> disks.put(instance, new StallingDisk(cluster, instance)));
        } catch (StallingDisk.Unavailable e) {
            assertFalse(Boolean.getBoolean("contract.root.required"), e.getMessage());
            System.err.println("SKIPPED, since " + e.getMessage());
            Assumptions.abort(e.toString());
        }
    }

    protected StallingDisk diskOf(LocalAgent server) {
        return Objects.requireNonNull(disks.get(server.spec()));
    }

    protected void pipeLogs() {
        instances.forEach(instance -> cluster.wrapLauncher(instance, PIPED_LOG));
    }

    /// Stops the reader of a piped log, and fills the pipe. Returns the reader's process id.
    protected static String blockLog(LocalAgent server) {
        String reader = Long.toString(server.processes("cat").getFirst().pid());

        Running.send("STOP", reader);
        Command.of("dd", "if=/dev/zero", "of=/proc/" + reader + "/fd/0", "bs=1", "oflag=nonblock")
                .run()
                .exits(1);
        return reader;
    }

    /// The variables for ACLs and TLS. The test's own requests get the management token.
    protected Map<String, String> secrets() {
        Map<String, String> secrets = ClusterSecrets.all(cluster);
        cluster.useToken(Objects.requireNonNull(secrets.get(ClusterSecrets.MANAGEMENT)));
        return secrets;
    }

    protected void form() {
        List<LocalAgent> servers = instances.stream().map(this::start).toList();
        cluster.awaitFormed();
        servers.forEach(this::awaitHealth);
        String address = servers.getFirst().leader().orElseThrow();
        leader = servers.get(addresses.indexOf(address.replace(":8300", "")));
        followers = servers.stream().filter(server -> server != leader).toList();
    }

    protected void awaitHealth(LocalAgent server) {
        LocalCluster.until(server::logTail, () -> cluster.ask(server, "health").exitCode() == 0);
    }

    /// With Consul's default timing, so that a busy machine causes no election.
    private LocalAgent start(LocalAgent.Spec instance) {
        Map<String, String> all = cluster.variables("", addresses);
        all.put("CONSUL_HTTP_ADDR", instance.at(8500));
        all.putAll(variables);
        return cluster.start(instance, all);
    }
}
