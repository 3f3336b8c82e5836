package consul.launcher.testkit;

import static consul.launcher.testkit.Unchecked.list;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// What a living process has used, from `/proc`.
public record ProcessUse(Path directory) {

    /// Linux counts processor time in these, on every architecture.
    private static final double TICKS_A_SECOND = 100;

    /// The JVM of an agent's launcher.
    public static ProcessUse ofLauncher(LocalAgent agent) {
        return of(agent.jvm("run").orElseThrow());
    }

    /// Empty while the agent has no operator.
    public static Optional<ProcessUse> ofOperator(LocalAgent agent) {
        return agent.jvm("operate").map(ProcessUse::of);
    }

    public static ProcessUse of(ProcessHandle process) {
        return new ProcessUse(Path.of("/proc", Long.toString(process.pid())));
    }

    public double residentMegabytes() throws IOException {
        return megabytes("status", "VmRSS:");
    }

    public double peakMegabytes() throws IOException {
        return megabytes("status", "VmHWM:");
    }

    public double processorSeconds() throws IOException {
        String stat = Files.readString(directory.resolve("stat"));
        // Behind the program's name, which may have blanks: the state is field 3, utime and stime are 14 and 15.
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return (Double.parseDouble(fields[11]) + Double.parseDouble(fields[12])) / TICKS_A_SECOND;
    }

    /// How often its living threads went to sleep, to be woken up later.
    public double wakeUps() throws IOException {
        double all = 0;
        for (Path thread : list(directory.resolve("task"))) {
            all += field(thread.resolve("status"), "voluntary_ctxt_switches:");
        }
        return all;
    }

    private double megabytes(String file, String name) throws IOException {
        return field(directory.resolve(file), name) * 1024 / 1_000_000;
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
