package consul.launcher.common.log;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Quotes words for a POSIX shell.
public final class ShellWords {

    private static final Pattern PLAIN = Pattern.compile("(?!=)[\\w@%+=:./-]++");

    private ShellWords() {}

    /// A word for a script. In single quotes nothing is special but the single quote itself.
    public static String quoted(String word) {
        return "'" + word.replace("'", "'\\''") + "'";
    }

    public static String command(String... words) {
        return command(List.of(words));
    }

    /// A command to paste, which [ScreenText#line] leaves as it is. Put it last in its message, behind a colon.
    public static String command(List<String> words) {
        return words.stream().map(ShellWords::forScreen).collect(Collectors.joining(" "));
    }

    private static String forScreen(String word) {
        String shown = PLAIN.matcher(word).matches()
                ? word
                : ScreenText.INVISIBLE
                        .matcher(quoted(word))
                        .replaceAll(found -> Matcher.quoteReplacement(spelled(found.group())));
        // Masking would change a name that looks like a URL, and could remove its closing quote.
        return SecretMasker.urlsIn(shown).equals(shown) ? shown : shown.replace("://", ":''//");
    }

    /// Leaves the single quotes for one invisible character. Debian's `sh` doesn't know `$'\033'`.
    private static String spelled(String character) {
        return switch (character) {
            // No argument can hold it. The shell would drop it, and so name something else.
            case "\0" -> "<U+0000>";
            // A command substitution drops a line break at its end. IFS is a space, a tab and a line break.
            case "\n" -> "'\"${IFS#??}\"'";
            default -> {
                var octal = new StringBuilder();
                for (byte each : character.getBytes(StandardCharsets.UTF_8)) {
                    octal.append("\\%03o".formatted(Byte.toUnsignedInt(each)));
                }
                yield "'\"$(printf '" + octal + "')\"'";
            }
        };
    }
}
