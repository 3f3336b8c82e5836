package consul.launcher.bench;

import static consul.launcher.testkit.Unchecked.io;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import consul.launcher.bench.Containers.Container;
import consul.launcher.mockec2.Ec2Mock;
import consul.launcher.testkit.Eventually;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// The last table of the part `limits`: whether three servers keep their leader under a small memory limit, and whether
/// one of them can then recover the quorum.
final class SmallServers {

    private static final List<String> SERVERS = List.of("127.0.228.51", "127.0.228.52", "127.0.228.53");
    private static final String GROUP = "consul-server";

    private static final Duration WINDOW = Duration.ofMinutes(10);
    private static final Duration PATIENCE = Duration.ofMinutes(4);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

    /// Those of `cluster.yaml`, but with a snapshot each minute instead of each hour.
    private static final Map<String, String> OF_TEMPLATES = Map.of(
            "CONSUL_MAX_CONNS_PER_CLIENT", "10000",
            "CONSUL_RAFT_MULTIPLIER", "2",
            "CONSUL_DISK_STALL_TIMEOUT", "20s",
            "CONSUL_STOP_TIMEOUT", "100s",
            "CONSUL_LAUNCH_HOOK", "launch",
            "CONSUL_TERMINATION_HOOK", "leave",
            "CONSUL_STATUS_LOG", "bench",
            "CONSUL_SNAPSHOT_URL", "s3://bench/consul",
            "CONSUL_SNAPSHOT_INTERVAL", "1m");

    enum Setup {
        README("the README's"),
        TEMPLATES("the templates', without ACLs and TLS"),
        SECURE("the templates', with ACLs and TLS");

        private final String label;

        Setup(String label) {
            this.label = label;
        }
    }

    record Run(int megabytes, Setup setup) {}

    private static final List<Run> RUNS = List.of(
            new Run(192, Setup.README),
            new Run(192, Setup.TEMPLATES),
            new Run(192, Setup.SECURE),
            new Run(224, Setup.SECURE));

    /// What happened within the window.
    ///
    /// @param writes the time of each write; empty for one that has failed
    private record Window(long elections, long readMegabytes, List<Optional<Duration>> writes) {

        String cells() {
            long failed = writes.stream().filter(Optional::isEmpty).count();
            long slowest = writes.stream()
                    .flatMap(Optional::stream)
                    .mapToLong(Duration::toMillis)
                    .max()
                    .orElse(0);
            return "%d | %d MiB | %d of %d | %d ms".formatted(elections, readMegabytes, failed, writes.size(), slowest);
        }
    }

