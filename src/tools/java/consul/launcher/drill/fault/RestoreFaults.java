package consul.launcher.drill.fault;

import consul.launcher.drill.fault.Breakpoints.Held;
import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.LocalAgent;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Gatherers;

/// Faults of one new server at the steps of a restore. The other two run freely, unless they would end that step.
public final class RestoreFaults {

    private static final List<FaultStep> STEPS = FaultStep.WAITING.through(FaultStep.ELECTED);

    /// The pause before the next operator doubles with each kill, so another restore is quicker than a longer walk.
    private static final int KILLS_IN_A_ROUND = 3;

    /// While the operator is held, only Consul can change the signs: it is being started, or elects another leader.
    private static final Duration SETTLING = Duration.ofSeconds(15);

    private final Stage stage;
    private final Breakpoints breakpoints;
    private final RestoreRounds rounds;

    private int hits;

    public RestoreFaults(Stage stage) {
        this.stage = stage;
        this.breakpoints = Breakpoints.install(stage);
        this.rounds = new RestoreRounds(stage);
    }

    public void killProcesses() {
        STEPS.stream()
                .gather(Gatherers.windowFixed(KILLS_IN_A_ROUND))
                .forEachOrdered(steps -> play(ProcessFault.OPERATOR_KILLED, steps));
        play(
                ProcessFault.CONSUL_KILLED,
                STEPS.stream().filter(RestoreFaults::runsConsul).toList());
        // Each hang lasts 30 s, so it is played only where it keeps Consul stopped.
        play(
                ProcessFault.OPERATOR_FROZEN,
                STEPS.stream().filter(step -> !runsConsul(step)).toList());
        play(ProcessFault.LAUNCHER_KILLED, STEPS);
        rounds.play(this::killLauncherTwiceInTrial);
        rounds.requireRightAnswers();
    }

    private static boolean runsConsul(FaultStep step) {
        return RestoreSigns.expectedAt(step).runsConsul();
    }

    /// The only round that needs a person: the launcher can't tell it from a snapshot that needs too much memory.
    private void killLauncherTwiceInTrial() {
        walk(ProcessFault.LAUNCHER_KILLED, List.of(FaultStep.TRIAL, FaultStep.END_OF_TRIAL));
        stage.await().blockedRestore(stage.servers(), "the container ended twice");
        String line = rounds.namedStep().orElseThrow(() -> new AssertionError("no server names a step"));
        stage.report().note("no leader, and a named step: " + line);
        stage.restoreByHand();
    }

    /// Each step has its own round, since a replacement needn't pass the later steps.
    public void loseServer() {
        for (FaultStep step : STEPS) {
            LocalAgent lost = stage.servers().getFirst();
            play(ProcessFault.SERVER_LOST, List.of(step));
            // Otherwise the next round's servers would have to prove it dead again.
            stage.cluster().ec2().command("forget", "id=" + lost.spec().id());
        }
        rounds.requireRightAnswers();
    }

    private void play(ProcessFault fault, List<FaultStep> steps) {
        rounds.play(() -> walk(fault, steps));
    }

    /// Strikes the first server at successive steps of one restore.
    private void walk(ProcessFault fault, List<FaultStep> steps) {
        List<LocalAgent> servers = rounds.loseAll();
        LocalAgent victim = servers.getFirst();
        Others others = new Others(servers.subList(1, servers.size()));
        breakpoints.arm(victim, steps.getFirst());
        others.runUntilLimitOf(steps);
        rounds.startAll();
        for (int i = 0; i < steps.size(); i++) {
            FaultStep step = steps.get(i);
            List<FaultStep> later = steps.subList(i + 1, steps.size());
            others.awaitLimitOf(step);
            Held held = breakpoints.await(victim, step);
            // Before the fault, so that the next operator can't slip through.
            later.stream().findFirst().ifPresent(next -> breakpoints.arm(victim, next));
            strike(fault, step, held);
            others.runUntilLimitOf(later);
        }
    }

    private void strike(ProcessFault fault, FaultStep step, Held held) {
        RestoreSigns expected = RestoreSigns.expectedAt(step);
        RestoreSigns seen = Eventually.value(
                () -> "the signs of '" + step.label() + "', so the fault has MISSED it: expected " + expected
                        + ", but there are " + RestoreSigns.of(held.server(), rounds),
                SETTLING,
                () -> Optional.of(RestoreSigns.of(held.server(), rounds)).filter(expected::equals));
        stage.report().note(step.label() + ": " + fault.label() + " (" + seen + ")");
        fault.strike(stage, held);
        rounds.askNewServers();
        hits++;
        stage.report().figure("faults that hit their step", hits);
    }

    /// Where the other servers must stop for the victim to stay at a step; empty if they wait for it by themselves.
    private static Optional<FaultStep> limitOf(FaultStep step) {
        return switch (step) {
            case LOADED -> Optional.of(FaultStep.END_OF_TRIAL);
            case PROMOTING, PROMOTED -> Optional.of(FaultStep.BEFORE_PROMOTION);
            case ELECTED -> Optional.of(FaultStep.ELECTED);
            default -> Optional.empty();
        };
    }

    /// The servers that no fault strikes.
    private final class Others {

        private final List<LocalAgent> servers;
        private Optional<FaultStep> limit = Optional.empty();
        private List<Held> held = List.of();

        Others(List<LocalAgent> servers) {
            this.servers = servers;
        }

        /// Lets them run as far as the first of these steps allows that has a limit.
        void runUntilLimitOf(List<FaultStep> steps) {
            Optional<FaultStep> next =
                    steps.stream().flatMap(step -> limitOf(step).stream()).findFirst();
            if (next.equals(limit)) {
                return;
            }
            limit = next;
            next.ifPresent(step -> servers.forEach(server -> breakpoints.arm(server, step)));
            held.forEach(breakpoints::release);
            held = List.of();
        }

        void awaitLimitOf(FaultStep step) {
            if (held.isEmpty() && limitOf(step).isPresent()) {
                held = servers.stream()
                        .map(server -> breakpoints.await(server, limit.orElseThrow()))
                        .toList();
            }
        }
    }
}
