package consul.launcher.drill.fault;

import static consul.launcher.testkit.Unchecked.list;

import consul.launcher.drill.load.Readers;
import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.Generated;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Unchecked;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/// A cluster that is lost and restored again and again, and the judge of each such round.
///
/// A loss empties the data directories and keeps the instances. That spares each round the 30 s in which EC2 proves the
/// old servers dead. The store is a directory, and so has no conditional writes.
final class RestoreRounds {

    private static final int SERVERS = 3;

    /// The answer has each key's value and indexes.
    private static final String KEYS = "/v1/kv/drill/?recurse";

    /// A server's file `restoring-…` in the store. A part that it lacks is an empty string.
    record Note(String text) {

        String stage() {
            return find("\"stage\":\"(\\w+)\"");
        }

        String planId() {
            return find("\"plan\":\\{[^\\[]*\"id\":\"([^\"]+)\"");
        }

        String snapshot() {
            return find("\"([^\"]+\\.snap)\"");
        }

        private String find(String pattern) {
            return Pattern.compile(pattern)
                    .matcher(text)
                    .results()
                    .map(found -> found.group(1))
                    .findFirst()
                    .orElse("");
        }
    }

    private final Stage stage;
    private final Path store;
    private final String keys;
    private final Set<LocalAgent.Spec> asked = new HashSet<>();

    private Readers readers = new Readers();
    private int rounds;
    private int wrongAnswers;

    /// Forms the cluster, and saves a snapshot of it.
    RestoreRounds(Stage stage) {
        this.stage = stage;
        this.store = stage.cluster().share("snapshots");
        stage.starter().set("CONSUL_SNAPSHOT_URL", "file://" + store);
        stage.starter().set("CONSUL_SNAPSHOT_RESTORE", "auto");
        stage.starter().set("TMPDIR", stage.cluster().share("tmp").toString());
        stage.form(SERVERS);
        stage.endWrites();
        Readers.createData(anyServer());
        saveSnapshot();
        this.keys = LocalCluster.value(() -> "the keys", () -> anyServer().get(KEYS + "&consistent"));
    }

    void saveSnapshot() {
        stage.cluster()
                .command(anyServer(), "snapshot", "save")
                .run(stage.longestRecovery())
                .exits(0);
    }

    List<Path> snapshots() {
        return list(store).stream()
                .filter(file -> file.toString().endsWith(".snap"))
                .toList();
    }

    Note noteOf(LocalAgent server) {
        String ending = "-" + server.spec().raftAddress().replaceAll("[^0-9A-Za-z.]", "-");
        return new Note(notes().stream()
                .filter(file -> file.toString().endsWith(ending))
                .map(Unchecked::read)
                .findFirst()
                .orElse(""));
    }

    private List<Path> notes() {
        return list(store).stream()
                .filter(file -> file.getFileName().toString().startsWith("restoring-"))
                .toList();
    }

    boolean hasLeader() {
        return Stage.knowLeader(stage.servers());
    }

    /// Ends all servers, deletes their data, and returns them.
    List<LocalAgent> loseAll() {
        rounds++;
        List<LocalAgent> servers = stage.servers();
        servers.forEach(LocalAgent::kill);
        for (LocalAgent server : servers) {
            new Generated(server.data()).remove();
            Unchecked.delete(server.data());
        }
        stage.report().note("round " + rounds + ": all servers have lost their data");
        return servers;
    }

    void startAll() {
        stage.servers().forEach(stage.instances()::restart);
        askNewServers();
    }

    /// Has the snapshot's key and service read at each server, until the round is judged.
    void askNewServers() {
        for (LocalAgent server : stage.servers()) {
            if (asked.add(server.spec())) {
                readers.startAt(server);
            }
        }
    }

    /// Plays a round, which must end with one cluster whose servers all have the same state, and the snapshot's keys.
    /// Wrong answers are only counted, so that the later rounds are played too.
    ///
    /// @param round calls [#loseAll] and [#startAll]
    void play(Runnable round) {
        Instant start = Instant.now();
        try (var current = readers) {
            round.run();
            awaitOneCluster();
            requireSameState();
            current.describeWrongAnswers(start).forEach(stage.report()::note);
            wrongAnswers += current.wrongAnswers(start).size();
        }
        readers = new Readers();
        asked.clear();
        stage.report().note("round " + rounds + " ends with one cluster, whose servers have the same state");
        stage.report().figure("restores", rounds);
        stage.report().figure("wrong answers", wrongAnswers);
    }

    /// Call after the last round.
    void requireRightAnswers() {
        Stage.require(wrongAnswers == 0, "no answer is wrong");
    }

    private void awaitOneCluster() {
        LocalCluster.until(() -> "a leader; " + describeOutage(), this::hasLeader);
        stage.await().voters(anyServer(), SERVERS);
        stage.until("all servers to be ready", () -> stage.servers().stream().allMatch(LocalAgent::isReady));
        LocalCluster.until(() -> "the deletion of " + notes(), () -> notes().isEmpty());
        for (LocalAgent server : stage.servers()) {
            Path journal = stage.launcherFile(server, "restore");
            stage.until("the deletion of " + journal, () -> Files.notExists(journal));
        }
    }

    private String describeOutage() {
        return namedStep()
                .map(line -> "a person is asked, although none should be needed: " + line)
                .orElse("no server names a step");
    }

    /// The last line in which a server asks a person to act.
    Optional<String> namedStep() {
        return stage.servers().stream()
                .flatMap(server -> server.log().lines())
                .filter(line -> line.contains("restore blocked") && line.contains("Next:"))
                .reduce((_, later) -> later);
    }

    /// Raft doesn't notice servers with different states at one index, so each is asked for its own keys.
    private void requireSameState() {
        stage.until("a write", () -> anyServer().put("/v1/kv/round", String.valueOf(rounds)) == 200);
        stage.await().sameData();
        for (LocalAgent server : stage.servers()) {
            String own = LocalCluster.value(() -> "the keys of " + server, () -> server.get(KEYS + "&stale"));
            Stage.require(own.equals(keys), server + " has the snapshot's keys, with their indexes");
        }
    }

    private LocalAgent anyServer() {
        return stage.servers().getFirst();
    }
}
