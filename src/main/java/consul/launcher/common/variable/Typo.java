package consul.launcher.common.variable;

import consul.launcher.common.log.ScreenText;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A likely typing mistake in a cleaned value. It never quotes the value, which may be secret.
///
/// @param cause continues a sentence that begins with the variable's name
public record Typo(String cause, String remedy) {

    private static final String QUOTES = "\"'`";
    private static final String TYPOGRAPHIC_QUOTES = "“”„‘’‚«»";

    public static Optional<Typo> find(String text) {
        if (text.indexOf(Environment.UNREADABLE) >= 0) {
            return of("has bytes that are not UTF-8", "write it in UTF-8");
        }
        Matcher found = ScreenText.INVISIBLE.matcher(text);
        if (found.find()) {
            String code = ScreenText.line(found.group());
            return of("has the invisible character " + code + " at position " + (found.start() + 1), "remove it");
        }
        return findVisible(text);
    }

    /// Runs for each variable at each start, so it compiles a regular expression only after a cheap check has matched.
    static Optional<Typo> findVisible(String text) {
        if (text.isEmpty()) {
            return Optional.empty();
        }
        if (text.startsWith("#") || text.contains(" #") || text.contains("\t#") || text.contains(" // ")) {
            return of("has a comment, which counts as part of the value", "put it on a line of its own");
        }
        if (isUnexpanded(text)) {
            return of("has a ~ or $ that nothing replaced", "write out what it stands for");
        }
        if (hasPlaceholder(text)) {
            return of("has a placeholder that nothing replaced", "write out what it stands for");
        }
        if (text.startsWith("arn:") && (text.contains(":secretsmanager:") || text.contains(":ssm:"))) {
            return of("has the ARN of a secret instead of its value", "name it by valueFrom, under secrets");
        }
        if (text.startsWith("[\"") || text.startsWith("['")) {
            return of("has a list where one value belongs", "remove the brackets and quotes");
        }
        if (text.startsWith("=") || text.startsWith("export ") || (text.startsWith("CONSUL_") && text.contains("="))) {
            return of("has an assignment in its value", "give the value alone");
        }
        return findAtEnds(text);
    }

    private static Optional<Typo> findAtEnds(String text) {
        if (hasAtAnEnd(text, TYPOGRAPHIC_QUOTES)) {
            return of("has typographic quotes", "remove them");
        }
        if (hasAtAnEnd(text, QUOTES)) {
            return of("has a quote that counts as part of the value", "remove it");
        }
        if (hasAtAnEnd(text, " ")) {
            return of("has a space inside its quotes", "remove it");
        }
        if (hasAtAnEnd(text, ",;\\") || text.endsWith("\\n") || text.endsWith("\\r")) {
            return of("has a stray comma, semicolon, backslash or \\n", "remove it");
        }
        return Optional.empty();
    }

    /// A shell would have replaced these; ECS and environment files don't.
    private static boolean isUnexpanded(String text) {
        if (text.contains("$")) {
            return Pattern.compile("\\$[{(]|(^|[/:=-])\\$[A-Za-z_]")
                    .matcher(text)
                    .find();
        }
        return text.startsWith("~/");
    }

    private static boolean hasPlaceholder(String text) {
        int open = text.indexOf('<');
        if (open >= 0 && text.indexOf('>', open) > 0) {
            return true;
        }
        return text.contains("{{") || (text.startsWith("%") && text.lastIndexOf('%') > 0);
    }

    private static boolean hasAtAnEnd(String text, String characters) {
        return characters.indexOf(text.charAt(0)) >= 0 || characters.indexOf(text.charAt(text.length() - 1)) >= 0;
    }

    private static Optional<Typo> of(String cause, String remedy) {
        return Optional.of(new Typo(cause, remedy));
    }
}
