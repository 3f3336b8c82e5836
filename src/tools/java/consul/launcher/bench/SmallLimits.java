package consul.launcher.bench;

import consul.launcher.bench.Containers.Container;
import consul.launcher.mockec2.Api;
import consul.launcher.mockec2.Ec2Mock;
import consul.launcher.mockec2.Options;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.RealConsul;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/// The second table of the part `limits`: how a server without a quorum and a client without servers answer under small
/// memory limits, beside the script.
///
/// @param directory gets the copies of the programs; must be on a disk
record SmallLimits(String image, RealConsul consul, Path root, Path directory) {

    private static final List<String> SERVERS = List.of("127.0.228.11", "127.0.228.12", "127.0.228.13");
    private static final String CLIENT = "127.0.228.21";
    private static final String STALE_READ = "/v1/catalog/nodes?stale";
    private static final String LOCAL_READ = "/v1/agent/services";

    private static final Duration WINDOW = Duration.ofSeconds(30);

    /// The pace of the measured reads. It is part of the load, and waits for nothing.
    private static final Duration READ_PAUSE = Duration.ofMillis(250);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration HEALTH_INTERVAL = Duration.ofSeconds(10);
    static final Executor OWN_THREAD = task -> Thread.ofVirtual().start(task);

    /// Copies the image's launcher, Consul and the script to a directory, and drops the copies from the page cache.
    /// A page counts only towards the limit of the container that reads it first, so no file may be shared.
    private static final String COPY_PROGRAMS = """
            image=$1 copy=$2 consul=$3 script=$4
            rm -rf "$copy"
            mkdir -m 755 "$copy"
            container=$(docker create "$image")
            docker cp "$container:/opt/consul-launcher/." "$copy"
            docker cp "$container:/usr/local/bin/consul-launcher" "$copy"
            docker rm --volumes "$container"
            cp "$consul" "$copy/consul"
            cp "$script" "$copy/script"
            find "$copy" -type f -exec sync {} +
            find "$copy" -type f -size +100k -exec dd if={} iflag=nocache count=0 status=none ';'
            """;

    private static final String HEALTH_CHECKS =
            "while :; do consul-launcher health; sleep " + HEALTH_INTERVAL.toSeconds() + "; done";

    private enum Way {
        SCRIPT("the script", ""),
        DEFAULT("the launcher", ""),
        EXEC("the launcher in exec mode", "exec");

        private final String label;
        private final String mode;

        Way(String label, String mode) {
            this.label = label;
            this.mode = mode;
        }
    }

    private record Run(int megabytes, Way way) {}

    private static final List<Run> RUNS = List.of(
            new Run(192, Way.SCRIPT),
            new Run(192, Way.DEFAULT),
            new Run(128, Way.SCRIPT),
            new Run(128, Way.DEFAULT),
            new Run(100, Way.SCRIPT),
            new Run(100, Way.DEFAULT),
            new Run(100, Way.EXEC));

    /// What one agent did within the window.
    private record Figures(long readMegabytes, double slowestMillis, int killed) {

        String cells() {
            String kills = killed == 0 ? "" : ", " + killed + " killed for memory";
            return readMegabytes + " MiB" + kills + " | " + Samples.text(slowestMillis, 0) + " ms";
        }
    }

    private record Row(Figures server, Figures client) {}

