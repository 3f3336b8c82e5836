package consul.launcher.drill.scenario;

import consul.launcher.drill.load.LockRivals;
import consul.launcher.drill.load.Probe;
import consul.launcher.drill.load.Readers;
import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.ProcessUse;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Random;

/// All servers of a formed cluster with a snapshot store are lost and replaced, while applications go on at a client.
/// Nobody acts. The outcome is judged only by Consul's answers.
final class LossOfAll {

    /// Sizes of the state, in bytes.
    static final int SMALL = 5_000;

    static final int MEDIUM = 10_000_000;
    static final int LARGE = 100_000_000;

    /// Below Consul's limit of 512 KiB for a value.
    private static final int VALUE_BYTES = 400_000;

    private static final String STATE = "/v1/kv/state/";

    /// Half a minute of it goes into the proof that the lost servers are dead.
    private static final Duration LONGEST_RESTORE = Duration.ofSeconds(90);

    /// The large state has taken a minute on a busy machine.
    private static final Duration LONGEST_SAVE = Duration.ofMinutes(4);

    /// A cluster that has answered wrongly for so long won't get its data, so the drill doesn't wait for it.
    private static final Duration HOPELESS = Duration.ofSeconds(45);

    private final Stage stage;
    private final LocalAgent client;
    private final Readers readers = new Readers();
    private final String state;

    /// Launches the client, and fills the cluster.
    LossOfAll(Stage stage, int stateBytes) {
        this.stage = stage;
        this.client = stage.instances().launchClient();
        Readers.createData(stage.servers().getFirst());
        fill(stateBytes);
        this.state = readState(stage.servers().getFirst(), "consistent");
    }

    LocalAgent client() {
        return client;
    }

    /// With applications that read, write and retry a lock.
    ///
    /// @param meanwhile runs when no server is left
    void play(Runnable meanwhile) {
        stage.writes().sendThrough(List.of(client));
        try (readers;
                var lock = new LockRivals(client)) {
            readers.startAt(client);
            awaitApplications(lock);
            Instant saved = saveSnapshot();
            Instant replaced = loseAndReplace(meanwhile);
            awaitApplications(lock);
            stage.report().note("the applications read, write and get their lock again");

            Stage.require(lock.doubleGrants() == 0, "the lock never has two holders");
            List<Instant> lost = stage.lostWrites();
            Stage.require(lost.stream().noneMatch(saved::isAfter), "the snapshot's writes are back");
            Stage.require(lost.stream().noneMatch(replaced::isBefore), "no write of the new cluster is lost");
            Stage.require(readers.wrongAnswers(replaced).isEmpty(), "no answer is wrong");
        }
        requireSameState();
    }

    /// With applications that only read, and wrong answers are only counted. So the launchers up to 0.12.0 pass too,
    /// which restore into an elected cluster if it is still empty.
    void measure() {
        stage.endWrites();
        try (readers) {
            readers.startAt(client);
            readers.awaitRight();
            saveSnapshot();
            loseAndReplace(() -> {});
        }
        requireSameState();
    }

    /// The values are random, so that compression leaves a snapshot about three quarters of their size.
    private void fill(int stateBytes) {
        LocalAgent server = stage.servers().getFirst();
        Random random = new Random(1);
        byte[] bytes = new byte[Math.min(stateBytes, VALUE_BYTES) * 3 / 4];
        for (int key = 0; key < Math.ceilDiv(stateBytes, VALUE_BYTES); key++) {
            random.nextBytes(bytes);
            String path = STATE + key;
            String value = Base64.getEncoder().encodeToString(bytes);
            stage.until("the write of " + path, () -> server.put(path, value) == 200);
        }
        stage.report().note("the state has %,d bytes of values".formatted(stateBytes));
    }

    private static String readState(LocalAgent server, String consistency) {
        return LocalCluster.value(() -> "the state at " + server, () -> server.get(STATE + "?recurse&" + consistency));
    }

