package consul.launcher.drill.scenario;

import static consul.launcher.testkit.Unchecked.io;
import static consul.launcher.testkit.Unchecked.list;

import consul.launcher.drill.stage.Scenario;
import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.S3Server;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/// The loss of all servers of a cluster that has snapshots, in an S3 bucket or in a directory.
public final class SnapshotDrill implements AutoCloseable {

    private static final String BUCKET = "drill";

    /// Half a minute of it goes into the proof that the lost servers are dead.
    private static final Duration RESTORE = Duration.ofSeconds(60);

    private static final Set<Scenario> IN_DIRECTORY =
            Set.of(Scenario.RESTORED_DIRECTORY, Scenario.RESTORED_TLS_DIRECTORY, Scenario.RESTORE_ADVISED);

    private final Stage stage;
    private final Path home;

    /// What has the snapshots as files.
    private final Path store;

    private Optional<S3Server> s3 = Optional.empty();

    public SnapshotDrill(Stage stage) {
        this.stage = stage;
        this.home = stage.cluster().share("s3");
        this.store = home.resolve("buckets").resolve(BUCKET).resolve("consul");
    }

    private void startStore() {
        s3 = Optional.of(
                S3Server.start(home, stage.listenAddress(stage.instances().address(9)), BUCKET));
    }

    @Override
    public void close() {
        s3.ifPresent(S3Server::close);
    }

    public void play(Scenario scenario) {
        configureStore(scenario);
        configureAccess(scenario);
        switch (scenario) {
            case RESTORE_TIME_5KB -> form(scenario, LossOfAll.SMALL).measure();
            case RESTORE_TIME_10MB -> form(scenario, LossOfAll.MEDIUM).measure();
            case RESTORE_TIME_100MB -> form(scenario, LossOfAll.LARGE).measure();
            case RESTORED_100MB -> form(scenario, LossOfAll.LARGE).play(() -> {});
            case RESTORED_IN_TURN -> restoredInTurn(formWithSnapshots());
            case RESTORE_ADVISED -> advised(formWithSnapshots());
            case STORE_DOWN -> storeDown(formWithSnapshots());
            case TORN_SNAPSHOT -> torn();
            case FOREIGN_SNAPSHOT -> foreign();
            case SHARED_STORE -> shared();
            default -> form(scenario, LossOfAll.SMALL).play(() -> {});
        }
    }

    private void configureStore(Scenario scenario) {
        if (IN_DIRECTORY.contains(scenario)) {
            stage.cluster().share("s3/buckets/" + BUCKET + "/consul");
            stage.starter().set("CONSUL_SNAPSHOT_URL", "file://" + store);
        } else {
            startStore();
            s3.orElseThrow().environment().forEach(stage.starter()::set);
            stage.starter().set("CONSUL_SNAPSHOT_URL", "s3://" + BUCKET + "/consul");
        }
        // Also the default, so that both revisions of a mixed cluster have the same.
        stage.starter().set("CONSUL_SNAPSHOT_RESTORE", scenario == Scenario.RESTORE_ADVISED ? "advise" : "auto");
    }

    private void configureAccess(Scenario scenario) {
        if (scenario == Scenario.RESTORED_WITH_ACLS) {
            stage.starter()
                    .configure("\"acl\": {\"enabled\": true, \"default_policy\": \"deny\", \"tokens\": {"
                            + "\"master\": \"drill\", \"agent\": \"drill\", \"default\": \"drill\"}}");
            stage.starter().set("CONSUL_HTTP_TOKEN", "drill");
        }
        if (scenario == Scenario.RESTORED_TLS || scenario == Scenario.RESTORED_TLS_DIRECTORY) {
            Map<String, String> secrets = ClusterSecrets.all(stage.cluster());
            secrets.forEach(stage.starter()::set);
            stage.cluster().useToken(Objects.requireNonNull(secrets.get(ClusterSecrets.MANAGEMENT)));
        }
    }

    private LossOfAll form(Scenario scenario, int stateBytes) {
        stage.form(scenario.servers());
        return new LossOfAll(stage, stateBytes);
    }

