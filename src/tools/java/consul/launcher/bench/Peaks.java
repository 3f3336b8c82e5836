package consul.launcher.bench;

import consul.launcher.testkit.Command;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.ProcessUse;
import java.io.IOException;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// The most memory that each process of a server has had, and the most disk that its data directory took.
final class Peaks implements AutoCloseable {

    private final LocalAgent server;
    private final Map<String, Double> peaks = new ConcurrentHashMap<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    Peaks(LocalAgent server) {
        this.server = server;
        var _ = timer.scheduleWithFixedDelay(this::look, 0, 500, TimeUnit.MILLISECONDS);
    }

    Map<String, Double> megabytes() {
        return new TreeMap<>(peaks);
    }

    private void look() {
        server.jvm("run").ifPresent(jvm -> noteMemory("memory of the launcher", jvm));
        server.jvm("operate").ifPresent(jvm -> noteMemory("memory of the operator", jvm));
        server.processes("consul").forEach(consul -> noteMemory("memory of Consul", consul));
        ProcessHandle.current()
                .children()
                .filter(Peaks::isSnapshotCommand)
                .forEach(jvm -> noteMemory("memory of `consul-launcher snapshot`", jvm));
        // It complains of files that vanish meanwhile, and sums up the others.
        String sum = Command.of("du", "-sk", server.data()).run().stdout();
        note("disk, the data directory", Long.parseLong(sum.split("\t", 2)[0]) * 1024 / 1e6);
    }

    private static boolean isSnapshotCommand(ProcessHandle process) {
        String line = process.info().commandLine().orElse("");
        return line.contains("/java ") && line.contains(" snapshot ");
    }

    private void noteMemory(String what, ProcessHandle process) {
        try {
            note(what, ProcessUse.of(process).peakMegabytes());
        } catch (IOException | NoSuchElementException e) {
            // It has ended since it was found. Its peak is that of the last look.
        }
    }

    private void note(String what, double megabytes) {
        peaks.merge(what, megabytes, Math::max);
    }

    @Override
    public void close() {
        timer.close();
    }
}
