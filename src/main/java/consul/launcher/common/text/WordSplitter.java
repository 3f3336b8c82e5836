package consul.launcher.common.text;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// Splits a variable's text into words: at white space, but never inside quotes or inside a go-sockaddr template.
/// Nothing is expanded: no globs, no variables.
public final class WordSplitter {

    private static final String WHITE_SPACE = " \t\n\u000b\f\r";

    private final String text;
    private final String separators;
    private int position;

    private WordSplitter(String text, String separators) {
        this.text = text;
        this.separators = separators;
    }

    /// Splits the text. Single quotes keep everything, double quotes keep all but `\"` and `\\`, a backslash outside
    /// quotes is a character like any other, and `{{ … }}` is kept whole, quotes included.
    ///
    /// @throws IllegalArgumentException if a quote or a template is not closed; the message says which
    public static List<String> split(String text) {
        return new WordSplitter(text, WHITE_SPACE).readWords(WordSplitter::readWord);
    }

    /// As [#split], and commas separate too.
    public static List<String> splitList(String text) {
        return new WordSplitter(text, WHITE_SPACE + ",").readWords(WordSplitter::readWord);
    }

    /// The same words as those of [#splitList], as they are written.
    public static List<String> splitListKeepingQuotes(String text) {
        return new WordSplitter(text, WHITE_SPACE + ",").readWords(WordSplitter::readVerbatim);
    }

    /// The text without its comments, which go from a word that begins with `#` to the end of the line.
    public static String withoutComments(String text) {
        return new WordSplitter(text, WHITE_SPACE).readWithoutComments();
    }

    private String readWithoutComments() {
        StringBuilder kept = new StringBuilder();
        while (position < text.length()) {
            if (skip("#")) {
                int lineEnd = text.indexOf('\n', position);
                position = lineEnd < 0 ? text.length() : lineEnd;
            } else {
                kept.append(readVerbatim());
            }
        }
        return kept.toString();
    }

    /// The next separator, or the next word with its quotes.
    private String readVerbatim() {
        int start = position;
        if (isAtSeparator()) {
            position++;
        } else {
            readWord();
        }
        return text.substring(start, position);
    }

    private List<String> readWords(Function<WordSplitter, String> reader) {
        List<String> words = new ArrayList<>();
        while (position < text.length()) {
            if (isAtSeparator()) {
                position++;
            } else {
                words.add(reader.apply(this));
            }
        }
        return words;
    }

    private String readWord() {
        StringBuilder word = new StringBuilder();
        while (position < text.length() && !isAtSeparator()) {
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

    private boolean isAtSeparator() {
        char c = text.charAt(position);
        return separators.indexOf(c) >= 0 || Character.isSpaceChar(c);
    }
}
