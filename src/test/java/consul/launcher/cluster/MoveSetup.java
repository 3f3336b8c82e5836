package consul.launcher.cluster;

import static consul.launcher.testkit.Unchecked.io;

import com.fasterxml.jackson.databind.JsonNode;
import consul.launcher.common.json.Json;
import consul.launcher.mockec2.Ec2Mock;
import consul.launcher.mockec2.Options;
import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.Laptop;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.RealConsul;
import consul.launcher.testkit.Running;
import java.io.IOException;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Plays one row of [MoveConsulIT] on an instance without a way out. Each task has its own processes, and empty
/// directories unless it has `$DATA` or `$CONFIG`, which stand for volumes.
record MoveSetup(Path directory, Ec2Mock ec2) {

    static final String HOST_NAME = "ip-10-0-0-5";
    static final String INSTANCE = "i-0e100000000000005";
    static final String TOKEN = "5e7a11ed-0000-4000-8000-000000000005";

    private static final Path LAUNCHER = Command.LAUNCHER.resolve("consul-launcher");
    private static final Path SCRIPT = Path.of("bin/lib/image/stand-in/docker-entrypoint.sh");

    /// What a move may change, in `/v1/agent/self` of any version.
    private static final List<String> FIELDS = List.of(
            "/Config/Server",
            "/Config/Datacenter",
            "/Config/NodeName",
            "/Config/NodeID",
            "/Member/Addr",
            "/Member/Port",
            "/DebugConfig/HTTPAddrs",
            "/DebugConfig/HTTPSAddrs",
            "/DebugConfig/DNSAddrs",
            "/DebugConfig/RetryJoinLAN",
            "/DebugConfig/ACLsEnabled",
            "/Stats/serf_lan/encrypted");

    /// Prints what `doctor` says of the new task and of the one with the mistake, and then moves to each of them.
    ///
    /// @param args a directory; the text of the volume's configuration file; the old task, the new one, and the new
    ///     one with the mistake, each as words for `env`
    public static void main(String[] args) throws IOException {
        String instance = "id=" + INSTANCE + ",caller=*,address=" + Laptop.ADDRESS;
        try (Ec2Mock ec2 = Ec2Mock.start(Options.loopback(instance))) {
            var setup = new MoveSetup(Path.of(args[0]), ec2);
            setup.fillVolume(args[1]);
            setup.play(args[2], args[3], args[4]);
        }
    }

    private void fillVolume(String configuration) throws IOException {
        Path certificates = Files.createDirectories(directory.resolve("config/certs"));
        Files.createDirectory(directory.resolve("data"));
        Files.writeString(
                directory.resolve("config/agent.hcl"), configuration.replace("$CERTS", certificates.toString()));
        if (configuration.contains("$CERTS")) {
            var _ = ClusterSecrets.certificates(RealConsul.find(), certificates, 365);
        }
    }

    private void play(String old, String right, String wrong) {
        Map<String, JsonNode> before;
        try (Running script = task("sh " + SCRIPT.toAbsolutePath(), old).start()) {
            before = describe(script);
            Path members = directory.resolve("data/serf/local.snapshot");
            LocalCluster.until(script::toString, () -> Files.exists(members) && Files.size(members) > 0);
            printDoctor("right", right);
            printDoctor("wrong", wrong);
        }
        printMove("right", right, before);
        printMove("wrong", wrong, before);
    }

    private void printDoctor(String label, String definition) {
        Running.Finished doctor = task(LAUNCHER + " doctor", definition).run();
        System.out.println(label + " exits with " + doctor.exitCode());
        doctor.stdout().lines().forEach(row -> System.out.println(label + ": " + row.replaceAll(" +", " ")));
    }

    private void printMove(String label, String definition, Map<String, JsonNode> before) {
        try (Running launcher = task(LAUNCHER + " run", definition).start()) {
            Map<String, JsonNode> changed = describe(launcher);
            changed.entrySet().removeAll(before.entrySet());
            System.out.println(label + " changes " + changed.keySet());
        }
    }

    private Command task(String entrypoint, String definition) {
        Path container = io(() -> Files.createTempDirectory(directory, "container"));
        return Command.of("unshare", "--pid", "--fork", "--mount-proc", "sh", "-c", "exec env " + definition)
                .without("CONSUL_")
                .with("AGENT", entrypoint + " agent")
                .with("DATA", "CONSUL_DATA_DIR=" + directory.resolve("data"))
                .with("CONFIG", "CONSUL_CONFIG_DIR=" + directory.resolve("config"))
                .with("CONSUL_DATA_DIR", io(() -> Files.createDirectory(container.resolve("data"))))
                .with("CONSUL_CONFIG_DIR", io(() -> Files.createDirectory(container.resolve("config"))))
                .with("CONSUL_DISABLE_PERM_MGMT", "1")
                .with("CHECKPOINT_DISABLE", "1")
                .with("AWS_EC2_METADATA_SERVICE_ENDPOINT", ec2.endpoint("127.0.0.1"))
                .with("AWS_METADATA_SERVICE_TIMEOUT", "20")
                .before(RealConsul.find().binary().resolveSibling(""));
    }

    private static Map<String, JsonNode> describe(Running agent) {
        LocalCluster.until(agent::toString, () -> !agent.isAlive() || ask().isPresent());
        JsonNode self = ask().orElseThrow(() -> new AssertionError("has ended: " + agent));
        Map<String, JsonNode> fields = new TreeMap<>();
        FIELDS.forEach(field -> fields.put(field.substring(field.lastIndexOf('/') + 1), self.at(field)));
        JsonNode config = self.path("DebugConfig");
        fields.put(
                "VerifyOutgoing", (config.has("TLS") ? config.at("/TLS/InternalRPC") : config).path("VerifyOutgoing"));
        return fields;
    }

    private static Optional<JsonNode> ask() {
        return ask("127.0.0.1").or(() -> ask(Laptop.ADDRESS));
    }

    private static Optional<JsonNode> ask(String host) {
        try {
            URLConnection connection =
                    URI.create("http://" + host + ":8500/v1/agent/self").toURL().openConnection(Proxy.NO_PROXY);
            connection.setRequestProperty("X-Consul-Token", TOKEN);
            return Optional.of(Json.objectOrMissing(
                    new String(connection.getInputStream().readAllBytes(), StandardCharsets.UTF_8)));
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