    private void awaitApplications(LockRivals lock) {
        int grants = lock.grants();
        int writes = stage.acknowledged();
        readers.awaitRight();
        stage.until("the lock to be taken twice", () -> lock.grants() >= grants + 2);
        stage.until("writes through the client", () -> stage.acknowledged() >= writes + 20);
    }

    /// Returns a time before which all acknowledged writes are in the snapshot.
    private Instant saveSnapshot() {
        Instant before = Instant.now();
        stage.cluster()
                .command(stage.servers().getFirst(), "snapshot", "save")
                .run(LONGEST_SAVE)
                .exits(0);
        stage.report().note("a snapshot is saved");
        return before;
    }

    /// Returns the time of the new servers' start, when they are ready and every reader is answered rightly.
    private Instant loseAndReplace(Runnable meanwhile) {
        List<LocalAgent> old = stage.servers();
        old.forEach(server -> stage.faults().lose(server, "terminate"));
        meanwhile.run();
        Instant started = Instant.now();
        old.forEach(_ -> readAtServer(stage.instances().launch()));
        try (var memory = new Probe<>(this::peakOfOperators)) {
            awaitData("data served after the new servers' start", stage.servers(), started);
            awaitData("and at the client", List.of(client), started);
            readers.awaitRight();
            stage.until(
                    "all servers to be ready", () -> stage.servers().stream().allMatch(LocalAgent::isReady));
            stage.report().note("all servers are ready");
            double peak = Collections.max(memory.answers());
            stage.report().figure("peak memory of an operator", peak > 0 ? "%.0f MB".formatted(peak) : "not seen");
        } finally {
            stage.report().figure("wrong answers", readers.wrongAnswers(started).size());
            readers.describeWrongAnswers(started).forEach(stage.report()::note);
        }
        return started;
    }

    /// The client asks one server at a time, and so could miss one that answers wrongly.
    private void readAtServer(LocalAgent server) {
        if (stage.cluster().token().isEmpty()) {
            readers.startAt(server);
        } else {
            // With the variables of ACLs a server has no default token, so its own DNS never finds a service.
            readers.startByHttpAt(server);
        }
    }

    private void awaitData(String figure, List<LocalAgent> agents, Instant started) {
        stage.until(
                "the data at " + agents,
                () -> readers.firstRightAnswer(agents, started).isPresent() || isHopeless(started));
        Optional<Instant> served = readers.firstRightAnswer(agents, started);
        Stage.require(served.isPresent(), "the data comes back by itself");
        stage.report().note("the data is served by one of " + agents);
        Duration time = Duration.between(started, served.orElseThrow());
        stage.report().figure(figure, time, LONGEST_RESTORE.multipliedBy(stage.hasDefaultTimes() ? 2 : 1));
    }

    private boolean isHopeless(Instant started) {
        List<Instant> wrong = readers.wrongAnswers(started);
        return !wrong.isEmpty() && wrong.getFirst().plus(HOPELESS).isBefore(wrong.getLast());
    }

    /// The highest resident memory that one of the running operators has had, in MB.
    private double peakOfOperators() {
        return stage.servers().stream().mapToDouble(LossOfAll::peakOf).max().orElse(0);
    }

    private static double peakOf(LocalAgent server) {
        try {
            return ProcessUse.ofOperator(server).orElseThrow().peakMegabytes();
        } catch (IOException | NoSuchElementException e) {
            // It doesn't run at the moment.
            return 0;
        }
    }

    private void requireSameState() {
        stage.await().voters(stage.servers().getFirst(), stage.servers().size());
        for (LocalAgent server : stage.servers()) {
            Stage.require(readState(server, "stale").equals(state), server + " has the keys as they were");
        }
        // So that the comparison of all else doesn't read them again.
        stage.until("their deletion", () -> stage.servers().getFirst().delete(STATE + "?recurse") == 200);
        stage.await().sameData();
    }
}
