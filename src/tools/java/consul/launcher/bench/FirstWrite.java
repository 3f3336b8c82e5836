package consul.launcher.bench;

import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.LocalCluster.Entrypoint;
import consul.launcher.testkit.RealConsul;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The part `join`: how long a client that starts before its three servers waits for its first write.
record FirstWrite(Path launcher, RealConsul consul, Path directory) {

    private static final List<String> SERVERS = List.of("127.0.93.11", "127.0.93.12", "127.0.93.13");
    private static final Duration HEAD_START = Duration.ofSeconds(1);
    private static final int WRITE_MILLIS = 200;

    /// Takes the test kit's quick timing away.
    private static final Map<String, String> CONSULS_DEFAULTS = Map.of("CONSUL_LOCAL_CONFIG", "");

    String measure(int rounds) throws IOException, InterruptedException {
        Samples script = new Samples();
        Samples launched = new Samples();
        for (int round = 0; round < rounds; round++) {
            script.values().add(seconds(Entrypoint.SCRIPT));
            launched.values().add(seconds(Entrypoint.LAUNCHER));
        }
        Samples ratio = launched.over(script);
        return """
                A client starts 1 s before its three servers. All have the servers' addresses in `-retry-join`, and the default
                timing of %s. Seconds from the servers' start to the first write through the client, in %d rounds:

                | script | launcher | ratio |
                |---|---|---|
                | %s | %s | %s |

                """.formatted(consul.version(), rounds, script.text(1), launched.text(1), ratio.text(2))
                + Main.goal("ratio", ratio.median(), 0.5, "");
    }

    private double seconds(Entrypoint entrypoint) throws IOException, InterruptedException {
        Path home = Files.createTempDirectory(directory, "join");
        try (LocalCluster cluster = new LocalCluster(launcher, consul, home, SERVERS)) {
            LocalAgent client =
                    start(cluster, entrypoint, LocalAgent.Spec.client("i-0be00000000000010", "127.0.93.10"));
            // The head start is a part of what is measured.
            Thread.sleep(HEAD_START);
            long begin = System.nanoTime();
            for (int i = 0; i < SERVERS.size(); i++) {
                start(cluster, entrypoint, LocalAgent.Spec.server("i-0be0000000000002" + i, SERVERS.get(i)));
            }
            LocalCluster.until("the first write", () -> client.put("/v1/kv/first", "", WRITE_MILLIS) == 200);
            return (System.nanoTime() - begin) / 1e9;
        }
    }

    private static LocalAgent start(LocalCluster cluster, Entrypoint entrypoint, LocalAgent.Spec spec) {
        List<String> arguments = new ArrayList<>();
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
