package consul.launcher.common.log;

import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// An unexpected exception on one line: it and each cause, with the frame that threw it and the launcher's own frames.
public final class StackTrace {
    private static final String OWN_PACKAGE = "consul.launcher.";
    private static final int MAX_OWN_FRAMES = 12;

    private StackTrace() {}

    public static String of(Throwable thrown) {
        List<String> parts = new ArrayList<>();
        Set<Throwable> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        for (Throwable cause = thrown; cause != null && seen.add(cause); cause = cause.getCause()) {
            parts.add(title(cause) + frames(cause.getStackTrace()));
        }
        return String.join("; caused by ", parts);
    }

    /// Has the message only if that describes code or memory. Any other may quote an input, such as a token.
    private static String title(Throwable thrown) {
        return switch (thrown) {
            case NullPointerException _, ClassCastException _, IndexOutOfBoundsException _ -> thrown.toString();
            case VirtualMachineError _, NoClassDefFoundError _, IncompatibleClassChangeError _ -> thrown.toString();
            default -> thrown.getClass().getName();
        };
    }

    private static String frames(StackTraceElement[] all) {
        Stream<StackTraceElement> own =
                Stream.of(all).skip(1).filter(frame -> frame.getClassName().startsWith(OWN_PACKAGE));
        return Stream.concat(Stream.of(all).limit(1), own.limit(MAX_OWN_FRAMES))
                .map(frame -> " at " + frame.toString().replace(OWN_PACKAGE, ""))
                .collect(Collectors.joining());
    }
}
