package consul.launcher.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import consul.launcher.mockec2.Ec2Mock;
import consul.launcher.mockec2.Options;
import consul.launcher.testkit.AwsIsolation;
import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.Laptop;
import consul.launcher.testkit.RealConsul;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The part `start`: how much later Consul starts because EC2 is asked first, with a stand-in for Consul that tells
/// when it starts.
final class Starts {

    private static final String ADDRESS = "127.0.0.1";

    private static final Path OFFICIAL =
            Path.of("bin/lib/image/stand-in/docker-entrypoint.sh").toAbsolutePath();

    /// Of each program, not counted: nothing measures a cold disk, or a mock that runs its code for the first time.
    private static final int WARM_UPS = 3;

    /// The official script as it is patched for IMDSv2, with its three calls.
    private static final String SCRIPT = """
            set -e
            at=$AWS_EC2_METADATA_SERVICE_ENDPOINT/latest
            get() { curl -sf -H "X-aws-ec2-metadata-token: $token" "$at/meta-data/$1"; }
            token=$(curl -sf -X PUT -H 'X-aws-ec2-metadata-token-ttl-seconds: 60' "$at/api/token")
            id=$(get instance-id)
            ip=$(get local-ipv4)
            set -- agent -node="$id" -advertise="$ip" -server -bootstrap-expect=3
            """;

    private static final String STAND_IN = """
            #!/bin/sh
            [ "$1" = agent ] || exec "${BENCH_CONSUL:-true}" "$@"
            echo started >"$BENCH_STARTED"
            """;

    /// A way of starting Consul.
    private record Way(String name, List<String> command, Map<String, String> variables) {

        /// The same way with another launcher.
        Way by(Path launcher) {
            List<String> words = new ArrayList<>(command);
            words.set(0, launcher.toString());
            return new Way(name, words, variables);
        }
    }

    private final Path directory;
    private final Path started;
    private final Ec2Mock ec2 = Ec2Mock.start(Options.loopback("id=i-0123456789abcdef0,address=" + ADDRESS));
    private final List<Way> ways;
    private final List<Way> waysOnLaptop;