    String measure() {
        StringBuilder text =
                new StringBuilder("""
                Small limits, with %s. Each container runs its own copies of the programs, which aren't in the page cache at its
                start. Three servers with a tag form a cluster, and two are killed. A client with a tag finds no server. For the next
                %d s the survivor is asked for a stale read and the client for its services, four times a second. The launcher's
                containers also run `health` every %d s. From 128 MiB on, the launcher searches by tag for the client within that time.

                | limit | started by | the server reads from disk | its slowest answer | the client reads from disk | its slowest answer |
                |---|---|---|---|---|---|
                """.formatted(consul.version(), WINDOW.toSeconds(), HEALTH_INTERVAL.toSeconds()));
        Map<Run, Row> rows = new LinkedHashMap<>();
        for (Run run : RUNS) {
            Row row = play(run);
            rows.put(run, row);
            String line = "| %d MiB | %s | %s | %s |\n"
                    .formatted(
                            run.megabytes(),
                            run.way().label,
                            row.server().cells(),
                            row.client().cells());
            System.err.print(line);
            text.append(line);
        }
        return text + "\n"
                + goals(
                        "the server at 128 MiB",
                        row(rows, 128, Way.DEFAULT).server(),
                        row(rows, 128, Way.SCRIPT).server())
                + goals(
                        "the client at 100 MiB",
                        row(rows, 100, Way.DEFAULT).client(),
                        row(rows, 100, Way.SCRIPT).client())
                + slowestOfClient(rows, 100)
                + slowestOfClient(rows, 128);
    }

    private static String slowestOfClient(Map<Run, Row> rows, int megabytes) {
        double millis = row(rows, megabytes, Way.DEFAULT).client().slowestMillis();
        return Main.goal("the slowest answer of the client at " + megabytes + " MiB takes", millis, 500, " ms");
    }

    private static Row row(Map<Run, Row> rows, int megabytes, Way way) {
        return Objects.requireNonNull(rows.get(new Run(megabytes, way)));
    }

    private static String goals(String who, Figures launcher, Figures script) {
        double ratio = launcher.slowestMillis() / script.slowestMillis();
        return Main.goal(who + " reads", (double) launcher.readMegabytes(), 300, " MiB")
                + Main.goal("the slowest answer of " + who + " takes", ratio, 10, " times the script's");
    }

    private Row play(Run run) {
        SERVERS.forEach(this::copyPrograms);
        copyPrograms(CLIENT);
        try (Ec2Mock ec2 = Ec2Mock.start(Options.loopback());
                Containers containers = new Containers(image)) {
            SERVERS.forEach(address -> launch(ec2, address, "consul"));
            launch(ec2, CLIENT, "client");
            List<String> asServer = new ArrayList<>(List.of("-server", "-bootstrap-expect=3", joinTag("consul")));
            // An old Consul's own search can't reach the mock.
            SERVERS.forEach(address -> asServer.add("-retry-join=" + address));
            List<Container> servers = SERVERS.stream()
                    .map(address -> start(containers, ec2, run, address, asServer))
                    .toList();
            for (String address : SERVERS) {
                LocalCluster.until(
                        servers.getFirst()::log,
                        () -> get(address, "/v1/status/peers").split(",", -1).length == 3
                                && get(address, "/v1/catalog/nodes").contains(address));
            }
            Container client = start(containers, ec2, run, CLIENT, List.of(joinTag("missing")));
            LocalCluster.until(client::log, () -> !get(CLIENT, LOCAL_READ).isEmpty());
            LocalCluster.until(
                    servers.getFirst()::log,
                    () -> !get(SERVERS.getFirst(), STALE_READ).isEmpty());

            servers.subList(1, 3).forEach(Container::kill);
            long searchesBefore = ec2.calls(Api.EC2);
            var ofClient =
                    CompletableFuture.supplyAsync(() -> watch(client, run.way(), CLIENT, LOCAL_READ), OWN_THREAD);
            Row row = new Row(watch(servers.getFirst(), run.way(), SERVERS.getFirst(), STALE_READ), ofClient.join());
            if (run.way() == Way.DEFAULT && run.megabytes() >= 128 && ec2.calls(Api.EC2) == searchesBefore) {
                throw new IllegalStateException("the client's search by tag fell outside the window:\n" + client.log());
            }
            return row;
        }
    }

    static void launch(Ec2Mock ec2, String address, String role) {
        ec2.command("launch", "id=" + instanceId(address) + ",address=" + address + ",tag:Role=" + role);
    }

    static String instanceId(String address) {
        return "i-0bc000000000000" + address.substring(address.lastIndexOf('.') + 1);
    }

    static String joinTag(String role) {
        return "-retry-join=provider=aws region=eu-central-1 tag_key=Role tag_value=" + role;
    }

