package consul.launcher.drill.ecs;

import static consul.launcher.testkit.ClusterSecrets.MANAGEMENT;

import consul.launcher.drill.load.Lookups;
import consul.launcher.drill.scenario.LossDrill;
import consul.launcher.drill.scenario.Replacement;
import consul.launcher.drill.stage.EcsService;
import consul.launcher.drill.stage.Scenario;
import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.DocPage;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.SecureChecks;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;

/// Three servers and clients with ACLs and TLS from variables. The deployments are those of docs/acl.md.
public final class SecureDrill {

    private static final Duration LONGEST_WAIT_FOR_TOKENS = Duration.ofSeconds(10);

    /// The leader compares its policies every five minutes.
    private static final Duration LONGEST_WIDE_POLICY = Duration.ofMinutes(7);

    /// In these, Consul repairs each difference between the catalog and an agent by itself.
    private static final Set<Scenario> WITH_SOUND_CATALOG =
            Set.of(Scenario.ECS_DEPLOYMENT, Scenario.ECS_STANDBY, Scenario.ECS_OUTAGE, Scenario.ECS_RESTORED);

    private static final DocPage PAGE = new DocPage(Path.of("docs/rotation.md"));
    private static final String AGENT = "CONSUL_ACL_AGENT_TOKEN";
    private static final String DEFAULT = "CONSUL_ACL_DEFAULT_TOKEN";
    private static final String ACCESS = "CONSUL_SERVER_ACCESS";
    private static final String AUTHORITY = "CONSUL_TLS_CA";

    private final Stage stage;
    private final LocalCluster cluster;
    private final Map<String, String> secrets = new TreeMap<>();

    public SecureDrill(Stage stage) {
        this.stage = stage;
        this.cluster = stage.cluster();
    }

    public void play(Scenario scenario) {
        if (scenario != Scenario.SECURE_RUNNING) {
            secure();
        }
        switch (scenario) {
            case SECURE -> newCluster();
            case SECURE_WIDE_POLICY -> restoreWidePolicy();
            case SECURE_REFRESH,
                    SECURE_MAJORITY,
                    SECURE_STRICT,
                    SECURE_TO_STRICT,
                    SECURE_FROM_STRICT,
                    SECURE_NEW_TOKEN,
                    SECURE_RESTORED -> playWithoutEcs(scenario);
            case ECS_CLIENTS -> deployClients(drill -> drill.playWithoutStandby(secret(MANAGEMENT)));
            case ECS_STANDBY -> deployClients(drill -> drill.playWithStandby(secret(MANAGEMENT)));
            case ECS_STANDBY_BAD -> deployClients(ClientDeployment::playBadRevision);
            case ECS_SCALE_IN -> endClient(ClientEnd::scaleIn);
            case ECS_CLIENT_CRASH -> endClient(ClientEnd::crashHangAndReboot);
            case RESTORED_LOCKS -> RestoredLocks.form(stage).playSecure(secret(MANAGEMENT));
            default -> playUnderEcs(scenario);
        }
        if (WITH_SOUND_CATALOG.contains(scenario)) {
            stage.report().figure("warnings that the catalog doesn't match", catalogWarnings(), 0);
        }
    }

    /// The tasks of one instance share a log.
    private long catalogWarnings() {
        return cluster.agents().stream()
                .flatMap(agent -> agent.log().lines())
                .filter(line -> line.contains(LocalAgent.CATALOG_WARNING))
                .distinct()
                .count();
    }

    private void secure() {
        use(ClusterSecrets.all(cluster));
        cluster.useToken(secret(MANAGEMENT));
        stage.starter().set("CONSUL_SNAPSHOT_URL", "file://" + cluster.share("snapshots"));
        stage.starter().set("CONSUL_SNAPSHOT_RESTORE", "auto");
    }

    private void playWithoutEcs(Scenario scenario) {
        if (Set.of(Scenario.SECURE_REFRESH, Scenario.SECURE_STRICT, Scenario.SECURE_FROM_STRICT)
                .contains(scenario)) {
            stage.starter().set(ACCESS, "strict");
        }
        stage.form(3);
        stage.instances().launchClient();
        checks().applicationRegistersAndResolves();
        switch (scenario) {
            case SECURE_REFRESH -> new Replacement(stage).replace(stage.servers(), 1, Replacement.Order.TERMINATE);
            case SECURE_MAJORITY, SECURE_STRICT -> new LossDrill(stage).majority();
            case SECURE_TO_STRICT -> loseMajorityAfterChange("strict");
            case SECURE_FROM_STRICT -> loseMajorityAfterChange("shared");
            case SECURE_NEW_TOKEN -> loseMajorityDuringRotation();
            default -> restore();
        }
        checkApplications();
    }

    /// Only the replacements get the new mode.
    private void loseMajorityAfterChange(String access) {
        stage.starter().set(ACCESS, access);
        new LossDrill(stage).majority();
    }

