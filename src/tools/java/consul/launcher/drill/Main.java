package consul.launcher.drill;

import static java.nio.charset.StandardCharsets.UTF_8;

import consul.launcher.testkit.RealConsul;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// The program behind `bin/drill`: `Main LAUNCHER CONSUL DIRECTORY [--all | --scenario NAME…] [--check]
/// [--defaults] [--without]`.
public final class Main {

    private static final int SIDE_BY_SIDE = 3;

    private Main() {}

    public static void main(String[] args) {
        List<Scenario> scenarios = new ArrayList<>();
        boolean defaults = false;
        boolean check = false;
        boolean hooks = true;
        for (int i = 3; i < args.length; i++) {
            String argument = args[i];
            String value = i + 1 < args.length ? args[i + 1] : "";
            switch (argument) {
                case "--all" -> scenarios.addAll(List.of(Scenario.values()));
                case "--defaults" -> defaults = true;
                case "--check" -> check = true;
                case "--without" -> hooks = false;
                case "--scenario" -> {
                    scenarios.add(Arrays.stream(Scenario.values())
                            .filter(scenario -> scenario.label().equals(value))
                            .findFirst()
                            .orElseGet(Main::usage));
                    i++;
                }
                default -> usage();
            }
        }
        List<Scenario> chosen = scenarios.isEmpty()
                ? List.of(Scenario.MAJORITY)
                : scenarios.stream().distinct().toList();
        Map<Scenario, String> results = new ConcurrentSkipListMap<>();
        // Each has addresses of its own, and mostly waits.
        try (ExecutorService threads = Executors.newFixedThreadPool(SIDE_BY_SIDE)) {
            for (Scenario scenario : chosen) {
                // Consul's own timing matters for how long writes stop while servers are replaced.
                boolean ownTiming = defaults || scenario.isReplacement() || scenario == Scenario.ROLLING_RESTART;
                boolean withHooks = hooks;
                threads.execute(() -> {
                    ByteArrayOutputStream text = new ByteArrayOutputStream();
                    PrintStream out = chosen.size() == 1 ? System.out : new PrintStream(text, true, UTF_8);
                    results.put(
                            scenario,
                            play(
                                    scenario,
                                    Path.of(args[0]),
                                    new RealConsul(Path.of(args[1])),
                                    Path.of(args[2]),
                                    ownTiming,
                                    withHooks,
                                    out));
                    System.out.print(text.toString(UTF_8));
                });
            }
        }
        System.out.println();
        results.forEach((scenario, result) -> System.out.println(String.format("%-17s %s", scenario.label(), result)));
        for (Scenario scenario : chosen) {
            String result = results.getOrDefault(scenario, "FAILED");
            if (!result.startsWith("ok") || (check && result.contains("NOT REACHED"))) {
                System.exit(1);
            }
        }
        System.exit(0);
    }

    private static Scenario usage() {
        System.err.println("usage: bin/drill [--all | --scenario NAME…] [--check] [--defaults] [--without]");
        System.err.println("  --check     also fails if a figure isn't reached");
        System.err.println("  --defaults  with Consul's and the launcher's default times instead of their minimum");
        System.err.println("  --without   without the lifecycle hooks, where an autoscaling group replaces servers");
        System.err.println("scenarios:");
        for (Scenario scenario : Scenario.values()) {
            System.err.println(String.format("  %-17s %s", scenario.label(), scenario.what()));
        }
        System.exit(64);
        throw new IllegalStateException("unreachable");
    }

    /// `ok` with figures, or what failed.
    static String play(
            Scenario scenario,
            Path launcher,
            RealConsul consul,
            Path directory,
            boolean defaults,
            boolean hooks,
            PrintStream out) {
        out.println("\n" + scenario.label() + ": " + scenario.what());
        Stage stage = new Stage(launcher, consul, directory.resolve(scenario.label()), scenario, defaults, hooks, out);
        // Told to stop, it leaves no agent behind.
        Thread stop = new Thread(stage::close);
        Runtime.getRuntime().addShutdownHook(stop);
        String result = "ok";
        try {
            scenario.play(stage);
        } catch (AssertionError | RuntimeException e) {
            result = "FAILED: " + e.getMessage();
            stage.note(result);
            stage.showLogs();
        }
        try {
            stage.close();
            Runtime.getRuntime().removeShutdownHook(stop);
        } catch (AssertionError | IllegalStateException e) {
            stage.note(String.valueOf(e.getMessage()));
        }
        StringBuilder text = new StringBuilder(result);
        stage.figures()
                .forEach((name, value) ->
                        text.append("; ").append(name).append(": ").append(value));
        return text.toString();
    }
}
