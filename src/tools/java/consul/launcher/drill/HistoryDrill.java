package consul.launcher.drill;

import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.Running;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A random history: a seed picks faults and their times, while ECS replaces tasks and an application writes through
/// a client. Then the faults end, and a person does what the launchers advise. The seed fixes the steps, not the
/// timing of the processes.
final class HistoryDrill {

    private static final Duration LIMIT_OF_LOSS = Duration.ofMinutes(5);
    private static final int STEPS = 5;

    /// Seconds between two steps: in the same moment, within an election, within an outage, about a recovery.
    private static final List<Integer> PAUSES = List.of(0, 0, 3, 10, 20, 45);

    /// How long a person lets the launchers try before each look.
    private static final Duration LOOK_INTERVAL = Duration.ofSeconds(70);

    private static final int LOOKS = 6;

    /// Between two writes of a thread, and two polls: many histories share the processors.
    private static final Duration PACE = Duration.ofMillis(500);

    private static final Pattern OUTDATED = Pattern.compile("Next: terminate (i-\\w+)");

    private final Stage stage;
    private final Random random;
    private final List<String> steps = new ArrayList<>();

    HistoryDrill(Stage stage) {
        this.stage = stage;
        // The first numbers of Random are alike for seeds that are close.
        this.random = new Random(new SplittableRandom(stage.seed()).nextLong());
    }

    void play() {
        stage.figure("seed", stage.seed());
        stage.set("CONSUL_QUORUM_RECOVERY", "auto");
        stage.set("CONSUL_QUORUM_RECOVERY_MAX_LOSS", LIMIT_OF_LOSS.toSeconds() + "s");
        try (EcsService servers = new EcsService(stage, LocalAgent.Role.SERVER);
                EcsService clients = new EcsService(stage, LocalAgent.Role.CLIENT)) {
            form(servers, clients);
            Instant calm = Instant.now();
            HistoryFaults faults = new HistoryFaults(stage, servers);
            strike(faults);
            mend(faults);
            Stage.require(stage.writes().goOn(Eventually.PATIENCE), "the application writes again");
            stage.endWrites();
            stage.awaitSameData();
            new LossOracle(stage, LIMIT_OF_LOSS).judge(calm);
            stage.figure(
                    "tasks replaced",
                    servers.replaced().size() + clients.replaced().size());
        } finally {
            stage.figure("steps", String.join(", ", steps));
        }
    }

    private void form(EcsService servers, EcsService clients) {
        stage.writes().pace(PACE);
        stage.form(3);
        stage.servers().forEach(servers::adopt);
        LocalAgent client = clients.adopt(stage.launchClient());
        stage.writes().sendThrough(List.of(client));
        servers.awaitHealthy();
        clients.awaitHealthy();
    }

    private void strike(HistoryFaults faults) {
        for (int step = 0; step < STEPS; step++) {
            HistoryFaults.Kind kind = pick(HistoryFaults.MIX);
            int place = random.nextInt(3);
            int pause = pick(PAUSES);
            steps.add(faults.strike(kind, place) + " +" + pause + "s");
            if (pause > 0) {
                stage.letPass(Duration.ofSeconds(pause));
            }
        }
        faults.end();
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private void mend(HistoryFaults hands) {
        for (int look = 0; look < LOOKS; look++) {
            if (becomesOneCluster()) {
                stage.note("one cluster of 3 ready voters");
                return;
            }
            followAdvice(hands);
        }
        throw new AssertionError("no cluster of 3 ready voters, long after the last fault");
    }

    private boolean becomesOneCluster() {
        Instant end = Instant.now().plus(LOOK_INTERVAL);
        while (!isOneCluster()) {
            if (Instant.now().isAfter(end)) {
                return false;
            }
            LockSupport.parkNanos(PACE.toNanos());
        }
        return true;
    }

    private boolean isOneCluster() {
        List<LocalAgent> servers = stage.servers();
        if (servers.size() != 3 || !servers.stream().allMatch(LocalAgent::isReady)) {
            return false;
        }
        Optional<String> leader = servers.getFirst().leader();
        return leader.isPresent()
                && servers.stream().allMatch(server -> server.leader().equals(leader))
                && stage.areVoters(servers.getFirst(), 3);
    }

    /// Takes the first step that a launcher names.
    private void followAdvice(HistoryFaults hands) {
        for (LocalAgent server : stage.servers()) {
            Running.Finished plan = stage.cluster().ask(server, "recovery", "plan");
            if (plan.stdout().contains("By the launcher itself: no")) {
                steps.add("a person applies a plan");
                Running.Finished said = stage.cluster().ask(server, "recovery", "apply", "--yes", "--accept-loss=any");
                stage.note("a person applies the plan on " + server + ", with exit code " + said.exitCode());
                return;
            }
            Matcher outdated = OUTDATED.matcher(plan.stdout() + plan.stderr());
            if (outdated.find()) {
                steps.add("a person terminates an outdated voter");
                hands.terminate(outdated.group(1));
                return;
            }
        }
    }
}
