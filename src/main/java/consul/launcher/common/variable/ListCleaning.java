package consul.launcher.common.variable;

import consul.launcher.common.json.Json;
import consul.launcher.common.json.JsonException;
import consul.launcher.common.text.WordSplitter;
import java.util.List;
import java.util.stream.Collectors;

/// The part of [Cleaning] for values of several words: a comment, quotes around the whole, and brackets.
final class ListCleaning {

    private ListCleaning() {}

    /// A text for [WordSplitter].
    static String of(String text) {
        try {
            String list = unquoted(Cleaning.strip(WordSplitter.withoutComments(text)));
            return isInBrackets(list) ? withoutBrackets(list) : list;
        } catch (IllegalArgumentException e) {
            // A quote isn't closed, which the variable's parser reports.
            return text;
        }
    }

    private static String unquoted(String text) {
        if (!startsWithQuote(text) || !text.endsWith(text.substring(0, 1))) {
            return text;
        }
        String inner = Cleaning.inner(text);
        if (text.startsWith("\"")) {
            inner = inner.replace("\\\"", "\"");
        }
        boolean enclosesAll = WordSplitter.splitList(text).size() == 1;
        return enclosesAll && !needsQuotes(inner) ? Cleaning.strip(inner) : text;
    }

    /// Whether the text is one word and needs its quotes: a `provider=…` string, or one flag with its value.
    private static boolean needsQuotes(String text) {
        String[] nameAndValue = text.strip().split("=", 2);
        String name = Cleaning.unquoted(nameAndValue[0]);
        if (nameAndValue.length < 2 || !name.matches("[\\w-]+")) {
            return false;
        }
        if (!name.startsWith("-")) {
            return true;
        }
        String value = nameAndValue[1];
        List<String> words = WordSplitter.split(value);
        boolean hasMoreFlags = words.stream().skip(1).anyMatch(word -> word.startsWith("-"));
        boolean isOneTemplate = words.size() == 1 && value.startsWith("{{");
        return !hasMoreFlags && !isOneTemplate && !startsWithQuote(value);
    }

    /// A list as JSON, HCL or YAML has it. IPv6 addresses are in brackets too.
    private static boolean isInBrackets(String text) {
        if (!text.startsWith("[") || !text.endsWith("]")) {
            return false;
        }
        String first = text.substring(1, text.indexOf(']'));
        return !first.matches("\\p{XDigit}*+:\\p{XDigit}*+:[\\w:.%-]*+");
    }

    private static String withoutBrackets(String list) {
        try {
            // Terraform's jsonencode escapes characters such as &.
            return Json.list(list, Json::text).stream()
                    .map(ListCleaning::quoted)
                    .collect(Collectors.joining(" "));
        } catch (JsonException e) {
            // Every variable's parser splits at commas.
            return Cleaning.inner(list);
        }
    }

    private static String quoted(String word) {
        return '"' + word.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    private static boolean startsWithQuote(String text) {
        return text.startsWith("\"") || text.startsWith("'");
    }
}