    /// The survivor can't ask replacements with another token, and a person does the step that it names.
    private void loseMajorityDuringRotation() {
        stage.starter().set(AGENT, UUID.randomUUID().toString());
        LocalAgent survivor = stage.servers().getFirst();
        new LossDrill(stage).loseOthers(survivor);
        stage.await().log(survivor, "restart this server with the new one");
        survivor.stop();
        stage.await().voters(stage.instances().restart(survivor), 3);
        requireNoLoss();
    }

    private void deployClients(Consumer<ClientDeployment> scenario) {
        try (var drill = new ClientDeployment(stage)) {
            scenario.accept(drill);
        }
    }

    private void endClient(Consumer<ClientEnd> scenario) {
        try (var clients = new EcsService(stage, LocalAgent.Role.CLIENT)) {
            scenario.accept(ClientEnd.form(stage, clients));
        }
    }

    private void playUnderEcs(Scenario scenario) {
        try (EcsCluster ecs = new EcsCluster(stage)) {
            switch (scenario) {
                case ECS_OUTAGE -> ecs.formForLossWithoutConsulsSearch();
                case ECS_RESTORED -> ecs.formForLoss();
                default -> ecs.form();
            }
            switch (scenario) {
                case SECURE_RUNNING -> secureRunningCluster(ecs);
                case SECURE_ROTATION -> rotate(ecs);
                default -> new EcsDrill(stage, ecs).play(scenario);
            }
        }
    }

    private void newCluster() {
        stage.endWrites();
        stage.instances().launchClient();
        LocalAgent server = launchServers();
        stage.await().leader(server);
        Instant leader = Instant.now();
        awaitTokens(server);
        stage.report()
                .figure(
                        "usable tokens after the first leader",
                        Duration.between(leader, Instant.now()),
                        LONGEST_WAIT_FOR_TOKENS);
        checks().runAll(stage.instances().address(42));
    }

    /// The restore would make the snapshot's tokens work again, so it waits for a person.
    private void restore() {
        stage.endWrites();
        cluster.ask(stage.servers().getFirst(), "snapshot", "save").exits(0);
        stage.servers().forEach(server -> stage.faults().lose(server, "terminate"));
        use(ClusterSecrets.tokens());
        cluster.useToken(secret(MANAGEMENT));
        LocalAgent server = launchServers();
        stage.restoreByHand();
        stage.await().anyLog("launcher: restored ");
        Instant restored = Instant.now();
        awaitTokens(server);
        stage.report().figure("new tokens after the restore", restored, Instant.now());
        requireNoLoss();
    }

    private void restoreWidePolicy() {
        stage.form(3);
        stage.endWrites();
        LocalAgent server = stage.servers().getFirst();
        awaitTokens(server);
        String narrow = agentPolicy(server);
        String snapshot = cluster.share("by-hand").resolve("wide.snap").toString();
        writePolicy(server, narrow.replace("operator = \\\"read", "operator = \\\"write"));
        // With TLS, Consul may cut off a snapshot that a follower forwards.
        manage(stage.instances().leader(), "snapshot", "save", snapshot);
        writePolicy(server, narrow);

        manage(server, "snapshot", "restore", snapshot);
        Instant restored = Instant.now();
        Stage.require(isWide(server), "the restore has brought the wide policy back");
        Eventually.until("the narrow policy", LONGEST_WIDE_POLICY, () -> !isWide(server));
        stage.report().figure("narrow again after the restore", restored, Instant.now());
    }

    private static String agentPolicy(LocalAgent server) {
        return LocalCluster.value(() -> "the agents' policy", () -> server.get("/v1/acl/policy/name/consul-agent"));
    }

    private static boolean isWide(LocalAgent server) {
        return agentPolicy(server).contains("operator = \\\"write");
    }

    /// @param policy as Consul has shown it, beginning with its id
    private static void writePolicy(LocalAgent server, String policy) {
        String id = policy.replaceFirst("(?s)\\{\"ID\":\"([^\"]+).*", "$1");
        Stage.require(server.put("/v1/acl/policy/" + id, policy) == 200, "the policy is written");
    }

    private void manage(LocalAgent server, Object... words) {
        cluster.consul()
                .command(words)
                .with("CONSUL_HTTP_ADDR", server.spec().address() + ":8500")
                .with("CONSUL_HTTP_TOKEN", secret(MANAGEMENT))
                .run()
                .exits(0);
    }

    private void secureRunningCluster(EcsCluster ecs) {
        Instant began = Instant.now();
        use(ClusterSecrets.all(cluster));

        stage.starter().set("CONSUL_ACL_POLICY", "allow");
        stage.starter().set("CONSUL_TLS_VERIFY", "none");
        stage.starter().configure("\"encrypt_verify_incoming\": false, \"encrypt_verify_outgoing\": false");
        deployServers(ecs);
        stage.starter().set(AUTHORITY, "");
        deployClients(ecs);

        cluster.useToken(secret(MANAGEMENT));
        stage.starter().set(AUTHORITY, secret(AUTHORITY));
        stage.starter().set("CONSUL_TLS_VERIFY", "outgoing");
        stage.starter().configure("\"encrypt_verify_incoming\": false");
        deployServers(ecs);
        deployClients(ecs);

        stage.starter().set("CONSUL_ACL_POLICY", "deny");
        stage.starter().set("CONSUL_TLS_VERIFY", "all");
        stage.starter().configure("\"encrypt_verify_incoming\": true");
        deployServers(ecs);
        deployClients(ecs);

        checkApplications();
        ecs.failService(ecs.applications().getFirst());
        ecs.report("lookups", began);
        requireNoLoss();
    }

