package consul.launcher.command;

import java.text.ParseException;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A reader of HCL 1, the language of Consul's `.hcl` files and `-hcl` arguments: keys with values, lists, objects
/// and blocks, nothing evaluated. Terraform's HCL 2 is another language; its parsers refuse what Consul takes.
/// Grammar: <https://github.com/hashicorp/hcl/tree/hcl1>.
///
/// A text that begins with a brace is JSON, which HCL reads by a lenient parser of its own: commas too many in a list
/// are ignored, and an object ends where one is missing, or with the text.
/// <https://github.com/hashicorp/hcl/blob/v1.0.0/json/parser/parser.go>
final class HclReader {

    /// Deeper nesting is no configuration, and would end in a stack overflow.
    private static final int DEEPEST = 100;

    private static final Pattern BLANKS = Pattern.compile("[ \\t\\r\\n]*+");
    private static final Pattern BLANKS_AND_COMMENTS =
            Pattern.compile("(?s)(?:[ \\t\\r\\n]|(?:#|//)[^\\n]*+|/\\*.*?\\*/)*+");
    private static final Pattern WORD = Pattern.compile("[-.\\p{L}\\p{Nd}_](?:(?<=[0-9][eE])\\+|[-.\\p{L}\\p{Nd}_])*+");
    private static final Pattern NUMBER =
            Pattern.compile("-?(?:0[xX]\\p{XDigit}+|(?:[0-9]+\\.?[0-9]*|\\.[0-9]+)(?:[eE][-+]?[0-9]+)?)");
    private static final Pattern JSON_NUMBER = Pattern.compile("(?!-?0[0-9xX])" + NUMBER);
    private static final Pattern HEREDOC =
            Pattern.compile("(?smd)<<-?+([^\\n]*[^\\s])[^\\S\\n]*\\n(.*?)^[^\\S\\n]*\\1[^\\S\\n]*(?=\\n)");

    // Kinds of tokens; a symbol's is its own character.
    private static final char NAME = 'a';
    private static final char STRING = '"';
    private static final char NUMBER_OR_BOOLEAN = '1';
    private static final char NULL = '0';
    private static final char END = '$';

    private final String input;
    private final boolean json;
    private final Matcher matcher;
    private final BiConsumer<String, String> values;
    private int at;
    private int depth;

    // The current token: where it begins, what it is, and its text without quotes and escapes.
    private int start;
    private char kind;
    private String text = "";

    private HclReader(String input, BiConsumer<String, String> values) {
        this.values = values;
        this.input = input;
        this.json = input.stripLeading().startsWith("{");
        this.matcher = BLANKS.matcher(input);
    }

    /// Passes on each value with its path, as [ConfigurationText] has it.
    ///
    /// @throws ParseException with a message such as `line 3, column 7: expected a key`, which quotes nothing
    static void read(String text, BiConsumer<String, String> values) throws ParseException {
        HclReader reader = new HclReader(text, values);
        reader.next();
        if (reader.json) {
            reader.next();
        }
        reader.members("", reader.json ? '}' : END);
    }

    /// Keys with what they hold.
    private void members(String path, char closing) throws ParseException {
        while (kind != closing && !(json && kind == END)) {
            member(path);
            if (kind == ',') {
                next();
            } else if (json) {
                return;
            }
        }
    }

    private void member(String parent) throws ParseException {
        if (kind != NAME && kind != STRING) {
            throw error(kind == END ? "an object is not closed by }" : "expected a key");
        }
        String path = parent;
        int keys = 0;
        for (; kind == NAME || kind == STRING; next()) {
            path = ConfigurationText.path(path, text); // the second is a block's label: service "web" { … }
            keys++;
        }
        if (kind == (json ? ':' : '=') && (json || keys == 1)) {
            next();
        } else if (json ? kind != '}' && kind != END : kind != '{') {
            throw error(json ? "expected a colon after a key" : "expected = or { after a key");
        }
        value(path);
    }

    private void value(String path) throws ParseException {
        if (++depth > DEEPEST) {
            throw error("nested deeper than " + DEEPEST + " levels");
        }
        switch (kind) {
            case STRING, NUMBER_OR_BOOLEAN -> values.accept(path, text);
            case '{' -> {
                next();
                members(path, '}');
            }
            case '[' -> list(path);
            default -> {
                if (!json || (kind != NULL && kind != '}' && kind != END)) {
                    throw error("expected a value: a string in quotes, a number, true, false, a list or an object");
                }
                at = kind == '}' ? start : at; // ends the object, so it is read again
            }
        }
        depth--;
        next();
    }

