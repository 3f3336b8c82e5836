package consul.launcher.drill.scenario;

import static consul.launcher.testkit.ClusterSecrets.MANAGEMENT;

import consul.launcher.drill.stage.Scenario;
import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.DocPage;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.SecureChecks;
import consul.launcher.testkit.Unchecked;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;

/// A secondary datacenter with ACLs and TLS, set up by the steps of docs/datacenters.md. The stage has the secondary.
/// The primary is one server, whose instance carries the same tag.
public final class SecondaryDrill implements AutoCloseable {

    private static final DocPage PAGE = new DocPage(Path.of("docs/datacenters.md"));
    private static final String DEFAULT = "CONSUL_ACL_DEFAULT_TOKEN";
    private static final String KEY = "/v1/kv/config/app";

    private final Stage stage;
    private final LocalAgent.Spec primarySpec;
    private final LocalCluster primaryCluster;
    private final Path secretsDirectory;
    private final Map<String, String> secrets = new TreeMap<>(ClusterSecrets.tokens());

    public SecondaryDrill(Stage stage) {
        LocalCluster secondary = stage.cluster();
        this.stage = stage;
        this.primarySpec =
                LocalAgent.Spec.server("i-0dd00000000000051", stage.instances().address(51));
        this.primaryCluster = new LocalCluster(
                secondary.launcher(), secondary.consul(), secondary.share("primary"), List.of(primarySpec.address()));
        this.secretsDirectory = secondary.share("secrets");
    }

    public void play(Scenario scenario) {
        LocalAgent primary = startPrimary();
        prepareSecondary();
        String acls = aclsOf(primary);

        stage.form(3);
        write(stage.servers().getFirst());
        if (scenario == Scenario.SECONDARY_RESTORED) {
            restore(primary);
        } else {
            deployAndRecover();
        }

        Stage.require(aclsOf(primary).equals(acls), "the primary's policies and tokens are unchanged");
        Stage.require(primary.as(secret(DEFAULT)).get(KEY).isPresent(), "an application in the primary reads its key");
        stage.report().note("the primary's ACLs are unchanged, and an application there reads its key");
    }

    private LocalAgent startPrimary() {
        runConsul("tls", "ca", "create");
        runConsul("tls", "cert", "create", "-server");
        secrets.put(DEFAULT, UUID.randomUUID().toString());
        secrets.put("CONSUL_ACL_POLICY", "deny");
        secrets.put("CONSUL_ENCRYPT", runConsul("keygen").strip());
        secrets.put("CONSUL_TLS_CA", read("consul-agent-ca.pem"));

        Map<String, String> variables = new TreeMap<>(secrets);
        variables.putAll(certificateOf("dc1"));
        variables.put("CONSUL_ACL_DEFAULT_KV_READ", "config/");
        primaryCluster.useToken(secret(MANAGEMENT));
        LocalAgent primary = primaryCluster.start(primarySpec, variables);
        stage.cluster().launchInstance(primarySpec);
        stage.await().log(primary, "created the token of CONSUL_ACL_AGENT_TOKEN");
        write(primary);
        return primary;
    }

    private void prepareSecondary() {
        PAGE.commands("The steps")
                .in(secretsDirectory)
                .with("CONSUL_HTTP_ADDR", primarySpec.address() + ":8500")
                .with("CONSUL_HTTP_TOKEN", secret(MANAGEMENT))
                .before(primaryCluster.consul().binary().resolveSibling(""))
                .run()
                .exits(0);
        secrets.forEach(stage.starter()::set);
        Map<String, String> ofServers = new TreeMap<>(certificateOf("dc2"));
        ofServers.put("CONSUL_ACL_REPLICATION_TOKEN", read("replication.token").strip());
        ofServers.put("CONSUL_SNAPSHOT_URL", "file://" + stage.cluster().share("snapshots"));
        ofServers.put("CONSUL_SNAPSHOT_RESTORE", "auto");
        stage.starter().setForRole(LocalAgent.Role.SERVER, ofServers);
        stage.starter().configure("""
                "datacenter": "dc2", "primary_datacenter": "dc1", "acl": {"enable_token_replication": true}\
                """);
        stage.starter().configureServers("\"retry_join_wan\": [\"" + primarySpec.address() + "\"]");
        stage.cluster().useToken(secret(MANAGEMENT));
    }

    private void deployAndRecover() {
        LocalAgent client = stage.instances().launchClient();
        checkApplications(client);

        stage.report().figure("longest time without a write in the deployment", new RollingRestart(stage).restartAll());
        Stage.require(stage.lost() == 0, "the deployment loses no acknowledged write");

        new LossDrill(stage).majority();
        checkApplications(client);
    }

    /// The primary changes a config entry after the snapshot, which the restored secondary has to replicate again.
    private void restore(LocalAgent primary) {
        setProtocol(primary, "http");
        awaitProtocol(stage.servers().getFirst(), "http");
        var loss = new LossOfAll(stage, LossOfAll.SMALL);
        loss.play(() -> setProtocol(primary, "grpc"));
        awaitProtocol(stage.servers().getFirst(), "grpc");
        checkApplications(loss.client());
    }

    private void setProtocol(LocalAgent primary, String protocol) {
        String entry = "{\"Kind\": \"service-defaults\", \"Name\": \"db\", \"Protocol\": \"" + protocol + "\"}";
        Stage.require(primary.put("/v1/config", entry) == 200, "the primary takes a config entry");
    }

    private void awaitProtocol(LocalAgent server, String protocol) {
        stage.until(
                "the config entry to be replicated",
                () -> server.get("/v1/config/service-defaults/db").orElse("").contains(protocol));
        stage.report().note("the secondary has the config entry with " + protocol);
    }

    private void checkApplications(LocalAgent client) {
        stage.until("all servers to be ready", () -> stage.servers().stream().allMatch(LocalAgent::isReady));
        var checks = new SecureChecks(stage.cluster(), secret(MANAGEMENT));
        checks.applicationRegistersAndResolves();
        checks.requestsWithoutTokenAreRefused();
        stage.until(
                "an application to read its key", () -> client.as("").get(KEY).isPresent());
        stage.report().note("an application in the secondary registers and reads its key");
    }

    private void write(LocalAgent server) {
        stage.until("a write at " + server, () -> server.put(KEY, "value") == 200);
    }

    /// Each entry has the hash of its content, and the index of its last change.
    private static String aclsOf(LocalAgent server) {
        return server.get("/v1/acl/policies").orElseThrow()
                + server.get("/v1/acl/tokens").orElseThrow();
    }

    private Map<String, String> certificateOf(String datacenter) {
        return Map.of(
                "CONSUL_TLS_CERT", read(datacenter + "-server-consul-0.pem"),
                "CONSUL_TLS_KEY", read(datacenter + "-server-consul-0-key.pem"));
    }

    private String runConsul(Object... words) {
        return primaryCluster
                .consul()
                .command(words)
                .in(secretsDirectory)
                .run()
                .exits(0)
                .stdout();
    }

    private String read(String name) {
        return Unchecked.read(secretsDirectory.resolve(name));
    }

    private String secret(String variable) {
        return Objects.requireNonNull(secrets.get(variable));
    }

    @Override
    public void close() {
        primaryCluster.close();
    }
}