    Starts(Path launcher, RealConsul real, Path parent) throws IOException {
        this.directory = Files.createTempDirectory(parent, "starts");
        // A pipe: the stand-in writes to it.
        started = directory.resolve("started");
        Command.of("mkfifo", started).run().exits(0);
        Path consul = Files.createDirectories(directory.resolve("bin")).resolve("consul");
        Files.writeString(consul, STAND_IN);
        Files.setPosixFilePermissions(consul, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path script = Files.writeString(directory.resolve("script"), SCRIPT + ". " + OFFICIAL + "\n");
        ec2.command("task", "id=bench,network=host");
        List<String> run = List.of(launcher.toString(), "run", "agent");
        ways = List.of(
                new Way("script, IMDSv2", List.of("dumb-init", "/bin/sh", script.toString()), Map.of()),
                new Way("launcher, supervising (the default)", run, Map.of()),
                new Way("launcher, `CONSUL_LAUNCHER_MODE=exec`", run, Map.of("CONSUL_LAUNCHER_MODE", "exec")),
                new Way(
                        "launcher in an ECS task, whose metadata it asks too",
                        run,
                        Map.of("ECS_CONTAINER_METADATA_URI_V4", ec2.endpoint(ADDRESS) + "/ecs/bench")),
                new Way(
                        "a client of the templates (ACLs, TLS, gossip key; joins by address), with a real `consul version`",
                        run,
                        clientOfTemplates(real)));
        waysOnLaptop = List.of(
                onLaptop("script, unpatched", List.of("dumb-init", "/bin/sh", OFFICIAL.toString(), "agent"), ""),
                onLaptop("launcher, `CONSUL_METADATA=none`", run, "none"),
                onLaptop("launcher, which tries that address", run, ""));
    }

    private Map<String, String> clientOfTemplates(RealConsul real) throws IOException {
        Path home = Files.createTempDirectory(directory, "client");
        real.command("tls", "ca", "create").in(home).run().exits(0);
        Map<String, String> variables = new TreeMap<>(ClusterSecrets.tokens());
        variables.remove(ClusterSecrets.MANAGEMENT);
        variables.putAll(Map.of("CONSUL_SERVER", "", "BOOTSTRAP_EXPECT", ""));
        variables.putAll(Map.of("CONSUL_DATA_DIR", home.toString(), "CONSUL_CONFIG_DIR", home.toString()));
        variables.put("BENCH_CONSUL", real.binary().toString());
        variables.put("ECS_CONTAINER_METADATA_URI_V4", ec2.endpoint(ADDRESS) + "/ecs/bench");
        variables.put("AWS_REGION", "eu-central-1");
        variables.put("CONSUL_ACL_POLICY", "deny");
        variables.put(
                "CONSUL_ENCRYPT", real.command("keygen").run().exits(0).stdout().strip());
        variables.put("CONSUL_TLS_CA", Files.readString(home.resolve("consul-agent-ca.pem")));
        JsonNode task = new ObjectMapper()
                .readTree(Path.of("docs/examples/client-task.json").toFile());
        for (JsonNode variable : task.requiredAt("/containerDefinitions/0/environment")) {
            variables.put(
                    variable.required("name").asText(),
                    variable.required("value").asText());
        }
        // Behind the proxy of AwsIsolation the launcher would search by the tag itself.
        variables.putAll(Map.of("TAG_KEY", "", "TAG_VALUE", "", "CONSUL_RETRY_JOIN", "127.0.0.2"));
        return variables;
    }

    String measure(int rounds) {
        List<List<Samples>> columns = new ArrayList<>();
        for (int delay : List.of(0, 5, 50)) {
            ec2.command("fault", "delay=" + delay + ",times=-1");
            columns.add(rounds(ways, rounds));
            ec2.command("clear", "");
        }
        ec2.close();
        StringBuilder text = new StringBuilder("""
                Milliseconds until Consul runs (a stand-in that says so), where the metadata service answers at once, or after
                some milliseconds. The peer is the official script (here: our own few lines that keep [its contract](contract.md))
                behind dumb-init, with the three `curl` calls that IMDSv2 needs; all take turns, round by round.

                | | at once | after 5 ms | after 50 ms |
                |---|---|---|---|
                """);
        for (int way = 0; way < ways.size(); way++) {
            text.append("| ").append(ways.get(way).name()).append(" |");
            for (List<Samples> column : columns) {
                text.append(' ').append(column.get(way).text(1)).append(" |");
            }
            text.append('\n');
        }
        Samples script = columns.getFirst().get(0);
        Samples launcher = columns.getFirst().get(1);
        Samples ratio = launcher.over(script);
        return text.append("\nRatio of the launcher to the script: ")
                        .append(ratio.text(2))
                        .append(".\n\n")
                + Main.goal("ratio", ratio.median(), 5, "")
                + measureOnLaptop(rounds);
    }

    /// Each way of starting this launcher, in turns with the same way of the others.
    ///
    /// @param others the launchers by their revisions
    String measureBeside(Map<String, Path> others, int rounds) {
        var table = new RatioTable("until Consul runs", List.copyOf(others.keySet()));
        for (Way way : ways.subList(1, ways.size())) {
            List<Way> turns = new ArrayList<>(List.of(way));
            others.values().forEach(other -> turns.add(way.by(other)));
            table.add(way.name(), rounds(turns, rounds));
        }
        ec2.close();
        return table.toString();
    }

    private String measureOnLaptop(int rounds) {
        List<Samples> times = rounds(waysOnLaptop, rounds);
        StringBuilder text = new StringBuilder("""

                The same outside AWS, in a network namespace without a way out, where the metadata service's address is silent.
                Each time includes the set-up of that namespace.

                | | milliseconds |
                |---|---|
                """);
        for (int way = 0; way < waysOnLaptop.size(); way++) {
            text.append("| %s | %s |\n"
                    .formatted(waysOnLaptop.get(way).name(), times.get(way).text(1)));
        }
        double delay = times.get(2).median() - times.get(1).median();
        return text + "\n" + Main.goal("the silent address costs", delay, 500, " ms");
    }

    private static Way onLaptop(String name, List<String> command, String metadata) {
        List<String> words = new ArrayList<>(Laptop.ENTER);
        words.addAll(command);
        return new Way(name, words, Map.of("TAG_KEY", "", "TAG_VALUE", "", "CONSUL_METADATA", metadata));
    }

    /// Starts each way in turn.
    private List<Samples> rounds(List<Way> ways, int rounds) {
        List<Samples> times = ways.stream().map(_ -> new Samples()).toList();
        for (int round = -WARM_UPS; round < rounds; round++) {
            for (int way = 0; way < ways.size(); way++) {
                double millis = once(ways.get(way));
                if (round >= 0) {
                    times.get(way).values().add(millis);
                }
            }
        }
        return times;
    }

    private double once(Way way) {
        ProcessBuilder builder = new ProcessBuilder(way.command());
        builder.environment().clear();
        builder.environment().putAll(environment());
        builder.environment().putAll(way.variables());
        builder.environment().putAll(AwsIsolation.environment(builder.environment()));
        Path log = directory.resolve("log");
        builder.redirectOutput(ProcessBuilder.Redirect.DISCARD).redirectError(log.toFile());
        // For reading and writing it opens at once.
        try (RandomAccessFile pipe = new RandomAccessFile(started.toFile(), "rw")) {
            Process process = builder.start();
            // The JDK is back once the program has taken the place of the JDK's helper.
            long begin = System.nanoTime();
            var ended = process.onExit().thenRun(() -> endWait(pipe));
            boolean well = pipe.read() == 's';
            long end = System.nanoTime();
            // Wait for the byte of endWait. Written late, it would make the next start look failed.
            ended.join();
            if (!well) {
                throw new IllegalStateException(way + " didn't start Consul:\n" + Files.readString(log));
            }
            return (end - begin) / 1e6;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Behind what the stand-in wrote, if it was started.
    private static void endWait(RandomAccessFile pipe) {
        try {
            pipe.write('x');
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Of a server's instance; nothing of this process's own settings gets in.
    private Map<String, String> environment() {
        return new TreeMap<>(Map.ofEntries(
                Map.entry("PATH", directory.resolve("bin") + ":" + System.getenv("PATH")),
                Map.entry("HOME", directory.toString()),
                Map.entry("LANG", "C.UTF-8"),
                Map.entry("BENCH_STARTED", started.toString()),
                Map.entry("AWS_EC2_METADATA_SERVICE_ENDPOINT", ec2.endpoint(ADDRESS)),
                Map.entry("CONSUL_DATA_DIR", directory.toString()),
                Map.entry("CONSUL_CONFIG_DIR", directory.toString()),
                Map.entry("CONSUL_DISABLE_PERM_MGMT", "1"),
                Map.entry("CONSUL_SERVER", "true"),
                Map.entry("BOOTSTRAP_EXPECT", "3"),
                Map.entry("TAG_KEY", "role"),
                Map.entry("TAG_VALUE", "consul")));
    }
}
