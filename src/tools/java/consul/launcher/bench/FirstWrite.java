package consul.launcher.bench;

import consul.launcher.testkit.DocPage;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.LocalCluster.Entrypoint;
import consul.launcher.testkit.RealConsul;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// The part `join`: the time to a new cluster's first write, with and without the setting that shortens it.
record FirstWrite(Path launcher, RealConsul consul, Path directory) {

    private static final List<String> SERVERS = List.of("127.0.93.11", "127.0.93.12", "127.0.93.13");
    private static final Duration HEAD_START = Duration.ofSeconds(1);
    private static final int WRITE_MILLIS = 200;

    /// Takes the test kit's quick timing away.
    private static final Map<String, String> CONSULS_DEFAULTS = Map.of("CONSUL_LOCAL_CONFIG", "");

    private static final String MULTIPLIER = "CONSUL_RAFT_MULTIPLIER";

    /// One measurement, in seconds.
    private interface Trial {
        double run(Entrypoint entrypoint) throws IOException, InterruptedException;
    }

    /// The times of both entrypoints with one setting.
    private record Row(String setting, Trial trial, Samples script, Samples launched) {

        Row(String setting, Trial trial) {
            this(setting, trial, new Samples(), new Samples());
        }

        void addRound() throws IOException, InterruptedException {
            script.values().add(trial.run(Entrypoint.SCRIPT));
            launched.values().add(trial.run(Entrypoint.LAUNCHER));
            System.out.printf(
                    "%s: script %.1f s, launcher %.1f s%n",
                    setting, script.values().getLast(), launched.values().getLast());
        }

        String text() {
            return "| %s | %s | %s |".formatted(setting, script.text(1), launched.text(1));
        }
    }

    String measure(int rounds) throws IOException, InterruptedException {
        String multiplier = multiplierOfComposePage();
        var slowJoin = new Row("`30s`, the script's default", by -> throughEarlyClient(by, "30s"));
        var quickJoin = new Row("`2s`, the launcher's default", by -> throughEarlyClient(by, "2s"));
        var slowElection = new Row("5, the default of both", by -> atOnlyServer(by, "5"));
        var quickElection = new Row(multiplier + ", as in that example", by -> atOnlyServer(by, multiplier));
        for (int round = 0; round < rounds; round++) {
            for (Row row : List.of(slowJoin, quickJoin, slowElection, quickElection)) {
                row.addRound();
            }
        }
        double ofDefaults = quickJoin.launched().over(slowJoin.script()).median();
        double ofExample =
                quickElection.launched().median() / slowElection.launched().median();
        return """
                Seconds from the servers' start to the first write, in %d rounds with %s. In both tables the gain is
                that of a Consul setting, which the script can have too. Raft draws the wait for an election at random,
                from 5 to 10 s by default, so chance can put either column ahead.

                A client starts 1 s before its three servers, and takes the write. All have the servers' addresses in `-retry-join`.

                | `-retry-interval` | script | launcher |
                |---|---|---|
                %s
                %s

                One server, as in [the example for compose](../compose.md#in-your-own-compose-file), but without a container:

                | `raft_multiplier` | script | launcher |
                |---|---|---|
                %s
                %s

                """.formatted(
                                rounds,
                                consul.version(),
                                slowJoin.text(),
                                quickJoin.text(),
                                slowElection.text(),
                                quickElection.text())
                + Main.goal("the launcher's default interval against the script's", ofDefaults, 0.5, "")
                + Main.goal("the example's multiplier against the default", ofExample, 0.5, "");
    }

    private static String multiplierOfComposePage() {
        String example = new DocPage(Path.of("docs/compose.md")).block("In your own compose file");
        return Pattern.compile(MULTIPLIER + ": \"(\\d+)\"")
                .matcher(example)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }

    private double atOnlyServer(Entrypoint entrypoint, String multiplier) throws IOException {
        Map<String, String> variables = new HashMap<>(CONSULS_DEFAULTS);
        variables.put("CONSUL_RETRY_JOIN", "");
        List<String> arguments = new ArrayList<>(List.of("-server", "-bootstrap-expect=1"));
        if (entrypoint == Entrypoint.SCRIPT) {
            arguments.add("-hcl=performance{raft_multiplier=" + multiplier + "}");
        } else {
            variables.put(MULTIPLIER, multiplier);
        }
        Path home = Files.createTempDirectory(directory, "alone");
        var server = LocalAgent.Spec.server("i-0be00000000000020", SERVERS.getFirst());
        try (LocalCluster cluster = new LocalCluster(launcher, consul, home, List.of(server.address()))) {
            long begin = System.nanoTime();
            return secondsToWrite(cluster.start(entrypoint, server, variables, arguments), begin);
        }
    }

    private double throughEarlyClient(Entrypoint entrypoint, String interval) throws IOException, InterruptedException {
        Path home = Files.createTempDirectory(directory, "join");
        try (LocalCluster cluster = new LocalCluster(launcher, consul, home, SERVERS)) {
            LocalAgent client =
                    start(cluster, entrypoint, interval, LocalAgent.Spec.client("i-0be00000000000010", "127.0.93.10"));
            // The head start is a part of what is measured.
            Thread.sleep(HEAD_START);
            long begin = System.nanoTime();
            for (int i = 0; i < SERVERS.size(); i++) {
                start(cluster, entrypoint, interval, LocalAgent.Spec.server("i-0be0000000000002" + i, SERVERS.get(i)));
            }
            return secondsToWrite(client, begin);
        }
    }

    private static double secondsToWrite(LocalAgent agent, long begin) {
        LocalCluster.until("the first write", () -> agent.put("/v1/kv/first", "", WRITE_MILLIS) == 200);
        return (System.nanoTime() - begin) / 1e9;
    }

    private static LocalAgent start(
            LocalCluster cluster, Entrypoint entrypoint, String interval, LocalAgent.Spec spec) {
        List<String> arguments = new ArrayList<>(List.of("-retry-interval=" + interval));
        if (entrypoint == Entrypoint.SCRIPT) {
            arguments.add("-node=" + spec.id());
        }
        if (spec.role() == LocalAgent.Role.SERVER) {
            arguments.addAll(List.of("-server", "-bootstrap-expect=3"));
        }
        SERVERS.forEach(server -> arguments.add("-retry-join=" + server));
        return cluster.start(entrypoint, spec, CONSULS_DEFAULTS, arguments);
    }
}