    private final SmallLimits programs;
    private final SmallInstances instances;
    private final HttpClient http =
            HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).build();

    SmallServers(SmallInstances instances) {
        this.programs = instances.programs();
        this.instances = instances;
    }

    String measure() {
        return measure(RUNS, WINDOW);
    }

    String measure(List<Run> runs, Duration window) {
        StringBuilder text = new StringBuilder("""
                Three servers of %s, each with such a disk and uncached programs. For %d s a follower gets four writes a second,
                and each server runs `health` every 10 s. With the templates' variables there are both lifecycle hooks, and a snapshot
                to S3 each minute. Then two servers are terminated.

                | limit | variables | elections | most that a server reads from disk | failed writes | slowest write | the third recovers |
                |---|---|---|---|---|---|---|
                """.formatted(programs.consul().version(), window.toSeconds()));
        for (Run run : runs) {
            String line = "| %d MiB | %s | %s |\n".formatted(run.megabytes(), run.setup().label, play(run, window));
            System.err.print(line);
            text.append(line);
        }
        return text.toString();
    }

    private String play(Run run, Duration window) {
        SERVERS.forEach(programs::copyPrograms);
        try (Ec2Mock ec2 = instances.startEc2();
                Containers containers = new Containers(programs.image())) {
            ec2.command("group", "name=" + GROUP + ",launch=launch,termination=leave");
            SERVERS.forEach(
                    address -> SmallLimits.launch(ec2, address, "consul,tag:aws:autoscaling:groupName=" + GROUP));
            List<Container> servers = SERVERS.stream()
                    .map(address -> instances.start(
                            containers, run.megabytes(), address, variables(ec2, address, run.setup()), "-server"))
                    .toList();
            if (!servers.stream().allMatch(server -> logs(server, "healthy: "))) {
                return "never healthy | | | |";
            }
            servers.forEach(SmallLimits::startHealthChecks);
            Window watched = watch(servers, window);
            if (run.setup() != Setup.README
                    && servers.stream().noneMatch(it -> it.log().contains("saved snapshot "))) {
                return watched.cells() + " | not tried: no snapshot was saved";
            }
            return watched.cells() + " | " + recover(ec2, servers);
        }
    }

    private Map<String, String> variables(Ec2Mock ec2, String address, Setup setup) {
        Map<String, String> variables = new TreeMap<>(instances.variables(ec2, address));
        variables.putAll(Map.of("BOOTSTRAP_EXPECT", "3", "TAG_KEY", "Role", "TAG_VALUE", "consul"));
        // An old Consul's own search can't reach the mock.
        variables.put("CONSUL_RETRY_JOIN", String.join(",", SERVERS));
        variables.put("CONSUL_QUORUM_RECOVERY", "auto");
        variables.put("CONSUL_QUORUM_RECOVERY_MAX_LOSS", "5m");
        if (setup != Setup.README) {
            variables.putAll(OF_TEMPLATES);
        }
        if (setup == Setup.SECURE) {
            variables.putAll(instances.secrets());
        }
        return variables;
    }

    /// Each write has its own thread, so that a slow one doesn't hold up the next.
    private Window watch(List<Container> servers, Duration window) {
        String follower = SERVERS.stream()
                .filter(address -> !raftOf(address).path("state").asText().equals("Leader"))
                .findFirst()
                .orElseThrow();
        long termBefore = raftOf(follower).path("term").asLong();
        List<Long> readBefore = servers.stream().map(Container::readBytes).toList();
        List<CompletableFuture<Optional<Duration>>> writes = new ArrayList<>();
        long start = System.nanoTime();
        while (System.nanoTime() - start < window.toNanos()) {
            writes.add(CompletableFuture.supplyAsync(() -> write(follower), SmallLimits.OWN_THREAD));
            SmallLimits.pause();
        }
        long mostRead = 0;
        for (int i = 0; i < servers.size(); i++) {
            mostRead = Math.max(mostRead, servers.get(i).readBytes() - readBefore.get(i));
        }
        return new Window(
                raftOf(follower).path("term").asLong() - termBefore,
                mostRead >> 20,
                writes.stream().map(CompletableFuture::join).toList());
    }

    private String recover(Ec2Mock ec2, List<Container> servers) {
        long start = System.nanoTime();
        for (int i = 1; i < servers.size(); i++) {
            servers.get(i).kill();
            ec2.command("terminate", "id=" + SmallLimits.instanceId(SERVERS.get(i)));
        }
        boolean hasRecovered = logs(servers.getFirst(), "recovered by plan");
        return hasRecovered
                ? "after " + Duration.ofNanos(System.nanoTime() - start).toSeconds() + " s"
                : "no";
    }

    /// Whether the text appears in the log in time.
    private static boolean logs(Container server, String text) {
        try {
            Eventually.until(text, PATIENCE, () -> server.log().contains(text));
            return true;
        } catch (AssertionError e) {
            System.err.println(server.log());
            return false;
        }
    }

    private JsonNode raftOf(String address) {
        String self = Eventually.value(
                () -> "an answer of " + address, PATIENCE, () -> send(request(address, "/v1/agent/self")));
        return io(() -> new ObjectMapper().readTree(self)).at("/Stats/raft");
    }

    private Optional<Duration> write(String address) {
        long start = System.nanoTime();
        return send(request(address, "/v1/kv/bench").PUT(HttpRequest.BodyPublishers.ofString("value")))
                .map(_ -> Duration.ofNanos(System.nanoTime() - start));
    }

    private HttpRequest.Builder request(String address, String path) {
        return HttpRequest.newBuilder(URI.create("http://" + address + ":8500" + path))
                .version(HttpClient.Version.HTTP_1_1)
                .header("X-Consul-Token", instances.managementToken())
                .timeout(REQUEST_TIMEOUT);
    }

    /// The answer; empty if the request fails.
    private Optional<String> send(HttpRequest.Builder request) {
        try {
            HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
            return response.statusCode() == 200 ? Optional.of(response.body()) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }
}