    /// The new tokens come with the first of the authority's three deployments.
    private void rotate(EcsCluster ecs) {
        List<String> oldTokens = List.of(token(AGENT), token(DEFAULT), token(MANAGEMENT));
        Map<String, String> next = ClusterSecrets.certificates(cluster);
        String bothAuthorities = secret(AUTHORITY) + next.get(AUTHORITY);

        use(ClusterSecrets.tokens());
        stage.starter().set(AUTHORITY, bothAuthorities);
        deployServers(ecs);
        deployClients(ecs);
        cluster.useToken(secret(MANAGEMENT));
        for (String old : oldTokens) {
            runCommands("A token", old);
        }
        ecs.applications().getFirst().fail();

        use(next);
        stage.starter().set(AUTHORITY, bothAuthorities);
        deployServers(ecs);

        String gossipKey = runCommands("The gossip key", secret("CONSUL_ENCRYPT"))
                .lines()
                .toList()
                .getLast();
        stage.starter().set("CONSUL_ENCRYPT", gossipKey);
        use(next);
        deployServers(ecs);
        deployClients(ecs);

        LocalAgent server = stage.servers().getFirst();
        Stage.require(oldTokens.stream().noneMatch(old -> knows(server, old)), "the old tokens are gone");
        String keyring = server.get("/v1/operator/keyring").orElseThrow();
        Stage.require(!keyring.contains(secret("CONSUL_ENCRYPT")), "the old gossip key is gone");
        checkApplications();
        requireRightServices(ecs);
        requireNoLoss();
    }

    /// The applications have registered once, with the first default token.
    private void requireRightServices(EcsCluster ecs) {
        Instant deployed = Instant.now();
        try {
            ecs.lookups().awaitRight();
            Instant settled = Instant.now();
            ecs.failService(ecs.applications().getLast());
            Lookups.Tally lookups = ecs.lookups().since(settled);
            stage.report().figure("missing", lookups.count(Lookups.Outcome.MISSING), 0);
            stage.report().figure("wrongly passing", lookups.count(Lookups.Outcome.WRONGLY_PASSING), 0);
        } finally {
            ecs.report("lookups after the last deployment", deployed);
        }
    }

    private String runCommands(String heading, String old) {
        return PAGE.commands(heading)
                .with("OLD", old)
                .with("CONSUL_HTTP_ADDR", stage.servers().getFirst().spec().address() + ":8500")
                .with("CONSUL_HTTP_TOKEN", secret(MANAGEMENT))
                .before(cluster.consul().binary().resolveSibling(""))
                .run()
                .exits(0)
                .stdout();
    }

    private void deployServers(EcsCluster ecs) {
        ecs.servers().deploy();
        awaitTokens(stage.servers().getFirst());
        checks().applicationRegistersAndResolves();
    }

    private void deployClients(EcsCluster ecs) {
        ecs.clients().deploy();
        checks().applicationRegistersAndResolves();
    }

    private LocalAgent launchServers() {
        stage.instances().launch();
        stage.instances().launch();
        return stage.instances().launch();
    }

    private void awaitTokens(LocalAgent server) {
        stage.until("the tokens", () -> knows(server, token(AGENT)) && knows(server, token(DEFAULT)));
        stage.report().note("the cluster knows the agent's and the default token");
    }

    private static boolean knows(LocalAgent server, String token) {
        return server.as(token).get("/v1/acl/token/self").isPresent();
    }

    private void checkApplications() {
        stage.until("all servers to be ready", () -> stage.servers().stream().allMatch(LocalAgent::isReady));
        checks().applicationRegistersAndResolves();
        checks().requestsWithoutTokenAreRefused();
        stage.report().note("an application registers at the client, and a write without a token is refused");
    }

    private void requireNoLoss() {
        Stage.require(stage.lost() == 0, "no acknowledged write is lost");
    }

    private void use(Map<String, String> variables) {
        secrets.putAll(variables);
        variables.forEach(stage.starter()::set);
    }

    private String secret(String variable) {
        return Objects.requireNonNull(secrets.get(variable));
    }

    /// A token as Consul knows it, with hyphens.
    private String token(String variable) {
        return secret(variable).replaceFirst("^(\\w{8})(\\w{4})(\\w{4})(\\w{4})", "$1-$2-$3-$4-");
    }

    private SecureChecks checks() {
        return new SecureChecks(cluster, secret(MANAGEMENT));
    }
}
