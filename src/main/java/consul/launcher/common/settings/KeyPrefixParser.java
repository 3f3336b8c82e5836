package consul.launcher.common.settings;

import consul.launcher.common.variable.Cleaning;
import consul.launcher.common.variable.Reading;
import consul.launcher.common.variable.Variable;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads a list of KV prefixes, separated by commas or line breaks. A JSON list arrives here as prefixes in quotes.
/// Spaces separate nothing, since a key may contain them, and a truncated prefix would allow more keys.
public final class KeyPrefixParser {

    /// What to do about a value that can be read in two ways.
    public static final String UNAMBIGUOUS_FORM =
            "separate prefixes by commas, or give a JSON list, such as [\"config/\", \"my app/\"]";

    /// A prefix in quotes, or else all that stands before the next comma.
    private static final Pattern ENTRY = Pattern.compile("(?<quoted>\"[^\"]*+\"|'[^']*+')(?![^,\\s])|[^,\\s][^,\\v]*+");

    /// Without quotes, a prefix may have a space only inside a path that ends with a slash.
    private static final Pattern UNCLEAR = Pattern.compile("[;']|/\\h|^\\H*+\\h.*+(?<!/)$");

    /// Consul's keys begin without a slash, and its rules have no wildcards, so such a prefix would allow nothing. The
    /// other refused characters have a meaning in a policy's text, or in the list.
    private static final Pattern PREFIX = Pattern.compile("(?!/)[^*,\"\\\\${}\\p{Cc}]++");

    private KeyPrefixParser() {}

    static Reading<List<String>> parse(Variable<?> source, String text) {
        List<String> prefixes = new ArrayList<>();
        Matcher entry = ENTRY.matcher(text);
        while (entry.find()) {
            String quoted = entry.group("quoted");
            String prefix = quoted != null ? Cleaning.unquoted(quoted) : Cleaning.strip(entry.group());
            if (prefix.isEmpty()) {
                continue;
            }
            if (!PREFIX.matcher(prefix).matches()) {
                return Reading.refused(source.problem("has '" + prefix + "', which is no prefix of keys"));
            }
            if (quoted == null && UNCLEAR.matcher(prefix).find()) {
                String fault = "has '" + prefix + "', which may be one prefix or several";
                return Reading.refused(source.problem(fault, UNAMBIGUOUS_FORM));
            }
            prefixes.add(prefix);
        }
        return Reading.of(List.copyOf(prefixes));
    }
}
