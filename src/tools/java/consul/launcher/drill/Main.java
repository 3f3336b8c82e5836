package consul.launcher.drill;

import static java.nio.charset.StandardCharsets.UTF_8;

import consul.launcher.drill.stage.Run;
import consul.launcher.drill.stage.Scenario;
import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.InstanceNetwork;
import consul.launcher.testkit.RealConsul;
import consul.launcher.testkit.StallingDisk;
import consul.launcher.testkit.Unchecked;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// The program behind `bin/drill`: `Main LAUNCHER CONSUL DIRECTORY [--all | --faults | --scenario NAME…]
/// [--except NAME…] [--check] [--defaults] [--without] [--times N] [--at-once N] [--seed N] [--mixed LAUNCHER]
/// [--dual-stack | --half-ipv4]`.
public final class Main {

    private static final int SIDE_BY_SIDE = 3;

    private Main() {}

    public static void main(String[] args) {
        List<Scenario> scenarios = new ArrayList<>();
        List<Scenario> excepted = new ArrayList<>();
        boolean defaults = false;
        boolean check = false;
        boolean hooks = true;
        long seed = 1;
        Run.Network network = Run.Network.SINGLE_STACK;
        Optional<Path> otherLauncher = Optional.empty();
        int times = 1;
        OptionalInt atOnce = OptionalInt.empty();
        for (int i = 3; i < args.length; i++) {
            String argument = args[i];
            String value = i + 1 < args.length ? args[i + 1] : "";
            switch (argument) {
                case "--all" -> scenarios.addAll(Scenario.losses());
                case "--faults" -> scenarios.addAll(Scenario.faults());
                case "--alarms" -> scenarios.addAll(Scenario.alarms());
                case "--secure" -> scenarios.addAll(Scenario.secure());
                case "--defaults" -> defaults = true;
                case "--check" -> check = true;
                case "--without" -> hooks = false;
                case "--dual-stack" -> network = Run.Network.DUAL_STACK;
                case "--half-ipv4" -> network = Run.Network.HALF_IPV4;
                case "--scenario" -> {
                    scenarios.add(named(value));
                    i++;
                }
                case "--except" -> {
                    excepted.add(named(value));
                    i++;
                }
                case "--times" -> {
                    times = count(value);
                    i++;
                }
                case "--at-once" -> {
                    atOnce = OptionalInt.of(count(value));
                    i++;
                }
                case "--seed" -> {
                    if (!value.matches("[0-9]{1,18}")) {
                        usage();
                    }
                    seed = Long.parseLong(value);
                    i++;
                }
                case "--mixed" -> {
                    if (!Files.isRegularFile(Path.of(value))) {
                        usage();
                    }
                    otherLauncher = Optional.of(Path.of(value));
                    i++;
                }
                default -> usage();
            }
        }
        List<Scenario> chosen = choose(scenarios, excepted);
        if (chosen.isEmpty()) {
            usage();
        }
        List<Run> runs = new ArrayList<>();
        for (Scenario scenario : chosen) {
            for (int repetition = 0; repetition < times; repetition++) {
                boolean isSlow = defaults || scenario.measuresWrites();
                runs.add(new Run(scenario, repetition, isSlow, hooks, seed + repetition, network, otherLauncher));
            }
        }
        RealConsul consul = new RealConsul(Path.of(args[1]));
        Map<Run, String> results =
                playAll(runs, atOnce.orElse(sideBySide(runs)), Path.of(args[0]), consul, Path.of(args[2]));
        System.out.println();
        int exitCode = 0;
        for (Run run : runs) {
            String result = results.getOrDefault(run, "FAILED");
            System.out.println(String.format("%-18s %s", run.label(), result));
            if (!passes(result, check)) {
                exitCode = 1;
            }
        }
        System.exit(exitCode);
    }

    private static Scenario named(String label) {
        return Arrays.stream(Scenario.values())
                .filter(scenario -> scenario.label().equals(label))
                .findFirst()
                .orElseGet(Main::usage);
    }

    private static List<Scenario> choose(List<Scenario> asked, List<Scenario> excepted) {
        List<Scenario> wanted = asked.isEmpty() ? List.of(Scenario.MAJORITY) : asked;
        return wanted.stream()
                .distinct()
                .filter(scenario -> !excepted.contains(scenario))
                .toList();
    }

    private static int count(String value) {
        if (!value.matches("[1-9][0-9]?")) {
            usage();
        }
        return Integer.parseInt(value);
    }

    private static boolean passes(String result, boolean check) {
        if (check) {
            return result.startsWith("ok") && !result.contains("NOT REACHED");
        }
        return result.startsWith("ok") || result.startsWith(OwnNetworkRun.LEFT_OUT);
    }

