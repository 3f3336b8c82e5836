package consul.launcher.common.settings;

import consul.launcher.common.log.SecretMasker;
import consul.launcher.common.text.WordSplitter;
import consul.launcher.common.variable.Problem;
import consul.launcher.common.variable.Reading;
import consul.launcher.common.variable.Variable;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Reads `CONSUL_RETRY_JOIN`: addresses, or `provider=…` strings in quotes, separated by white space or commas,
/// each with or without `-retry-join` in front. Consul accepts any text here, and then logs for ever that it can't
/// resolve it.
final class RetryJoinParser {

    private static final Set<String> JOIN_FLAGS = Set.of("-retry-join", "--retry-join", "-join", "--join");
    private static final String FLAG_REMEDY = "give addresses without flags, and other flags as arguments";

    /// An address with Consul's RPC or HTTP port, which users mistake for the gossip port. The end of a bare IPv6
    /// address is no port.
    private static final Pattern OTHER_PORT = Pattern.compile("([^:=]*|\\[.*]):(8300|8500)");

    private final Variable<?> source;
    private final List<String> entries = new ArrayList<>();
    private final List<Problem> problems = new ArrayList<>();

    private RetryJoinParser(Variable<?> source) {
        this.source = source;
    }

    /// The usable entries, and a problem for each of the others.
    static Reading<List<String>> parse(Variable<?> source, String text) {
        Iterator<String> words;
        try {
            // No comma may cut a password, as one could if an @ is outside quotes, or a quote is inside a word.
            boolean hasLogin = text.contains("://") && text.contains("@");
            String emptied = text.replaceAll("\"(?:\\\\.|[^\"])*+\"?|'[^']*'?", "'");
            boolean mayBeCut = hasLogin && emptied.matches("(?s).*(@|'[^\\s,]|[^\\s,=]').*");
            words = (mayBeCut ? WordSplitter.split(text) : WordSplitter.splitList(text)).iterator();
        } catch (IllegalArgumentException e) {
            return Reading.refused(source.problem("can't be split into words: " + e.getMessage()));
        }
        RetryJoinParser parser = new RetryJoinParser(source);
        while (words.hasNext()) {
            String word = words.next();
            if (word.startsWith("-")) {
                parser.readFlag(word, words);
            } else {
                parser.readEntry(word);
            }
        }
        return new Reading<>(Optional.of(List.copyOf(parser.entries)), parser.problems);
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

    private void readFlag(String word, Iterator<String> rest) {
        String[] nameAndValue = word.split("=", 2);
        String name = nameAndValue[0];
        boolean includesValue = nameAndValue.length == 2;
        if (!includesValue && !rest.hasNext()) {
            refuse("has the flag '" + name + "' with nothing to join behind it", FLAG_REMEDY);
        } else if (!JOIN_FLAGS.contains(name)) {
            refuse("has the flag '" + name + "'", FLAG_REMEDY);
        } else if (includesValue) {
            readEntry(nameAndValue[1]);
        } else {
            readEntry(rest.next());
        }
    }

    private void readEntry(String entry) {
        if (entry.isBlank()) {
            refuse("has an empty entry", "remove the quotes with nothing in them");
        } else if (isTemplateOrProvider(entry)) {
            entries.add(entry);
        } else if (entry.matches("(?s)[^=]*://.*")) {
            refuse(
                    "has the URL '" + SecretMasker.url(entry) + "', but agents join by gossip",
                    "give host or host:8301");
        } else if (entry.contains("=")) {
            // The value may be a secret key, so only its name is shown.
            String key = SecretMasker.url(entry.substring(0, entry.indexOf('=')));
            refuse(
                    "has '" + key + "=…' as an entry of its own",
                    "put the whole provider string in quotes: \"provider=aws tag_key=… tag_value=…\"");
        } else if (entry.contains(";") || entry.contains("(")) {
            refuse(
                    "has '" + SecretMasker.url(entry) + "' as one address",
                    "give bare addresses, separated by spaces or commas");
        } else {
            // Quotes may have joined several addresses.
            Stream.of(entry.split("[\\s,]+"))
                    .filter(address -> !address.isEmpty())
                    .forEach(entries::add);
        }
    }

    private static boolean isTemplateOrProvider(String entry) {
        return entry.contains("{{") || entry.contains("provider=") || entry.contains("\"provider\"");
    }

    private void refuse(String fault, String remedy) {
        problems.add(source.problem(fault, remedy));
    }
}
