package consul.launcher.cli.terminal;

import consul.launcher.common.log.ScreenText;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// One row of output: some cells, and then a text that is wrapped in its own column. Each passes through
/// [ScreenText#line].
///
/// picocli's `TextTable` also breaks lines within flags and paths, which then can't be copied.
public final class Row {

    /// A text with less room than this begins on the next line.
    private static final int NARROWEST_TEXT = 20;

    private static final int INDENT_ON_NEXT_LINE = 4;

    /// Messages put a command into single quotes, at a line's start, or behind a colon. An apostrophe follows a letter,
    /// and so begins no quotation. A comma or semicolon ends a command, unless it is quoted.
    private static final Pattern COMMAND =
            Pattern.compile("(?<!\\w)'[^']*'(?!\\w)|(?<=^|: )(?:consul|consul-launcher|aws) (?:\\\\'|'[^']*'|[^,;])*+");

    private final Terminal terminal;
    private final StringBuilder cells = new StringBuilder();
    private int column;

    Row(Terminal terminal) {
        this.terminal = terminal;
    }

    /// The length of the longest text; 0 if there is none.
    public static int widthOf(List<String> texts) {
        return texts.stream()
                .map(ScreenText::line)
                .mapToInt(String::length)
                .max()
                .orElse(0);
    }

    public Row indent(int width) {
        cells.repeat(' ', width);
        column += width;
        return this;
    }

    /// @param width includes the gap to the next cell. A longer text is followed by one space
    public Row cell(String text, int width, Tone tone) {
        String shown = ScreenText.line(text);
        cells.append(terminal.paint(shown, tone));
        column += shown.length();
        return indent(Math.max(1, width - shown.length()));
    }

    /// Ends the row after its cells.
    public String end() {
        return cells.toString().stripTrailing() + "\n";
    }

    /// Ends the row with a text, and returns its lines.
    public String text(String text, Tone tone) {
        String shown = ScreenText.line(text);
        boolean isCramped = terminal.width() - column < Math.min(shown.length(), NARROWEST_TEXT);
        int start = isCramped ? INDENT_ON_NEXT_LINE : column;
        StringBuilder lines = new StringBuilder();
        for (String line : wrap(shown, terminal.width() - start)) {
            // A long path or command moves to the left, so that the terminal doesn't cut it.
            int indent = Math.clamp(terminal.width() - (long) line.length(), 0, start);
            lines.append(lines.isEmpty() ? upTo(indent) : " ".repeat(indent));
            lines.append(terminal.paint(line, tone)).append('\n');
        }
        return lines.toString();
    }

    /// The cells, and a new line if the text doesn't begin right behind them.
    private String upTo(int indent) {
        if (indent == column) {
            return cells.toString();
        }
        return (cells.toString().isBlank() ? "" : end()) + " ".repeat(indent);
    }

    /// Ends the row with what is wrong and what to do. On a terminal the remedy has a line of its own.
    public String finding(String what, String remedy) {
        if (terminal.isPipe()) {
            return text(what + ": " + remedy, Tone.PLAIN);
        }
        Row below = terminal.row().indent(column).cell("→", 2, Tone.HEADING);
        return text(what, Tone.PLAIN) + below.text(remedy, Tone.PLAIN);
    }

    /// Breaks only at spaces outside of commands. So a word or a command stays whole, even if it exceeds `room`.
    private static List<String> wrap(String text, int room) {
        String breaks = COMMAND.matcher(text)
                .replaceAll(command -> "x".repeat(command.group().length()));
        List<String> lines = new ArrayList<>();
        int start = 0;
        while (text.length() - start > room) {
            int lastThatFits = breaks.lastIndexOf(' ', start + room);
            int space = lastThatFits > start ? lastThatFits : breaks.indexOf(' ', start + 1);
            if (space < 0) {
                break;
            }
            lines.add(text.substring(start, space));
            start = space + 1;
        }
        lines.add(text.substring(start));
        return lines;
    }
}
