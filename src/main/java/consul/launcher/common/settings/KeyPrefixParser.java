package consul.launcher.common.settings;

import consul.launcher.common.variable.Cleaning;
import consul.launcher.common.variable.Reading;
import consul.launcher.common.variable.Variable;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads a list of KV prefixes, separated by commas or line breaks. A space or a semicolon separates only after a slash
/// or next to a quote, because keys may contain both, and a truncated prefix would allow more keys. Spaces also
/// separate words that each have a slash, unless together they end with one.
public final class KeyPrefixParser {

    /// What to do about a value that can be read in two ways.
    public static final String UNAMBIGUOUS_FORM = "give a JSON list, such as [\"config/\", \"my app/\"]";

    private static final Pattern QUOTED = Pattern.compile("\"([^\"]*+)\"|'([^']*+)'");

    private static final String BEHIND_AN_END = "(?<=[/\"'])[;\\h]++";
    private static final String BEFORE_A_QUOTE = "(?<![;\\h])[;\\h]++(?=[\"'])";

    /// Passes over a text in quotes, so that no separator is found in it.
    private static final Pattern QUOTED_OR_SEPARATOR =
            Pattern.compile(QUOTED + "|(?<separator>[,\\v]|" + BEHIND_AN_END + "|" + BEFORE_A_QUOTE + ")");

    private static final Pattern SPACE = Pattern.compile("\\h++");

    /// A word without quotes that has a slash inside.
    private static final Pattern PATH = Pattern.compile("[^/;\"']++/[^;\"']++");

    /// Consul's keys begin without a slash, and its rules have no wildcards, so such a prefix would allow nothing. The
    /// other refused characters have a meaning in a policy's text, or in the list.
    private static final Pattern PREFIX = Pattern.compile("(?!/)[^*,\"\\\\${}\\p{Cc}]++");

    private KeyPrefixParser() {}

    static Reading<List<String>> parse(Variable<?> source, String text) {
        List<String> prefixes = new ArrayList<>();
        for (String entry : entries(text)) {
            String prefix = QUOTED.matcher(entry).replaceAll("$1$2");
            String bare = QUOTED.matcher(entry).replaceAll("");
            if (prefix.isEmpty()) {
                continue;
            }
            if (!PREFIX.matcher(prefix).matches() || bare.contains("'")) {
                return Reading.refused(source.problem("has '" + prefix + "', which is no prefix of keys"));
            }
            if (!SPACE.matcher(bare).find() || prefix.endsWith("/")) {
                prefixes.add(prefix);
                continue;
            }
            List<String> words = SPACE.splitAsStream(entry).toList();
            if (!words.stream().allMatch(PATH.asMatchPredicate())) {
                String fault = "has '" + prefix + "', which may be one prefix or several";
                return Reading.refused(source.problem(fault, UNAMBIGUOUS_FORM));
            }
            prefixes.addAll(words);
        }
        return Reading.of(List.copyOf(prefixes));
    }

    /// The entries as they are typed, with their quotes. Some are empty.
    private static List<String> entries(String text) {
        List<String> entries = new ArrayList<>();
        int start = 0;
        Matcher part = QUOTED_OR_SEPARATOR.matcher(text);
        while (part.find()) {
            if (part.group("separator") != null) {
                entries.add(Cleaning.strip(text.substring(start, part.start())));
                start = part.end();
            }
        }
        entries.add(Cleaning.strip(text.substring(start)));
        return entries;
    }
}