    /// Plays several at once, since each mostly waits.
    private static Map<Run, String> playAll(
            List<Run> runs, int atOnce, Path launcher, RealConsul consul, Path directory) {
        Map<Run, String> results = new ConcurrentHashMap<>();
        // Their figures are mostly the start of a process, which must not compete with those of other clusters.
        Set<Scenario> timed = Set.of(
                Scenario.SECURE,
                Scenario.ECS_VERSUS_SCRIPT,
                Scenario.ECS_STANDBY,
                Scenario.FIRST_LEADER,
                Scenario.RESTORE_TIME_5KB,
                Scenario.RESTORE_TIME_10MB,
                Scenario.RESTORE_TIME_100MB);
        List<Run> alone =
                runs.stream().filter(run -> timed.contains(run.scenario())).toList();
        alone.forEach(run -> results.put(run, playAndCleanUp(run, launcher, consul, directory, System.out)));
        List<Run> others = runs.stream().filter(run -> !alone.contains(run)).toList();
        try (ExecutorService threads = Executors.newFixedThreadPool(atOnce)) {
            for (Run run : others) {
                threads.execute(() -> {
                    ByteArrayOutputStream text = new ByteArrayOutputStream();
                    PrintStream out = runs.size() == 1 ? System.out : new PrintStream(text, true, UTF_8);
                    results.put(run, playAndCleanUp(run, launcher, consul, directory, out));
                    System.out.print(text.toString(UTF_8));
                });
            }
        }
        return results;
    }

    /// Deletes the files of a run that has passed. Newer versions of Consul allocate 64 MB for each server's raft
    /// log, so all runs together can fill a disk.
    private static String playAndCleanUp(Run run, Path launcher, RealConsul consul, Path directory, PrintStream out) {
        String result = play(run, launcher, consul, directory, out);
        if (result.startsWith("ok")) {
            Unchecked.delete(directory.resolve(run.label()));
        }
        return result;
    }

    /// The scenarios of `--faults` have few servers and hardly write, so all of them fit.
    private static int sideBySide(List<Run> runs) {
        boolean onlyFaults = runs.stream().map(Run::scenario).allMatch(Scenario.faults()::contains);
        return onlyFaults ? Scenario.faults().size() : SIDE_BY_SIDE;
    }

    private static Scenario usage() {
        System.err.println(
                "usage: bin/drill [--all | --secure | --faults | --scenario NAME…] [--check] [--defaults] [--without] [--times N]");
        System.err.println("  --all       the scenarios in which instances are lost or replaced");
        System.err.println("  --secure    those of them with ACLs and TLS");
        System.err.println(
                "  --faults    those in which the operator or the launcher fails, from recovery-kill to backoff");
        System.err.println("  --alarms    those that raise the alarms of cluster.yaml");
        System.err.println("  --except NAME   without that scenario; at least one must remain");
        System.err.println("  --check     also fails if a figure isn't reached, or a scenario is left out");
        System.err.println("  --defaults  with Consul's and the launcher's default times instead of their minimum");
        System.err.println("  --without   without the lifecycle hooks, where an autoscaling group replaces servers");
        System.err.println("  --times N   plays each scenario N times, 99 at most");
        System.err.println("  --at-once N plays N runs side by side instead of " + SIDE_BY_SIDE);
        System.err.println(
                "  --revision REV  as the first option: with the launcher and the examples of that release or commit");
        System.err.println(
                "  --mixed REV     as the first option: every second server has the launcher of that release or commit;");
        System.err.println("                  in the second run of --times the others have");
        System.err.println(
                "  --dual-stack    instances have IPv4 and IPv6, agents have -bind=::, and servers advertise IPv6");
        System.err.println("  --half-ipv4     the same, but every second server advertises IPv4");
        System.err.println("  --seed N    of the scenario history; each further run of --times takes the next one");
        System.err.println("scenarios:");
        for (Scenario scenario : Scenario.values()) {
            System.err.println(String.format("  %-18s %s", scenario.label(), scenario.what()));
        }
        System.exit(64);
        throw new IllegalStateException("unreachable");
    }

    /// `ok` with figures, what failed, or why the run is left out.
    static String play(Run run, Path launcher, RealConsul consul, Path directory, PrintStream out) {
        if (run.isDualStack() && !run.scenario().allowsDualStack()) {
            return OwnNetworkRun.LEFT_OUT + ": it can't be played on dual stack";
        }
        // Its mock needs the ports 80 and 443 for itself.
        boolean sharesNoNetwork = run.scenario() == Scenario.IPV6;
        if (sharesNoNetwork || (run.needsNamespaces() && !InstanceNetwork.canBeCreatedHere())) {
            return OwnNetworkRun.play(run, launcher, consul, directory, out);
        }
        return playHere(run, launcher, consul, directory, out);
    }

    /// As above, in this JVM.
    static String playHere(Run run, Path launcher, RealConsul consul, Path directory, PrintStream out) {
        out.println("\n" + run.label() + ": " + run.scenario().what());
        Stage stage = new Stage(launcher, consul, directory.resolve(run.label()), run, out);
        // Told to stop, it leaves no agent behind.
        Thread stop = new Thread(stage::close);
        Runtime.getRuntime().addShutdownHook(stop);
        String result = "ok";
        try {
            new ScenarioPlayer(run.scenario(), stage).play();
        } catch (StallingDisk.Unavailable e) {
            result = OwnNetworkRun.LEFT_OUT + ": " + e.getMessage();
        } catch (AssertionError | RuntimeException e) {
            result = "FAILED: " + e.getMessage();
            stage.report().note(result);
            stage.report().showLogs();
        }
        try {
            stage.close();
            Runtime.getRuntime().removeShutdownHook(stop);
        } catch (AssertionError | IllegalStateException e) {
            stage.report().note(String.valueOf(e.getMessage()));
        }
        StringBuilder text = new StringBuilder(result);
        stage.report()
                .figures()
                .forEach((name, value) ->
                        text.append("; ").append(name).append(": ").append(value));
        return text.toString();
    }
}
