package consul.launcher.bench;

import consul.launcher.testkit.Command;
import consul.launcher.testkit.RealConsul;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The part `drill`: the figures of a move, a deployment and a recovery, as `bin/drill` reports them.
record Drills(Path root, RealConsul consul) {

    private static final List<String> SCENARIOS =
            List.of("move", "move-five", "rolling-restart", "majority", "restored", "secure");
    private static final Duration LIMIT = Duration.ofMinutes(30);

    String measure() {
        List<String> arguments = new ArrayList<>();
        SCENARIOS.forEach(scenario -> arguments.addAll(List.of("--scenario", scenario)));
        String report = Command.of(root.resolve("bin/drill"), arguments)
                .run(LIMIT)
                .exits(0)
                .stdout();
        StringBuilder text = new StringBuilder("""
                Scenarios of `bin/drill` under continuous writes, one run each, with %s. The move and the
                restart have Consul's default timing. The others have `raft_multiplier` 1 and a confirmation time of 10 s
                (default: 60 s), and the mock says `terminated` after 5 s (EC2: 30 to 60 s). The script runs without
                `leave_on_terminate`, with which it [keeps writes going too](figures.md#compared-with-the-script).

                | scenario | result |
                |---|---|
                """.formatted(consul.version()));
        for (String line : report.lines().toList()) {
            String[] result = line.split(" +ok; ", 2);
            if (result.length == 2) {
                text.append("| `%s` | %s |\n".formatted(result[0], result[1]));
            }
        }
        return text.toString();
    }
}