    /// The first new server joins the last old one, which has no quorum any more. From then on gossip has dead servers,
    /// which Consul would count for the bootstrap of the new cluster.
    private void restoredInTurn(int kept) {
        List<LocalAgent> old = stage.servers();
        old.subList(0, 2).forEach(agent -> stage.faults().lose(agent, "terminate"));
        stage.await().noLeader(old.getLast());
        LocalAgent first = stage.instances().launch();
        stage.until(
                "the new server to see the old one",
                () -> first.members().stream()
                        .anyMatch(member ->
                                member.node().equals(old.getLast().spec().id())));
        stage.faults().lose(old.getLast(), "terminate");
        Instant lost = Instant.now();
        stage.instances().launch();
        stage.instances().launch();
        stage.until("the data", () -> keys(first) >= kept);
        stage.report()
                .figure("data back after the loss", Duration.between(lost, Instant.now()), RESTORE.multipliedBy(2));
        awaitReady();
        stage.lost();
    }

    private void advised(int kept) {
        terminateAll();
        LocalAgent third = replaceAll();
        stage.restoreByHand();
        stage.until("the data", () -> keys(third) >= kept);
        awaitReady();
        stage.lost();
    }

    private void storeDown(int kept) {
        terminateAll();
        close();
        LocalAgent third = replaceAll();
        stage.await().blockedRestore(stage.servers(), "s3://" + BUCKET);
        startStore();
        stage.report().note("the store is back");
        stage.until("the data", () -> keys(third) >= kept);
        awaitReady();
        stage.lost();
    }

    private void torn() {
        formWithSnapshots();
        terminateAll();
        List<Path> snapshots = snapshots();
        byte[] whole = io(() -> Files.readAllBytes(snapshots.getLast()));
        io(() -> Files.write(snapshots.getLast(), Arrays.copyOf(whole, whole.length / 2)));
        LocalAgent third = replaceAll();
        stage.await().anyLog("restored " + snapshots.get(snapshots.size() - 2).getFileName());
        stage.await().anyLog(snapshots.getLast().getFileName().toString());
        stage.until("data", () -> keys(third) > 0);
        awaitReady();
        stage.lost();
    }

    private void foreign() {
        formWithSnapshots();
        terminateAll();
        stage.starter().configure("\"datacenter\": \"dc2\"");
        replaceAll();
        stage.await().blockedRestore(stage.servers(), "dc1");
    }

    private void shared() {
        stage.form(3);
        stage.until("a snapshot", () -> !snapshots().isEmpty());
        List<LocalAgent> one = stage.instances().startOthers();
        stage.await().blockedRestore(one, "");
        forgetOwnersScope();
        List<LocalAgent> other = stage.instances().startOthers();
        stage.await().blockedRestore(other, "");
        Stage.require(!Stage.knowLeader(one), "no rival has a leader while the store's owner lives");
        terminateAll();
        stage.faults().letPass(RESTORE.multipliedBy(2));
        Stage.require(!Stage.knowLeader(one) && !Stage.knowLeader(other), "neither rival has a leader");
    }

    /// As in a store of format 8, where nothing says which of the two is the owner's successor.
    private void forgetOwnersScope() {
        Path owner = store.resolve("cluster");
        io(() -> Files.writeString(owner, Files.readString(owner).replaceAll("(?m)^scope=.*\n", "")));
    }

    /// Returns how many acknowledged writes the newest snapshot has at least.
    private int formWithSnapshots() {
        stage.starter().set("CONSUL_SNAPSHOT_INTERVAL", "10s");
        stage.form(3);
        int acknowledged = stage.acknowledged();
        int before = snapshots().size();
        // One may be on its way already.
        stage.until("two snapshots", () -> snapshots().size() >= before + 2);
        stage.report().note("a snapshot has the first " + acknowledged + " writes");
        return acknowledged;
    }

    /// The oldest first.
    private List<Path> snapshots() {
        return !Files.exists(store)
                ? List.of()
                : list(store).stream()
                        .filter(file -> file.toString().endsWith(".snap"))
                        .toList();
    }

    private void terminateAll() {
        stage.servers().forEach(agent -> stage.faults().lose(agent, "terminate"));
    }

    private LocalAgent replaceAll() {
        stage.instances().launch();
        stage.instances().launch();
        return stage.instances().launch();
    }

    private void awaitReady() {
        stage.until("all servers to be ready", () -> stage.servers().stream().allMatch(LocalAgent::isReady));
        stage.report().note("all servers are ready");
    }

    private static int keys(LocalAgent agent) {
        return agent.get("/v1/kv/drill/?keys")
                .map(keys -> keys.split("drill/", -1).length - 1)
                .orElse(0);
    }
}
