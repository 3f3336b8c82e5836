package consul.launcher.start.context;

import consul.launcher.common.variable.Problem;
import java.util.List;

/// Ends a subcommand with an exit code and lines for the log.
public final class LaunchException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public static final int FAILED = 1;

    // Exit codes from sysexits.h.
    public static final int USAGE = 64;
    public static final int UNAVAILABLE = 69;
    public static final int INTERNAL = 70;
    public static final int CONFIGURATION = 78;

    // A shell's exit codes for a command that it can't run.
    public static final int NOT_EXECUTABLE = 126;
    public static final int NOT_FOUND = 127;

    public final int exitCode;
    public final transient List<String> problems;
    public final transient List<String> details;

    /// @param problems one line each
    /// @param details what may explain them; may be empty
    public LaunchException(int exitCode, List<String> problems, List<String> details) {
        super(String.join("; ", problems));
        this.exitCode = exitCode;
        this.problems = List.copyOf(problems);
        this.details = List.copyOf(details);
    }

    public LaunchException(int exitCode, String problem) {
        this(exitCode, List.of(problem), List.of());
    }

    public static LaunchException usage(String synopsis) {
        return new LaunchException(USAGE, "usage: consul-launcher " + synopsis);
    }

    /// Throws if there are problems with the settings.
    public static void throwIfAny(List<Problem> problems) {
        throwIfAny(problems, List.of());
    }

    /// @param details what may explain the problems
    public static void throwIfAny(List<Problem> problems, List<String> details) {
        if (!problems.isEmpty()) {
            throw new LaunchException(
                    CONFIGURATION, problems.stream().map(Problem::line).toList(), details);
        }
    }
}
