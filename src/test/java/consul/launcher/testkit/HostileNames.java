package consul.launcher.testkit;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Names that mean something to a shell, to a terminal, or to the launcher's own masking and wrapping.
public final class HostileNames {

    private static final String FORGED = "forged";

    private static final List<String> PIECES = List.of(
            "web",
            "web 2",
            "a  b, c; d",
            "-prune",
            "$(touch pasted)",
            "`touch pasted`",
            ";touch pasted;",
            "'",
            " 'it' ",
            "\"",
            "\\",
            "%s",
            "*",
            "~",
            "x://a@b",
            "x://a?b",
            "x://a#b",
            "\n",
            "\n" + FORGED,
            "\r" + FORGED,
            "\t",
            "\033[2J",
            "\u009b2J",
            "\u202e",
            "\u2028",
            "ü");

    private static final Pattern HARM = Pattern.compile("(?m)[\\p{Cc}\\p{Cf}\\p{Zl}&&[^\n]]|^ *" + FORGED);

    private HostileNames() {}

    /// Each piece alone, and then seeded mixtures.
    public static Stream<String> all() {
        var random = new Random(127);
        Stream<String> mixtures = Stream.generate(
                () -> random.ints(4, 0, PIECES.size()).mapToObj(PIECES::get).collect(Collectors.joining()));
        return Stream.concat(PIECES.stream(), mixtures.limit(14));
    }

    /// Asserts that no name has put a control character or a row of its own on the screen.
    public static void assertHarmless(String screen) {
        assertFalse(HARM.matcher(screen).find(), screen);
    }
}
