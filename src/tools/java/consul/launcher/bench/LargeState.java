package consul.launcher.bench;

import consul.launcher.testkit.RealConsul;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;

/// The part `state`: how time, memory and disk grow with Consul's state.
record LargeState(Path launcher, RealConsul consul, Path directory) {

    private static final int SMALL = 60;
    private static final int LARGE = 600;

    String measure() throws IOException {
        StateRun.Result small = new StateRun(launcher, consul, directory, SMALL).measure();
        StateRun.Result large = new StateRun(launcher, consul, directory, LARGE).measure();
        return """
                One server of %s with random KV values of 400 kB, and a directory as the store; one run each.
                Seconds, and in brackets the ratio to the same work without a launcher: `consul snapshot save` and `restore`, a
                new server of the script that has applied the log, and a stop, a copy of `raft` and a start with `peers.json`.
                The launcher's catch-up ends when it is ready, and its recovery begins with `recovery apply`.

                """.formatted(consul.version()) + times(small, large) + "\n" + peaks(small, large);
    }

    private static String times(StateRun.Result small, StateRun.Result large) {
        StringBuilder table = new StringBuilder(heading("seconds"));
        small.times().forEach((step, before) -> {
            StateRun.Time after = Objects.requireNonNull(large.times().get(step));
            table.append(row(step, before.text(), after.text(), after.launcher() / before.launcher()));
        });
        return table.toString();
    }

    private static String peaks(StateRun.Result small, StateRun.Result large) {
        StringBuilder table = new StringBuilder(heading("peak MB"));
        small.peaks().forEach((what, before) -> {
            double after = Objects.requireNonNull(large.peaks().get(what));
            table.append(row(what, Samples.text(before, 0), Samples.text(after, 0), after / before));
        });
        return table.toString();
    }

    private static String heading(String unit) {
        return "| %s | %d MB of state | %d MB of state | growth |\n|---|---|---|---|\n".formatted(unit, SMALL, LARGE);
    }

    private static String row(String name, String small, String large, double growth) {
        return "| %s | %s | %s | %s |\n".formatted(name, small, large, Samples.text(growth, 1));
    }
}
