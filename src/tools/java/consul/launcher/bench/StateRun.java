package consul.launcher.bench;

import consul.launcher.testkit.Command;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.RealConsul;
import consul.launcher.testkit.Unchecked;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Snapshot, restore, catch-up and recovery with one size of state, each also without a launcher.
final class StateRun {

    private static final LocalAgent.Spec FIRST = LocalAgent.Spec.server("i-0aa00000000000011", "127.0.7.11");
    private static final LocalAgent.Spec BY_SCRIPT = LocalAgent.Spec.server("i-0aa00000000000012", "127.0.7.12");
    private static final LocalAgent.Spec BY_LAUNCHER = LocalAgent.Spec.server("i-0aa00000000000013", "127.0.7.13");
    private static final int VALUE_BYTES = 400_000;
    private static final Duration PATIENCE = Duration.ofMinutes(15);
    private static final Pattern APPLIED = Pattern.compile("\"applied_index\":\"(\\d+)\"");

    /// Seconds for one step, with and without a launcher.
    record Time(double launcher, double alone) {

        String text() {
            return Samples.text(launcher, 1) + " (" + Samples.text(launcher / alone, 2) + ")";
        }
    }

    record Result(Map<String, Time> times, Map<String, Double> peaks) {}

    private final int megabytes;
    private final LocalCluster cluster;
    private final Map<String, String> variables;
    private final Path file;

    StateRun(Path launcher, RealConsul consul, Path directory, int megabytes) throws IOException {
        this.megabytes = megabytes;
        this.cluster = new LocalCluster(
                launcher, consul, Files.createTempDirectory(directory, "state"), List.of(FIRST.address()));
        this.variables = cluster.variables("", List.of(FIRST.address()));
        this.file = cluster.share("by-hand").resolve("state.snap");
        variables.put("CONSUL_QUORUM_RECOVERY_CONFIRM", "10s");
        variables.put("CONSUL_SNAPSHOT_URL", "file://" + cluster.share("store"));
    }

    Result measure() {
        try (cluster) {
            LocalAgent server = cluster.start(FIRST, variablesOf(FIRST));
            await("a ready server", server::isReady);
            try (Peaks peaks = new Peaks(server)) {
                fill(server);
                Map<String, Time> times = new LinkedHashMap<>();
                times.put("snapshot", snapshot(server));
                times.put("restore", restore(server));
                times.put("catch-up", catchUp(server));
                double recovery = recoverByLauncher(server);
                Map<String, Double> used = peaks.megabytes();
                times.put("recovery", new Time(recovery, seconds(() -> recoverByHand(server))));
                return new Result(times, used);
            }
        }
    }

    private Map<String, String> variablesOf(LocalAgent.Spec spec) {
        Map<String, String> all = new TreeMap<>(variables);
        all.put("CONSUL_HTTP_ADDR", spec.address() + ":8500");
        all.put("BOOTSTRAP_EXPECT", spec.equals(FIRST) ? "1" : "2");
        return all;
    }

    private void fill(LocalAgent server) {
        Random random = new Random(1);
        byte[] bytes = new byte[VALUE_BYTES * 3 / 4];
        for (int key = 0; key < megabytes * 1_000_000 / VALUE_BYTES; key++) {
            random.nextBytes(bytes);
            String path = "/v1/kv/state/" + key;
            String value = Base64.getEncoder().encodeToString(bytes);
            await("the write of " + path, () -> server.put(path, value) == HttpURLConnection.HTTP_OK);
        }
    }

    private Time snapshot(LocalAgent server) {
        double alone = seconds(() -> runConsul(server, "snapshot", "save", file));
        return new Time(seconds(() -> runLauncher(server, "snapshot", "save")), alone);
    }

    private Time restore(LocalAgent server) {
        double alone = seconds(() -> runConsul(server, "snapshot", "restore", file));
        awaitState(server);
        return new Time(seconds(() -> runLauncher(server, "snapshot", "restore", "--yes", "latest")), alone);
    }

    private Time catchUp(LocalAgent leader) {
        awaitState(leader);
        long index = appliedIndex(leader);
        double alone = seconds(() -> {
            LocalAgent joiner = startByScript(BY_SCRIPT);
            await("its log", () -> appliedIndex(joiner) >= index);
        });
        runConsul(cluster.agent(BY_SCRIPT.id()), "leave");
        terminate(BY_SCRIPT);
        leader.awaitPeers(1);
        double launcher =
                seconds(() -> await("its readiness", cluster.start(BY_LAUNCHER, variablesOf(BY_LAUNCHER))::isReady));
        return new Time(launcher, alone);
    }

    private double recoverByLauncher(LocalAgent survivor) {
        LocalAgent second = cluster.agent(BY_LAUNCHER.id());
        await("its vote", () -> cluster.ask(second, "ready", "--voter").exitCode() == 0);
        terminate(BY_LAUNCHER);
        survivor.awaitLog("consul-launcher recovery apply ");
        return seconds(() -> {
            runLauncher(survivor, "recovery", "apply", "--yes");
            awaitState(survivor);
        });
    }

    private void recoverByHand(LocalAgent server) {
        server.stop();
        Path raft = server.data().resolve("raft");
        Command.of("cp", "-r", raft, file.resolveSibling("raft")).run(PATIENCE).exits(0);
        String id = Unchecked.read(server.data().resolve("node-id")).strip();
        String peers = "[{\"id\": \"%s\", \"address\": \"%s:8300\"}]".formatted(id, FIRST.address());
        Unchecked.io(() -> Files.writeString(raft.resolve("peers.json"), peers));
        awaitState(startByScript(FIRST));
    }

    private LocalAgent startByScript(LocalAgent.Spec spec) {
        return cluster.start(
                LocalCluster.Entrypoint.SCRIPT, spec, variablesOf(spec), List.of("-server", "-node=" + spec.id()));
    }

    private void terminate(LocalAgent.Spec spec) {
        cluster.agent(spec.id()).kill();
        cluster.ec2().command("terminate", "id=" + spec.id());
    }

    private void runConsul(LocalAgent agent, Object... arguments) {
        cluster.consul()
                .command(arguments)
                .with("CONSUL_HTTP_ADDR", agent.spec().address() + ":8500")
                .run(PATIENCE)
                .exits(0);
    }

    private void runLauncher(LocalAgent agent, Object... arguments) {
        Command.of(cluster.launcher(), arguments)
                .without("")
                .with(agent.environment())
                .run(PATIENCE)
                .exits(0);
    }

    private static void awaitState(LocalAgent server) {
        await("the state", () -> server.get("/v1/kv/state/0?consistent").isPresent());
    }

    private static long appliedIndex(LocalAgent server) {
        Matcher found = APPLIED.matcher(server.get("/v1/agent/self").orElse(""));
        return found.find() ? Long.parseLong(found.group(1)) : 0;
    }

    private static void await(String what, Callable<Boolean> condition) {
        Eventually.until(what, PATIENCE, condition);
    }

    private static double seconds(Runnable step) {
        long start = System.nanoTime();
        step.run();
        return (System.nanoTime() - start) / 1e9;
    }
}
