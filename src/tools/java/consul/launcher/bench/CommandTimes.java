package consul.launcher.bench;

import static java.util.stream.Collectors.joining;

import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.RealConsul;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// The time of each command beside a supervised server, in turns with another revision, which has a server of its own.
final class CommandTimes {

    private static final List<String> WITH_SERVICES = List.of(
            "version",
            "help",
            "plan agent",
            "ready",
            "ready --voter",
            "health",
            "wait",
            "status",
            "status --json",
            "doctor",
            "recovery status",
            "recovery plan");

    private static final List<String> WITH_KEYS =
            List.of("snapshot save", "snapshot list", "snapshot inspect", "snapshot export", "snapshot restore --yes");

    /// A transaction takes up to 64 operations.
    private static final int KEYS_AT_ONCE = 50;

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final Path launcher;
    private final RealConsul consul;
    private final Path directory;
    private final int rounds;

    CommandTimes(Path launcher, RealConsul consul, Path directory, int rounds) {
        this.launcher = launcher;
        this.consul = consul;
        this.directory = directory;
        this.rounds = rounds;
    }

    String measureBeside(String revision, Path other) throws IOException {
        var table = new RatioTable("with " + consul.version(), List.of(revision));
        try (var own = new Server(launcher, "127.0.197.1");
                var theirs = new Server(other, "127.0.197.2")) {
            List<Server> servers = List.of(own, theirs);
            for (int services : List.of(50, 500)) {
                servers.forEach(server -> server.register(services));
                WITH_SERVICES.forEach(line -> table.add(row(line, services, "services"), inTurns(servers, line)));
            }
            for (int keys : List.of(1_000, 100_000)) {
                servers.forEach(server -> server.write(keys));
                WITH_KEYS.forEach(line -> table.add(row(line, keys, "keys"), inTurns(servers, line)));
            }
        }
        return table.toString();
    }

    private static String row(String line, int count, String things) {
        return "`" + line + "`, " + count + " " + things;
    }

    /// The first round isn't counted, since it reads the programs from the disk.
    private List<Samples> inTurns(List<Server> servers, String line) {
        servers.forEach(server -> server.millisOf(line));
        List<Samples> times = servers.stream().map(_ -> new Samples()).toList();
        for (int round = 0; round < rounds; round++) {
            for (int i = 0; i < servers.size(); i++) {
                times.get(i).values().add(servers.get(i).millisOf(line));
            }
        }
        return times;
    }

    /// A cluster of one server with a snapshot store.
    private final class Server implements AutoCloseable {

        private final LocalCluster cluster;
        private final LocalAgent agent;

        Server(Path launcher, String address) throws IOException {
            List<String> join = List.of(address);
            cluster = new LocalCluster(launcher, consul, Files.createTempDirectory(directory, "commands"), join);
            Map<String, String> variables = cluster.variables("", join);
            variables.put("BOOTSTRAP_EXPECT", "1");
            variables.put("CONSUL_HTTP_ADDR", address + ":8500");
            variables.put("CONSUL_SNAPSHOT_URL", "file://" + cluster.share("store"));
            var spec = LocalAgent.Spec.server("i-0bb00000000000001", address);
            cluster.ec2().command("launch", spec.instance() + ",tag:Role=consul");
            agent = cluster.start(spec, variables);
            agent.awaitLog("saved snapshot");
        }

        /// Returns when the catalog has that many services.
        void register(int services) {
            for (int i = 0; i < services; i++) {
                put("/v1/agent/service/register", "{\"Name\": \"web-%d\", \"Port\": 80}".formatted(i));
            }
            String last = "\"web-" + (services - 1) + "\"";
            LocalCluster.until(
                    "the catalog",
                    () -> agent.get("/v1/catalog/services").orElse("").contains(last));
        }

        void write(int keys) {
            String operation = """
                    {"KV": {"Verb": "set", "Key": "app/setting-%d", "Value": "dGhlIHZhbHVlIG9mIGEgc2V0dGluZw=="}}""";
            for (int first = 0; first < keys; first += KEYS_AT_ONCE) {
                put(
                        "/v1/txn",
                        IntStream.range(first, first + KEYS_AT_ONCE)
                                .mapToObj(operation::formatted)
                                .collect(joining(",", "[", "]")));
            }
        }

        private void put(String path, String body) {
            LocalCluster.until("a write to " + path, () -> agent.put(path, body) == HttpURLConnection.HTTP_OK);
        }

        /// 1 is the exit code of a finding, such as that there is no recovery plan.
        double millisOf(String line) {
            long begin = System.nanoTime();
            var result = cluster.command(agent, line.split(" ")).run(PATIENCE);
            double millis = (System.nanoTime() - begin) / 1e6;
            boolean mayFind = line.startsWith("status") || line.equals("recovery plan");
            if (result.exitCode() > (mayFind ? 1 : 0)) {
                throw new IllegalStateException(line + " has failed: " + result);
            }
            return millis;
        }

        @Override
        public void close() {
            cluster.close();
        }
    }
}
