package consul.launcher.bench;

import consul.launcher.mockec2.Api;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.RealConsul;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// The part `fleet`: how many requests AWS gets from the launchers of clients that start together and find no server.
record Fleet(Path launcher, RealConsul consul, Path directory) {

    private static final int CLIENTS = 10;
    private static final int MINUTES = 4;

    String measure() throws IOException, InterruptedException {
        StringBuilder text = new StringBuilder("""
                Requests of each launcher, where %d clients start together and no instance has the servers' tag. Consul's own
                search adds 2 EC2 requests a minute, as it does with the script.

                | minute | EC2 API |
                |---|---|
                """.formatted(CLIENTS));
        Path home = Files.createTempDirectory(directory, "fleet");
        try (LocalCluster cluster = new LocalCluster(launcher, consul, home, List.of())) {
            Map<String, String> variables = cluster.variables("", List.of());
            variables.putAll(Map.of("CONSUL_LOCAL_CONFIG", "", "TAG_VALUE", "missing"));
            for (int number = 10; number < 10 + CLIENTS; number++) {
                cluster.start(LocalAgent.Spec.client("i-0f1000000000000" + number, "127.0.94." + number), variables);
            }
            long before = 0;
            for (int minute = 1; minute <= MINUTES; minute++) {
                // The time in which requests are counted.
                Thread.sleep(Duration.ofMinutes(1));
                long calls = cluster.ec2().calls(Api.EC2);
                text.append("| %d | %s |\n".formatted(minute, Samples.text((calls - before) / (double) CLIENTS, 1)));
                before = calls;
            }
        }
        return text.toString();
    }
}
