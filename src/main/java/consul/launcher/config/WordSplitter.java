package consul.launcher.config;

import java.util.ArrayList;
import java.util.List;

/// Splits a variable's text into words as a person means them: at white space, but never inside quotes or inside a
/// go-sockaddr template. Nothing is expanded: no globs, no variables.
public final class WordSplitter {

    private static final String WHITE_SPACE = " \t\n\u000b\f\r";

    private final String text;
    private int position;

    private WordSplitter(String text) {
        this.text = text;
    }

    /// Splits the text. Single quotes keep everything, double quotes keep all but `\"` and `\\`, a backslash outside
    /// quotes is a character like any other, and `{{ … }}` is kept whole, quotes included.
    ///
    /// @throws IllegalArgumentException if a quote or a template is not closed; the message says which
    public static List<String> split(String text) {
        return new WordSplitter(text).readWords();
    }

    private List<String> readWords() {
        List<String> words = new ArrayList<>();
        while (position < text.length()) {
            if (isAtWhiteSpace()) {
                position++;
            } else {
                words.add(readWord());
            }
        }
        return words;
    }

    private String readWord() {
        StringBuilder word = new StringBuilder();
        while (position < text.length() && !isAtWhiteSpace()) {
            if (skip("'")) {
                word.append(readUntil("'", "the quote ' is not closed"));
            } else if (skip("\"")) {
                word.append(readDoubleQuoted());
            } else if (skip("{{")) {
                String template = readUntil("}}", "the template that starts with {{ is not closed by }}");
                word.append("{{").append(template).append("}}");
            } else {
                word.append(text.charAt(position++));
            }
        }
        return word.toString();
    }

    private String readUntil(String closing, String messageIfMissing) {
        int end = text.indexOf(closing, position);
        if (end < 0) {
            throw new IllegalArgumentException(messageIfMissing);
        }
        String content = text.substring(position, end);
        position = end + closing.length();
        return content;
    }

    private String readDoubleQuoted() {
        StringBuilder content = new StringBuilder();
        while (!skip("\"")) {
            if (position == text.length()) {
                throw new IllegalArgumentException("the quote \" is not closed");
            }
            if (skip("\\\"")) {
                content.append('"');
            } else if (skip("\\\\")) {
                content.append('\\');
            } else {
                content.append(text.charAt(position++));
            }
        }
        return content.toString();
    }

    /// Moves past `expected` if it comes next, and says whether it did.
    private boolean skip(String expected) {
        if (!text.startsWith(expected, position)) {
            return false;
        }
        position += expected.length();
        return true;
    }

    private boolean isAtWhiteSpace() {
        return WHITE_SPACE.indexOf(text.charAt(position)) >= 0;
    }
}
