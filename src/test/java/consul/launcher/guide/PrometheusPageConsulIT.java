package consul.launcher.guide;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.DocPage;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.RealConsul;
import consul.launcher.testkit.Subnet;
import consul.launcher.testkit.Unchecked;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The flag, the token, the job and the rules of docs/prometheus.md, with a real Prometheus at a secure server.
@Tag("slow")
final class PrometheusPageConsulIT {

    private static final LocalAgent.Spec SERVER =
            LocalAgent.Spec.server("i-0ab00000000000011", Subnet.reserve().address(11));
    private static final int PROMETHEUS_PORT = 19090;
    private static final DocPage PAGE = new DocPage(Path.of("docs/prometheus.md"));

    @TempDir
    private Path directory;

    @Test
    void scrapesAServerWithATokenThatWritesNothing() throws IOException {
        try (LocalCluster cluster = LocalCluster.ofBuiltLauncher(directory, List.of(SERVER.address()))) {
            Map<String, String> secrets = ClusterSecrets.all(cluster);
            LocalAgent server =
                    cluster.start(SERVER, secrets, PAGE.block("Turning them on").strip());
            server.awaitLog("created the token of CONSUL_ACL_AGENT_TOKEN");
            Files.writeString(directory.resolve("ca.pem"), secrets.getOrDefault("CONSUL_TLS_CA", ""));

            PAGE.commands("A token")
                    .in(directory)
                    .with("CONSUL_HTTP_ADDR", SERVER.address() + ":8500")
                    .with("CONSUL_HTTP_TOKEN", secrets.getOrDefault(ClusterSecrets.MANAGEMENT, ""))
                    .before(cluster.consul().binary().resolveSibling(""))
                    .run()
                    .exits(0);

            LocalAgent asPrometheus = server.as(Files.readString(directory.resolve("metrics.token")));
            assertEquals(403, asPrometheus.put("/v1/kv/key", "value"));
            try (WebProcess prometheus = startPrometheus()) {
                for (String metric : metricsOfRules(cluster.consul())) {
                    String query = "/api/v1/query?query=" + metric + "%3E%3D0";
                    LocalCluster.until(
                            () -> metric + " by " + prometheus.get("/api/v1/targets"),
                            () -> prometheus.await(query).contains(metric));
                }
            }
        }
    }

    @Test
    void hasRulesThatFireAndClear() {
        Path promtool = Path.of(WebProcess.install("prometheus")).resolveSibling("promtool");

        Command.of(promtool, "test", "rules", "src/test/resources/prometheus/rules-test.yaml")
                .run()
                .exits(0);
    }

    @Test
    void showsTheFlagOfTheModule() {
        String flag = PAGE.block("Turning them on").strip();

        assertTrue(Unchecked.read(Path.of("terraform/prometheus.tf")).contains(flag.replace("\"", "\\\"")));
    }

    private static List<String> metricsOfRules(RealConsul consul) {
        if (consul.version().contains("1.8.")) {
            return List.of("consul_autopilot_failure_tolerance");
        }
        String rules = Unchecked.read(Path.of("docs/prometheus-rules.yaml"));
        return Pattern.compile("consul_\\w+")
                .matcher(rules)
                .results()
                .map(MatchResult::group)
                .distinct()
                .toList();
    }

    /// The server's address takes the place of the search in EC2.
    private WebProcess startPrometheus() throws IOException {
        String job = PAGE.block("Scraping");
        String target = "static_configs: [{targets: ['" + SERVER.address() + ":8501']}]\n";
        String configuration = "global: {scrape_interval: 1s}\n" + job.replaceFirst("(?s)ec2_sd_configs:.*", target);
        Path file = Files.writeString(directory.resolve("prometheus.yml"), configuration);
        return WebProcess.prometheus(file, SERVER.address(), PROMETHEUS_PORT);
    }
}
