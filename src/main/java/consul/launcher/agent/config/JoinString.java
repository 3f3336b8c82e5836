package consul.launcher.agent.config;

import consul.launcher.common.settings.AgentSettings;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A `-retry-join` for cloud auto-join, in go-discover's form: `provider=aws tag_key=Role tag_value="a b"`.
/// <https://github.com/hashicorp/go-discover/blob/master/config.go>
public final class JoinString {

    private static final String WORD = "(\"(?:[^\"\\\\]|\\\\[\"\\\\])*+\"|[^ =\"][^ =]*+)";
    private static final Pattern PAIR = Pattern.compile(" *+" + WORD + " *+= *+" + WORD);

    /// A value of an EC2 filter without wildcards: each `*` and `?` is escaped.
    private static final Pattern LITERAL = Pattern.compile("(?:[^*?\\\\]|\\\\[*?\\\\])++");

    private final Map<String, String> values;

    private JoinString(Map<String, String> values) {
        this.values = values;
    }

    /// Whether Consul treats the entry as a cloud auto-join string, and not as an address.
    public static boolean isOne(String entry) {
        return entry.contains("provider=");
    }

    /// An entry that can't be read has no values.
    public static JoinString parse(String entry) {
        String text = entry.strip();
        Map<String, String> values = new HashMap<>();
        Matcher pair = PAIR.matcher(text);
        for (int at = 0; at < text.length(); at = pair.end()) {
            if (!pair.region(at, text.length()).lookingAt()) {
                return new JoinString(Map.of());
            }
            values.put(unquoted(pair.group(1)), unquoted(pair.group(2)));
        }
        return new JoinString(values);
    }

    /// The string that finds the instances with a tag. It spells out go-discover's defaults, since current
    /// Consul logs them as "not supported" when they are left out.
    public static String of(AgentSettings.Tag tag, String addressType) {
        return "provider=aws tag_key=" + quoted(tag.key()) + " tag_value=" + quoted(tag.filter())
                + " service=ec2 addr_type=" + addressType;
    }

    /// Whether it searches EC2 instances, and not ECS tasks or another cloud.
    public boolean searchesEc2() {
        return "aws".equals(values.get("provider")) && !"ecs".equals(values.get("service"));
    }

    /// The tag that it searches for; empty if a part is missing, or the value has a wildcard.
    public Optional<AgentSettings.Tag> tag() {
        String key = values.getOrDefault("tag_key", "");
        String value = values.getOrDefault("tag_value", "");
        if (key.isEmpty() || !LITERAL.matcher(value).matches()) {
            return Optional.empty();
        }
        var asWritten = new AgentSettings.Tag(key, value);
        return Optional.of(asWritten.isPattern() ? asWritten : new AgentSettings.Tag(key, unescaped(value)));
    }

    public boolean hasEndpoint() {
        return values.containsKey("endpoint");
    }

    public Optional<String> region() {
        return Optional.ofNullable(values.get("region"));
    }

    /// Puts a value in double quotes if go-discover would split or trim it without them.
    public static String quoted(String value) {
        return value.matches("[^\"\\\\=\\s\\p{Z}]+") ? value : '"' + value.replaceAll("[\"\\\\]", "\\\\$0") + '"';
    }

    private static String unquoted(String word) {
        return word.startsWith("\"") ? unescaped(word.substring(1, word.length() - 1)) : word.strip();
    }

    private static String unescaped(String text) {
        return text.replaceAll("\\\\(.)", "$1");
    }
}
