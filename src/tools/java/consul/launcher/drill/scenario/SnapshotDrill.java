package consul.launcher.drill.scenario;

import static consul.launcher.testkit.Unchecked.io;
import static consul.launcher.testkit.Unchecked.list;

import consul.launcher.drill.stage.Scenario;
import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.S3Server;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// The loss of all servers of a cluster that has snapshots, in an S3 bucket, or for one scenario in a directory.
public final class SnapshotDrill implements AutoCloseable {

    private static final String BUCKET = "drill";

    /// Half a minute of it goes into the proof that the lost servers are dead.
    private static final Duration RESTORE = Duration.ofSeconds(60);

    private static final String COMMAND = "By hand: consul-launcher snapshot restore ";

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
        if (scenario == Scenario.RESTORE_ADVISED) {
            stage.cluster().share("s3/buckets/" + BUCKET + "/consul");
            stage.starter().set("CONSUL_SNAPSHOT_URL", "file://" + store);
        } else {
            startStore();
            s3.orElseThrow().environment().forEach(stage.starter()::set);
            stage.starter().set("CONSUL_SNAPSHOT_URL", "s3://" + BUCKET + "/consul");
        }
        stage.starter().set("CONSUL_SNAPSHOT_INTERVAL", "10s");
        // Also the default, so that both revisions of a mixed cluster have the same.
        stage.starter().set("CONSUL_SNAPSHOT_RESTORE", scenario == Scenario.RESTORE_ADVISED ? "advise" : "auto");
        if (scenario == Scenario.RESTORED_WITH_ACLS) {
            stage.starter()
                    .configure("\"acl\": {\"enabled\": true, \"default_policy\": \"deny\", \"tokens\": {"
                            + "\"master\": \"drill\", \"agent\": \"drill\", \"default\": \"drill\"}}");
            stage.starter().set("CONSUL_HTTP_TOKEN", "drill");
        }
        stage.writeToReadyServersOnly();
        if (scenario == Scenario.SHARED_STORE) {
            shared();
            return;
        }
        stage.form(3);
        int kept = awaitSnapshotOfWrites();
        switch (scenario) {
            case RESTORE_ADVISED -> advised(kept);
            case STORE_DOWN -> storeDown(kept);
            case TORN_SNAPSHOT -> torn();
            case FOREIGN_SNAPSHOT -> foreign();
            case RESTORED_IN_TURN -> restoredInTurn(kept);
            default -> restored(kept);
        }
    }

    private void restored(int kept) {
        terminateAll();
        LocalAgent third = replaceAll();
        stage.until("Consul on " + third, () -> third.get("/v1/status/leader").isPresent());
        Instant runs = Instant.now();
        stage.until("the data", () -> keys(third) >= kept);
        stage.report()
                .figure(
                        "data back after the third replacement's Consul runs",
                        Duration.between(runs, Instant.now()),
                        RESTORE);
        awaitReady();
        stage.await().voters(third, 3);
        stage.lost();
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
        stage.endWrites();
        terminateAll();
        LocalAgent third = replaceAll();
        LocalAgent leader = stage.await().anyLog(COMMAND);
        Stage.require(keys(third) == 0, "nothing is restored by itself");
        String name = behind(COMMAND, leader.log());
        Running.Finished said = stage.cluster().ask(leader, "snapshot", "restore", "--yes", name);
        Stage.require(said.exitCode() == 0, "snapshot restore succeeds: " + said);
        stage.until("the data", () -> keys(third) >= kept);
        stage.lost();
    }

    private void storeDown(int kept) {
        terminateAll();
        close();
        LocalAgent third = replaceAll();
        stage.await().anyLog("s3://" + BUCKET);
        Stage.require(stage.servers().stream().noneMatch(LocalAgent::isReady), "nobody is ready");
        startStore();
        stage.report().note("the store is back");
        stage.until("the data", () -> keys(third) >= kept);
        awaitReady();
        stage.lost();
    }

    private void torn() {
        terminateAll();
        List<Path> snapshots = snapshots();
        byte[] whole = io(() -> Files.readAllBytes(snapshots.getLast()));
        io(() -> Files.write(snapshots.getLast(), Arrays.copyOf(whole, whole.length / 2)));
        LocalAgent third = replaceAll();
        stage.await().anyLog("snapshot " + snapshots.getLast().getFileName() + " is left out");
        stage.await().anyLog("restored " + snapshots.get(snapshots.size() - 2).getFileName());
        stage.until("data", () -> keys(third) > 0);
        awaitReady();
        stage.lost();
    }

    private void foreign() {
        terminateAll();
        stage.starter().configure("\"datacenter\": \"dc2\"");
        LocalAgent third = replaceAll();
        stage.await().anyLog("the store has snapshots of another datacenter, dc1");
        Stage.require(keys(third) == 0, "nothing is restored");
        Stage.require(stage.servers().stream().noneMatch(LocalAgent::isReady), "nobody is ready");
    }

    private void shared() {
        // A snapshot after another cluster's start would block its restore for another reason.
        stage.starter().set("CONSUL_SNAPSHOT_INTERVAL", "1h");
        stage.form(3);
        stage.until("a snapshot", () -> !snapshots().isEmpty());
        List<List<LocalAgent>> rivals =
                List.of(stage.instances().startOthers(), stage.instances().startOthers());
        rivals.forEach(rival -> stage.await().anyLog(rival, "those of a cluster with another tag or region"));
        forgetOwnersScope();
        rivals.forEach(rival -> stage.await().anyLog(rival, "another cluster may still add to these snapshots"));
        terminateAll();
        List<LocalAgent> one = rivals.getFirst();
        List<LocalAgent> other = rivals.getLast();
        stage.until("both to decide", () -> hasDecided(one, other) && hasDecided(other, one));
        Stage.require(!hasRestored(one) || !hasRestored(other), "at most one restores");
        Stage.require(
                rivals.stream()
                        .filter(rival -> !hasRestored(rival))
                        .flatMap(List::stream)
                        .noneMatch(LocalAgent::isReady),
                "a cluster without the data isn't ready");
    }

    /// As in a store that records no tag. Only the owner's instances and the claims then hold a rival back.
    private void forgetOwnersScope() {
        Path owner = store.resolve("cluster");
        io(() -> Files.writeString(owner, Files.readString(owner).replaceAll("(?m)^scope=.*\n", "")));
    }

    /// Whether a cluster has restored, or is blocked by its rival.
    private static boolean hasDecided(List<LocalAgent> cluster, List<LocalAgent> rival) {
        String rivalsServer = rival.getFirst().spec().id();
        return hasRestored(cluster)
                || cluster.stream()
                        .flatMap(agent -> agent.log().lines())
                        .anyMatch(line -> line.contains("restore blocked: another ") && line.contains(rivalsServer));
    }

    private static boolean hasRestored(List<LocalAgent> cluster) {
        return cluster.stream().anyMatch(agent -> agent.log().contains("launcher: restoring "));
    }

    /// Returns how many acknowledged writes the newest snapshot has at least.
    private int awaitSnapshotOfWrites() {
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

    private static String behind(String text, String log) {
        return log.split(text, 2)[1].lines().findFirst().orElseThrow();
    }
}
