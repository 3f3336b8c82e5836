package consul.launcher.common.json;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParseException;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/// A text isn't JSON, or not the document that is expected. The message never quotes the text, which may hold secrets.
public final class JsonException extends Exception {

    private static final long serialVersionUID = 1;

    /// A part of Jackson's message, and the text that replaces it. Jackson has no error codes, and its messages quote
    /// the input.
    private static final List<Map.Entry<String, String>> CAUSES = List.of(
            Map.entry("end-of-input", "the text ends before everything opened is closed"),
            Map.entry("Unrecognized token", "a word without quotes"),
            Map.entry("close marker", "a closing bracket that closes nothing"),
            Map.entry("expecting a colon", "expected a colon after the key"),
            Map.entry("expecting comma", "expected a comma, or the closing bracket"),
            Map.entry("expecting double-quote", "expected a key in double quotes"),
            Map.entry("Illegal unquoted character", "a line break or another control character inside a string"),
            Map.entry("character escape", "a backslash that escapes nothing JSON knows"),
            Map.entry("comment?", "JSON has no comments"),
            Map.entry("nesting depth", "nested deeper than " + Json.MAX_DEPTH + " levels"),
            Map.entry("Token count", "more than " + Json.MAX_TOKENS + " keys, values and brackets"),
            Map.entry("Document length", "more than " + JsonList.MAX_CHARACTERS + " characters"),
            Map.entry("exceeds the maximum", "a key or a number is too long"));

    private final boolean isSyntaxError;

    public JsonException(String message) {
        this(message, false);
    }

    private JsonException(String message, boolean isSyntaxError) {
        super(message);
        this.isSyntaxError = isSyntaxError;
    }

    /// Whether the text is wrong at a line and column. If it only exceeds a limit, another parser may accept it.
    public boolean isSyntaxError() {
        return isSyntaxError;
    }

    /// Jackson's error, with a message that doesn't quote the input.
    static JsonException of(IOException error) {
        String cause = cause(String.valueOf(error.getMessage()));
        if (error instanceof JsonParseException syntax) {
            JsonLocation place = syntax.getLocation();
            return at(place.getLineNr(), place.getColumnNr(), cause);
        }
        return new JsonException(cause);
    }

    private static String cause(String message) {
        for (Map.Entry<String, String> cause : CAUSES) {
            if (message.contains(cause.getKey())) {
                return cause.getValue();
            }
        }
        return "not valid JSON";
    }

    static JsonException at(String text, int offset, String cause) {
        String before = text.substring(0, offset);
        long line = before.chars().filter(c -> c == '\n').count() + 1;
        return at(line, offset - before.lastIndexOf('\n'), cause);
    }

    private static JsonException at(long line, int column, String cause) {
        return new JsonException("line " + line + ", column " + column + ": " + cause, true);
    }
}
