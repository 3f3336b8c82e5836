package consul.launcher.bench;

import static consul.launcher.testkit.Unchecked.list;

import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.RealConsul;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// The part `memory`: the launcher that supervises a server of real Consul, left alone.
final class Memory {

    private static final String ADDRESS = "127.0.5.11";

    /// Linux counts processor time in these for every reader, on every architecture.
    private static final double TICKS_A_SECOND = 100;

    private Memory() {}

    static String measure(Path launcher, RealConsul consul, Path directory, Duration idle)
            throws IOException, InterruptedException {
        try (LocalCluster cluster = new LocalCluster(launcher, consul, directory, List.of(ADDRESS))) {
            LocalAgent agent = cluster.start(
                    LocalAgent.Spec.server("i-0ee00000000000011", ADDRESS),
                    Map.of("TAG_KEY", "Role", "TAG_VALUE", "consul"));
            cluster.awaitFormed();
            Thread.sleep(Duration.ofSeconds(10));
            Path jvm = Path.of(
                    "/proc", Long.toString(agent.processes("java").getFirst().pid()));
            double early = megabytes(jvm.resolve("status"), "VmRSS:");
            double ticks = ticks(jvm);
            double wakeUps = wakeUps(jvm);
            Thread.sleep(idle);
            double late = megabytes(jvm.resolve("status"), "VmRSS:");
            double perMinute = (wakeUps(jvm) - wakeUps) / (idle.toSeconds() / 60.0);
            double percent = (ticks(jvm) - ticks) / TICKS_A_SECOND / idle.toSeconds() * 100;
            return """
                    The launcher that supervises a server of real Consul, left alone.

                    | supervising | after 10 s | after %d s more |
                    |---|---|---|
                    | resident (RSS) | %s MB | %s MB |
                    | its share of it (PSS) | | %s MB |

                    %s wake-ups a minute, %s %% of one core. In exec mode nothing of the launcher is left.
                    """.formatted(
                                    idle.toSeconds(),
                                    Samples.text(early, 1),
                                    Samples.text(late, 1),
                                    Samples.text(megabytes(jvm.resolve("smaps_rollup"), "Pss:"), 1),
                                    Samples.text(perMinute, 1),
                                    Samples.text(percent, 3))
                    + Main.goal("resident", late, 60, " MB");
        }
    }

    /// Processor time of all threads that ever were.
    private static double ticks(Path process) throws IOException {
        String stat = Files.readString(process.resolve("stat"));
        // Behind the program's name, which may have blanks: the state is field 3, utime and stime are 14 and 15.
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return Double.parseDouble(fields[11]) + Double.parseDouble(fields[12]);
    }

    /// How often a thread that lives went to sleep, to be woken up later.
    private static double wakeUps(Path process) throws IOException {
        double all = 0;
        for (Path thread : list(process.resolve("task"))) {
            all += field(thread.resolve("status"), "voluntary_ctxt_switches:");
        }
        return all;
    }

    private static double megabytes(Path file, String name) throws IOException {
        return field(file, name) * 1024 / 1_000_000;
    }

    private static double field(Path file, String name) throws IOException {
        return Files.readAllLines(file).stream()
                .filter(line -> line.startsWith(name))
                .mapToDouble(line -> Double.parseDouble(
                        line.substring(name.length()).replace("kB", "").strip()))
                .findFirst()
                .orElseThrow();
    }
}