    Path copyOfPrograms(String address) {
        return directory.resolve("programs-" + address);
    }

    void copyPrograms(String address) {
        Path script = root.resolve("bin/lib/image/stand-in/docker-entrypoint.sh");
        Command.of("sh", "-ec", COPY_PROGRAMS, "sh", image, copyOfPrograms(address), consul.binary(), script)
                .run()
                .exits(0);
    }

    private Container start(Containers containers, Ec2Mock ec2, Run run, String address, List<String> flags) {
        List<String> command = new ArrayList<>(
                run.way() == Way.SCRIPT
                        ? List.of("dumb-init", "sh", "/copy/script", "agent", "-node=" + instanceId(address))
                        : List.of("consul-launcher", "run", "agent"));
        command.addAll(flags);
        Map<String, String> variables = variables(ec2, address);
        variables.put("CONSUL_LAUNCHER_MODE", run.way().mode);
        return containers.start(run.megabytes(), variables, mountOfPrograms(address), command);
    }

    /// The options of `docker run` for a container that runs its own copies.
    List<String> mountOfPrograms(String address) {
        return List.of("--entrypoint=", "--volume=" + copyOfPrograms(address) + ":/copy:ro");
    }

    /// The variables of such a container, in a map that may be changed.
    static Map<String, String> variables(Ec2Mock ec2, String address) {
        Map<String, String> variables = new TreeMap<>(Map.of(
                "AWS_EC2_METADATA_SERVICE_ENDPOINT",
                ec2.endpoint(address),
                "AWS_ENDPOINT_URL_EC2",
                ec2.endpoint(address),
                "AWS_ACCESS_KEY_ID",
                "mock",
                "AWS_SECRET_ACCESS_KEY",
                "mock",
                "AWS_METADATA_SERVICE_TIMEOUT",
                "20",
                "CHECKPOINT_DISABLE",
                "1",
                "CONSUL_BIND",
                "-bind=" + address,
                "CONSUL_CLIENT",
                "-client=" + address));
        // With one user for all processes, each can read the others' counters.
        variables.put("CONSUL_DISABLE_PERM_MGMT", "1");
        variables.put("PATH", "/copy:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin");
        return variables;
    }

    /// An answer that fails counts as the longest wait.
    private static Figures watch(Container container, Way way, String address, String path) {
        long readBefore = readBytes(container);
        long start = System.nanoTime();
        if (way != Way.SCRIPT) {
            startHealthChecks(container);
        }
        long slowest = 0;
        while (System.nanoTime() - start < WINDOW.toNanos()) {
            long asked = System.nanoTime();
            boolean isAnswered = !get(address, path).isEmpty();
            slowest = Math.max(slowest, isAnswered ? System.nanoTime() - asked : READ_TIMEOUT.toNanos());
            pause();
        }
        return new Figures((readBytes(container) - readBefore) >> 20, slowest / 1e6, container.killedForMemory());
    }

    static void startHealthChecks(Container container) {
        Containers.docker("exec", "--detach", container.id(), "sh", "-c", HEALTH_CHECKS);
    }

    static void pause() {
        try {
            Thread.sleep(READ_PAUSE);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    private static long readBytes(Container container) {
        long bytes = container.readBytes();
        if (bytes == 0) {
            throw new IllegalStateException(
                    "the container has read nothing from a disk: set TMPDIR to a directory on one");
        }
        return bytes;
    }

    /// The agent's answer; an empty string if the request fails.
    private static String get(String address, String path) {
        return get(address, path, "");
    }

    static String get(String address, String path, String token) {
        try {
            var connection = (HttpURLConnection)
                    URI.create("http://" + address + ":8500" + path).toURL().openConnection(Proxy.NO_PROXY);
            connection.setRequestProperty("X-Consul-Token", token);
            connection.setReadTimeout((int) READ_TIMEOUT.toMillis());
            try (InputStream body = connection.getInputStream()) {
                return new String(body.readAllBytes(), StandardCharsets.UTF_8);
            }
        } catch (IOException e) {
            return "";
        }
    }
}
