package consul.launcher.guide;

import static org.junit.jupiter.api.Assertions.assertNotEquals;

import consul.launcher.testkit.Unchecked;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A command's output as a page of the manual shows it: the code block that begins with `$ COMMAND`.
///
/// @param text has `…` for what the page leaves out
public record Screen(String text) {

    public static Screen of(String page, String command) {
        String content = Unchecked.read(Path.of("docs", page));
        String prompt = "\n$ " + command + "\n";
        int start = content.indexOf(prompt);
        assertNotEquals(-1, start, () -> page + " has no screen of " + command);
        return new Screen(content.substring(start + prompt.length(), content.indexOf("```", start)));
    }

    /// Compares the words, apart from what differs between runs: line breaks, which server leads, and words with a
    /// digit, such as ids and times.
    public boolean matches(String output) {
        String pattern = Stream.of(text.split("…", -1))
                .map(part -> Pattern.quote(comparable(part)))
                .collect(Collectors.joining(".*"));
        return comparable(output).matches(pattern);
    }

    private static String comparable(String text) {
        return text.replaceAll("\\S*\\d\\S*", "#")
                .replaceAll("\\s+", " ")
                .replace("alive leader", "alive voter")
                .strip();
    }
}
