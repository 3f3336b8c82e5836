package consul.launcher.config;

import consul.launcher.config.ValueType.Syntax;
import java.util.Optional;
import java.util.regex.Pattern;

/// Removes what editors and environment files put around a value, and warns of text that is probably not meant.
/// No other class trims or unquotes a whole value.
final class Cleaning {

    /// `~/…`, `$NAME…` or `…${NAME}…`. A shell would have replaced them; ECS and environment files don't.
    private static final Pattern UNEXPANDED = Pattern.compile("(?s)~/.*|\\$[A-Za-z_{].*|.*\\$\\{[A-Za-z_].*");

    private Cleaning() {}

    /// A variable's text without the white space and the quotes around it. Docker's `--env-file` keeps both.
    static String ofVariable(String raw, Syntax syntax) {
        String text = raw.strip();
        if (isQuoted(text, syntax)) {
            return text.substring(1, text.length() - 1);
        }
        return text;
    }

    /// The text of a `_FILE` file without the white space around it.
    static String ofFile(String raw) {
        return raw.strip();
    }

    /// A warning about the variable's text. It never quotes the text.
    static Optional<String> warning(Variable<?> variable, String raw) {
        Syntax syntax = variable.type().syntax();
        String text = raw.strip();
        if (isQuoted(text, syntax)) {
            return Optional.of(variable + " is in quotes, which were taken off: remove them");
        }
        if (syntax != Syntax.DOCUMENT && UNEXPANDED.matcher(text).matches()) {
            return Optional.of(variable + " has a ~ or $ that nothing replaced, so it is taken as it is:"
                    + " write out what it stands for");
        }
        return Optional.empty();
    }

    private static boolean isQuoted(String text, Syntax syntax) {
        return switch (syntax) {
            case SINGLE, PRESENCE -> isEnclosed(text, "'") || isEnclosed(text, "\"");
            case DOCUMENT -> isEnclosed(text, "'");
            case WORDS -> false;
        };
    }

    private static boolean isEnclosed(String text, String quote) {
        return text.startsWith(quote) && text.indexOf(quote, 1) == text.length() - 1;
    }
}
