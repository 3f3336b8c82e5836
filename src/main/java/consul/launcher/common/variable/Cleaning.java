package consul.launcher.common.variable;

import consul.launcher.common.variable.ValueType.Syntax;

/// Removes what editors, environment files and secret stores put around a value. Every variable and every `_FILE` file
/// passes through here. Anything that may be part of the value is kept, and [Typo] reports it.
public final class Cleaning {

    private Cleaning() {}

    /// The text without the white space and the quotes around it. Docker's `--env-file` keeps both.
    public static String of(String raw, Syntax syntax) {
        String text = strip(raw);
        return switch (syntax) {
            case SINGLE, PRESENCE -> unquoted(text);
            case DOCUMENT -> unquotedDocument(text);
            case WORDS -> ListCleaning.of(text);
        };
    }

    /// Unlike [String#strip], also removes no-break spaces, zero-width characters and byte-order marks.
    public static String strip(String text) {
        int start = 0;
        int end = text.length();
        while (start < end && isBlank(text.charAt(start))) {
            start++;
        }
        while (end > start && isBlank(text.charAt(end - 1))) {
            end--;
        }
        return text.substring(start, end);
    }

    static boolean isBlank(char c) {
        return Character.isWhitespace(c) || Character.isSpaceChar(c) || Character.getType(c) == Character.FORMAT;
    }

    public static String unquoted(String text) {
        return isEnclosed(text, "'") || isEnclosed(text, "\"") ? inner(text) : text;
    }

    /// The text without its first and its last character.
    static String inner(String text) {
        return text.substring(1, text.length() - 1);
    }

    private static String unquotedDocument(String text) {
        boolean isObjectInQuotes = text.startsWith("\"{") && text.endsWith("}\"");
        boolean isQuoted = text.length() > 1 && text.startsWith("'") && text.endsWith("'");
        return isObjectInQuotes || isQuoted || text.equals("\"\"") ? inner(text) : text;
    }

    private static boolean isEnclosed(String text, String quote) {
        return text.startsWith(quote) && text.indexOf(quote, 1) == text.length() - 1;
    }
}