    /// In JSON, a list inside of another counts as a part of it, and a closing brace ends both.
    private void list(String path) throws ParseException {
        next();
        boolean needsComma = false;
        while (kind != ']') {
            if (kind == ',' || (json && kind == '[')) {
                next();
                needsComma = false;
            } else if (json && kind == '}') {
                at = start;
                return;
            } else if (kind == END || kind == NULL || (needsComma && !json)) {
                throw error("expected a comma, or the list's closing ]");
            } else {
                value(path);
                needsComma = true;
            }
        }
    }

    private void next() throws ParseException {
        take(json ? BLANKS : BLANKS_AND_COMMENTS);
        start = at;
        if (at == input.length()) {
            kind = END;
            return;
        }
        char c = input.charAt(at);
        if ("{}[],".indexOf(c) >= 0 || c == (json ? ':' : '=')) {
            kind = c;
            at++;
        } else if (c == '"') {
            kind = STRING;
            text = string();
        } else if (c == '<' && !json) {
            kind = STRING;
            text = heredoc();
        } else {
            word();
        }
    }

    /// Takes what matches here; false and nothing if it doesn't.
    private boolean take(Pattern pattern) {
        boolean found = matcher.usePattern(pattern).region(at, input.length()).lookingAt();
        at = found ? matcher.end() : at;
        return found;
    }

    private void word() throws ParseException {
        if (!take(WORD)) {
            boolean comment = !json && input.startsWith("/*", at);
            throw error(comment ? "a comment is not closed by */" : "an unexpected character");
        }
        text = matcher.group();
        if (text.equals("true") || text.equals("false")) {
            kind = NUMBER_OR_BOOLEAN;
        } else if (json && text.equals("null")) {
            kind = NULL;
        } else if (Character.isLetter(text.charAt(0)) || text.startsWith("_")) {
            kind = NAME;
            if (json) {
                throw error("a word without quotes");
            }
        } else if ((json ? JSON_NUMBER : NUMBER).matcher(text).matches()) {
            kind = NUMBER_OR_BOOLEAN;
        } else {
            throw error("a number that can't be read");
        }
    }

    /// `<<END` or `<<-END`. The indentation that the second form takes off is kept: no value that matters has lines.
    private String heredoc() throws ParseException {
        if (!take(HEREDOC)) {
            boolean begun = input.startsWith("<<", at) && input.indexOf('\n', at) >= 0;
            throw error(
                    begun
                            ? "a text that starts with << is not closed by its word"
                            : "expected a text that starts with << and a word");
        }
        return matcher.group(2);
    }

    /// Outside JSON a quote inside `${…}` doesn't end the string; what stands there is kept as it is.
    private String string() throws ParseException {
        StringBuilder value = new StringBuilder();
        int braces = 0;
        for (at++; at < input.length(); at++) {
            char c = input.charAt(at);
            if (braces > 0) {
                braces += c == '{' ? 1 : c == '}' ? -1 : 0;
            } else if (c == '"') {
                at++;
                return value.toString();
            } else if (c == '\n') {
                break;
            } else if (c == '\\') {
                value.appendCodePoint(escaped());
                continue;
            } else if (!json && input.startsWith("${", at)) {
                braces = 1;
                at++;
                value.append("${");
                continue;
            }
            value.append(c);
        }
        throw error("a string is not closed by \" on its line");
    }

    /// The character behind a backslash; stays on its last character.
    private int escaped() throws ParseException {
        at++;
        char c = at < input.length() ? input.charAt(at) : ' ';
        int simple = "abfnrtv\\\"".indexOf(c);
        if (simple >= 0) {
            return "\007\b\f\n\r\t\013\\\"".charAt(simple);
        }
        return switch (c) {
            case 'x' -> codePoint(at + 1, 2, 16);
            case 'u' -> codePoint(at + 1, 4, 16);
            case 'U' -> codePoint(at + 1, 8, 16);
            case '0', '1', '2', '3', '4', '5', '6', '7' -> codePoint(at, 3, 8);
            default -> throw error("a string with a backslash that escapes nothing");
        };
    }

    private int codePoint(int begin, int digits, int radix) throws ParseException {
        at = begin + digits - 1;
        try {
            int codePoint = Integer.parseUnsignedInt(input, begin, begin + digits, radix);
            if (Character.isValidCodePoint(codePoint)) {
                return codePoint;
            }
        } catch (NumberFormatException | IndexOutOfBoundsException e) {
            // It is none: said below.
        }
        throw error("a string with an escaped number that is no character");
    }

    /// The current token's place with what is wrong about it.
    private ParseException error(String what) {
        long line = 1 + input.substring(0, start).chars().filter(c -> c == '\n').count();
        int column = start - input.lastIndexOf('\n', start - 1);
        return new ParseException("line " + line + ", column " + column + ": " + what, start);
    }
}
