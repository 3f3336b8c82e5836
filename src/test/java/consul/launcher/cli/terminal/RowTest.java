package consul.launcher.cli.terminal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class RowTest {

    private static Row row(Terminal terminal) {
        return terminal.row().cell("leader", 8, Tone.BAD);
    }

    @Test
    void wrapsAFindingAndItsRemedyInTheirColumn() {
        String lines =
                row(new Terminal(32, false)).finding("this agent knows no leader", "ask another server, or wait");

        assertEquals("""
                leader  this agent knows no
                        leader
                        → ask another server, or
                          wait
                """, lines);
    }

    @Test
    void givesAPipeOnePlainLine() {
        String what = "word ".repeat(100).strip();

        assertEquals("leader  " + what + ": wait\n", row(Terminal.PIPE).finding(what, "wait"));
    }

    @Test
    void movesALongPathToTheLeftToKeepItWhole() {
        String path = "/a-b".repeat(9);

        assertEquals(
                "leader  see\n    " + path + "\n", row(new Terminal(40, false)).text("see " + path, Tone.PLAIN));
    }

    @Test
    void losesNoWordAndStaysWithinAnyWidth() {
        var random = new Random(1);
        for (int width = 20; width <= 200; width++) {
            String text = random.ints(40, 1, 16).mapToObj("x"::repeat).collect(Collectors.joining(" "));

            String lines = row(new Terminal(width, true)).text(text, Tone.FAINT).replaceAll("\033\\[[0-9;]+m", "");

            assertEquals("leader " + text, lines.strip().replaceAll("\\s+", " "));
            assertTrue(Row.widthOf(lines.lines().toList()) <= width, lines);
        }
    }
}
