package consul.launcher.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

final class RunningProcessIT {

    /// As a launcher that starts Consul again, but all the time. Each child has the argument in its command line.
    private static final String RESTARTS = """
            while :; do
                earlier=$!
                tail -f /dev/null "$1" &
                [[ -z $earlier ]] || { kill -KILL "$earlier"; wait "$earlier"; }
                echo started
            done
            """;

    @RepeatedTest(5)
    void endsAChildThatIsStartedDuringTheClose() {
        String name = UUID.randomUUID().toString();
        try (Running parent = Command.of("bash", "-c", RESTARTS, "-", name).start()) {
            Eventually.until(parent::toString, () -> !parent.stdoutSoFar().isEmpty());
        }

        List<ProcessHandle> left = named(name);
        Running.kill(left);
        assertEquals(List.of(), left);
    }

    @Test
    void endsTheProcessOfAThreadThatWasInterrupted() {
        Running running = Command.of("sleep", 600).start();
        ProcessHandle process = ProcessHandle.of(running.pid()).orElseThrow();
        Thread closer = Thread.ofPlatform().start(() -> {
            Thread.currentThread().interrupt();
            try {
                running.close();
            } catch (AssertionError e) {
                // Such a thread needn't wait for the end.
            }
        });

        try (running) {
            Eventually.until(running::toString, () -> !closer.isAlive() && Running.isGone(process));
        }
    }

    private static List<ProcessHandle> named(String name) {
        try (Stream<ProcessHandle> all = ProcessHandle.allProcesses()) {
            return all.filter(process -> process.info().commandLine().orElse("").contains(name))
                    .toList();
        }
    }
}
