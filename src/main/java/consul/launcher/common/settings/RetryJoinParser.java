package consul.launcher.common.settings;

import consul.launcher.common.text.WordSplitter;
import consul.launcher.common.variable.Problem;
import consul.launcher.common.variable.Reading;
import consul.launcher.common.variable.Variable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Reads `CONSUL_RETRY_JOIN`: addresses, or `provider=…` strings in quotes, separated by white space or commas,
/// each with or without `-retry-join` in front. Consul accepts any text here, and then logs for ever that it can't
/// resolve it.
///
/// Wrong quotes can turn a part of a password into a word of its own. So one mistake refuses the whole variable, and
/// the message gives only the word's position.
final class RetryJoinParser {

    private static final Set<String> JOIN_FLAGS = Set.of("-retry-join", "--retry-join", "-join", "--join");
    private static final String FLAG_REMEDY = "give addresses without flags, and other flags as arguments";
    private static final String QUOTE_REMEDY =
            "put each provider string in single quotes, and a value within it in double quotes";

    /// An address with Consul's RPC or HTTP port, which users mistake for the gossip port. The end of a bare IPv6
    /// address is no port.
    private static final Pattern OTHER_PORT = Pattern.compile("([^:=]*|\\[.*]):(8300|8500)");

    /// A provider string whose quotes end before its word does, as the first word of `'a password='b c''`.
    private static final Pattern CUT_SHORT = Pattern.compile("(?s)[^'\"]*+['\"].*[^'\"]");

    private final Variable<?> source;
    private final List<String> words;
    private final List<String> wordsWithQuotes;
    private final List<String> entries = new ArrayList<>();

    private int position;

    private RetryJoinParser(Variable<?> source, String text) {
        this.source = source;
        this.words = WordSplitter.splitList(text);
        this.wordsWithQuotes = WordSplitter.splitListKeepingQuotes(text);
    }

    /// All entries, or else the first mistake.
    static Reading<List<String>> parse(Variable<?> source, String text) {
        try {
            return new RetryJoinParser(source, text).read();
        } catch (IllegalArgumentException e) {
            return Reading.refused(source.problem("can't be split into words: " + e.getMessage()));
        }
    }

    static List<String> warnings(List<String> entries) {
        List<String> warnings = new ArrayList<>();
        for (String entry : entries) {
            if (OTHER_PORT.matcher(entry).matches()) {
                warnings.add(Variables.CONSUL_RETRY_JOIN + " has '" + entry
                        + "', but agents join by gossip, at port 8301 unless it was changed");
            }
        }
        return warnings;
    }

    private Reading<List<String>> read() {
        for (position = 0; position < words.size(); position++) {
            String word = words.get(position);
            Optional<Problem> mistake = word.startsWith("-") ? readFlag(word) : readEntry(word);
            if (mistake.isPresent()) {
                return Reading.refused(mistake.get());
            }
        }
        return new Reading<>(Optional.of(List.copyOf(entries)), List.of());
    }

    private Optional<Problem> readFlag(String word) {
        String[] nameAndValue = word.split("=", 2);
        if (!JOIN_FLAGS.contains(nameAndValue[0])) {
            return mistake("has a flag other than -retry-join in word %d", FLAG_REMEDY);
        }
        if (nameAndValue.length == 2) {
            return readEntry(nameAndValue[1]);
        }
        if (position == words.size() - 1) {
            return mistake("has a flag with nothing to join behind it in word %d", FLAG_REMEDY);
        }
        position++;
        return readEntry(words.get(position));
    }

    private Optional<Problem> readEntry(String entry) {
        if (entry.contains("provider=") || entry.contains("\"provider\"")) {
            return readProvider(entry);
        }
        if (entry.matches("(?s)[^=]*(://|@).*")) {
            return mistake("has a URL or a login in word %d, but agents join by gossip", "give host or host:8301");
        }
        if (entry.contains("{{")) {
            entries.add(entry);
            return Optional.empty();
        }
        return readAddresses(entry);
    }

    private Optional<Problem> readProvider(String entry) {
        boolean isLast = position == words.size() - 1;
        if (!isLast && CUT_SHORT.matcher(wordsWithQuotes.get(position)).matches()) {
            return mistake("has quotes that end within the provider string in word %d", QUOTE_REMEDY);
        }
        entries.add(entry);
        return Optional.empty();
    }

    private Optional<Problem> readAddresses(String entry) {
        if (entry.isBlank()) {
            return mistake("has an empty entry in word %d", "remove the quotes with nothing in them");
        }
        // As the last word of `'a password=' b''`.
        boolean endsWithEmptyQuotes = wordsWithQuotes.get(position).matches("(?s).*(''|\"\")");
        if (endsWithEmptyQuotes || entry.contains("'") || entry.contains("\"")) {
            return mistake("has a stray quote in word %d", QUOTE_REMEDY);
        }
        if (entry.contains("=")) {
            return mistake(
                    "has KEY=VALUE as an entry of its own in word %d",
                    "put the whole provider string in quotes: \"provider=aws tag_key=… tag_value=…\"");
        }
        if (entry.contains(";") || entry.contains("(")) {
            return mistake("has ; or ( in word %d", "give bare addresses, separated by spaces or commas");
        }
        // Quotes may have joined several addresses.
        Stream.of(entry.split("[\\s,]+")).filter(address -> !address.isEmpty()).forEach(entries::add);
        return Optional.empty();
    }

    /// @param fault with `%d` for the number of the current word
    private Optional<Problem> mistake(String fault, String remedy) {
        return Optional.of(source.problem(fault.replace("%d", Integer.toString(position + 1)), remedy));
    }
}
