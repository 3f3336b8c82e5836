package consul.launcher.state;

import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Unchecked;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;

/// The life of a cluster in which the launcher writes its files: the bootstrap, snapshots, a recovery from a lost
/// majority, and a restore after the loss of all servers.
///
/// The tests of the recorded state know these instances and this order of events.
final class ClusterLife {

    static final List<String> FIRST_ADDRESSES = addresses(11, 13);

    private static final String KEY = "/v1/kv/recorded";

    /// ACLs are off. The launcher records the default token all the same.
    private static final String CONFIGURATION =
            "\"performance\": {\"raft_multiplier\": 2}, \"acl\": {\"tokens\": {\"default\": \"recorded\"}}, ";

    private final LocalCluster cluster;
    private final StateCopies copies;
    private final PrintStream out;

    ClusterLife(LocalCluster cluster, StateCopies copies, PrintStream out) {
        this.cluster = cluster;
        this.copies = copies;
        this.out = out;
    }

    void play() {
        cluster.share("store");
        try {
            LocalAgent first = bootstrap();
            saveAndRestore(first);
            recover(first);
            restoreIntoNewCluster();
        } catch (AssertionError e) {
            cluster.running().forEach(server -> out.println("---- " + server + "\n" + server.logTail()));
            throw e;
        } finally {
            killServers();
        }
        copies.copyStore("store");
    }

    void killServers() {
        cluster.running().forEach(LocalAgent::kill);
    }

    /// The bootstrap waits for an instance that has the servers' tag and no agent, until it loses the tag.
    private LocalAgent bootstrap() {
        LocalAgent.Spec silent = spec(19);
        cluster.launchInstance(silent);
        LocalAgent first = launch(11);
        launch(12);
        launch(13);
        until("a bootstrap that waits", () -> Files.exists(file(first, "bootstrap")));
        copies.copyData(first, "new-server");

        cluster.ec2().command("launch", silent.instance());
        cluster.awaitFormed();
        until("a ledger on each server", () -> cluster.running().stream().allMatch(ClusterLife::hasLedger));
        until("a scheduled snapshot", () -> snapshotReporter().isPresent());
        copies.copyData(snapshotReporter().orElseThrow(), "leader");
        return first;
    }

    /// The snapshot has a key and a session, so that a restore has something to keep and something to end. The
    /// changed id looks like an import of another cluster's snapshot, so the launcher holds the stored ones.
    private void saveAndRestore(LocalAgent server) {
        until("a key", () -> server.put(KEY, "kept") == 200);
        until("a session", () -> server.put("/v1/session/create", "{}") == 200);
        until("another cluster id", () -> server.put("/v1/kv/consul-launcher/cluster", "imported") == 200);
        cluster.ask(server, "snapshot", "save").exits(0);
        cluster.ask(server, "snapshot", "restore", "--yes", "latest").exits(0);
    }

    private void recover(LocalAgent survivor) {
        terminate(cluster.running().subList(1, 3));
        launch(14);
        launch(15);
        Path report = file(survivor, "report");
        // It is blocked until EC2's second answer proves the deaths.
        until(
                "a decision",
                () -> Files.exists(report) && !Unchecked.read(report).contains("\"decidesAt\":"));
        copies.copyData(survivor, "blocked");

        until("a recovery plan", () -> Unchecked.read(report).contains("\"plan\":"));
        // The plan is withdrawn for a moment if a new server doesn't answer.
        until(
                "its application",
                () -> cluster.ask(survivor, "recovery", "apply", "--yes").exitCode() == 0);
        copies.copyDataAtStart(survivor, "start");

        until("the end of the recovery", () -> Files.notExists(file(survivor, "journal")));
        copies.copyData(survivor, "recovered");
    }

    private void restoreIntoNewCluster() {
        terminate(cluster.running());
        LocalAgent server = launch(16);
        until("a note in the store", () -> Files.exists(file(server, "restore")));
        copies.copyData(server, "restoring");
        launch(17);
        launch(18);
        until("the restored key", () -> server.get(KEY).isPresent());
        Path owner = copies.store().resolve("cluster");
        until(
                "the store's new owner",
                () -> Unchecked.read(owner).contains(server.spec().id()));
        until("a scheduled snapshot", () -> snapshotReporter().isPresent());
    }

    private LocalAgent launch(int number) {
        LocalAgent.Spec spec = spec(number);
        Map<String, String> variables = cluster.variables(CONFIGURATION, addresses(11, 18));
        variables.put("CONSUL_HTTP_ADDR", spec.at(8500));
        variables.put("CONSUL_QUORUM_RECOVERY_CONFIRM", "10s");
        variables.put("CONSUL_QUORUM_RECOVERY_MAX_LOSS", "any");
        variables.put("CONSUL_SNAPSHOT_URL", "file://" + copies.store());
        variables.put("CONSUL_SNAPSHOT_RESTORE", "auto");
        variables.put("TMPDIR", cluster.share("tmp").toString());
        return cluster.start(spec, variables);
    }

    private void terminate(List<LocalAgent> servers) {
        for (LocalAgent server : servers) {
            server.kill();
            cluster.ec2().command("terminate", "id=" + server.spec().id());
        }
    }

    /// The server whose report has the time of the next snapshot.
    private Optional<LocalAgent> snapshotReporter() {
        return cluster.running().stream()
                .filter(server -> Unchecked.read(file(server, "snapshots")).matches("(?s)\\d{4}-.*"))
                .findFirst();
    }

    private void until(String what, Callable<Boolean> condition) {
        out.println("waiting for " + what);
        LocalCluster.until(what, condition);
    }

    private static boolean hasLedger(LocalAgent server) {
        return Unchecked.read(file(server, "ledger")).contains("\ncomplete ")
                && Files.exists(file(server, "caught-up"));
    }

    private static Path file(LocalAgent server, String name) {
        return server.data().resolve("launcher").resolve(name);
    }

    private static LocalAgent.Spec spec(int number) {
        return LocalAgent.Spec.server("i-0dd000000000000" + number, address(number));
    }

    private static List<String> addresses(int first, int last) {
        return IntStream.rangeClosed(first, last).mapToObj(ClusterLife::address).toList();
    }

    private static String address(int number) {
        return "127.0.101." + number;
    }
}
