package consul.launcher.cli.terminal;

import consul.launcher.common.variable.Environment;
import consul.launcher.start.context.LauncherContext;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The width and the colours of the terminal that stdout leads to.
public record Terminal(int width, boolean hasColours) {

    /// Output that a program reads.
    public static final Terminal PIPE = new Terminal(Integer.MAX_VALUE, false);

    /// The rows and the columns, as `stty size` prints them.
    private static final Pattern SIZE = Pattern.compile("^[0-9]{1,5} ([1-9][0-9]{0,4})");

    /// A terminal without a size counts as a pipe: `docker exec -t` makes one for a script.
    public static Terminal of(LauncherContext context) {
        return device(context)
                .flatMap(device -> width(context, device))
                .map(width ->
                        new Terminal(width, allowsColours(context.settings().environment())))
                .orElse(PIPE);
    }

    /// The path of stdout's terminal; empty if stdout is something else.
    public static Optional<String> device(LauncherContext context) {
        try {
            String out =
                    Files.readSymbolicLink(context.proc().resolve("self/fd/1")).toString();
            boolean isTerminal =
                    out.startsWith("/dev/pts/") || out.startsWith("/dev/tty") || out.equals("/dev/console");
            return isTerminal ? Optional.of(out) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static Optional<Integer> width(LauncherContext context, String device) {
        // BusyBox's stty would report these variables as the size of a terminal that has none.
        List<String> stty = List.of("env", "-u", "COLUMNS", "-u", "LINES", "stty", "-F", device, "size");
        try {
            String answer = context.runner().run(stty).output();
            Matcher size = SIZE.matcher(answer.strip());
            return size.matches() ? Optional.of(Integer.parseInt(size.group(1))) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /// See <https://no-color.org>.
    private static boolean allowsColours(Environment environment) {
        return environment.get("NO_COLOR").isEmpty() && !environment.get("TERM").equals(Optional.of("dumb"));
    }

    public boolean isPipe() {
        return equals(PIPE);
    }

    public Row row() {
        return new Row(this);
    }

    public String paint(String text, Tone tone) {
        return hasColours ? tone.paint(text) : text;
    }
}
