package consul.launcher.agent.config;

import com.fasterxml.jackson.databind.JsonNode;
import consul.launcher.common.json.Json;
import consul.launcher.common.json.JsonException;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Environment;
import consul.launcher.common.variable.Problem;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// A text of Consul's configuration, parsed.
///
/// @param values the values by their paths, such as `8500` for `ports.http`. A list is represented by its last element,
///     which shows that it isn't empty
/// @param retryJoin every entry of the list `retry_join`
public record ConfigurationText(Map<String, String> values, List<String> retryJoin) {

    /// Above the longest path that the launcher reads: `node_meta.` and a key of 128 characters.
    private static final int LONGEST_PATH = 150;

    /// More values could fill the launcher's heap. Consul has a few hundred keys, and the elements of a list share one
    /// key.
    private static final int MOST_VALUES = 20_000;

    enum Format {
        JSON,
        HCL
    }

    /// A text is no JSON object, so Consul is sure to refuse it. Consul may accept a text with any other
    /// [ParseException]: it has no limits of size, and its parser of HCL overlooks some mistakes.
    static final class InvalidJsonException extends ParseException {

        private static final long serialVersionUID = 1;

        InvalidJsonException(@Nullable String message) {
            super(message, 0);
        }
    }

    /// Checks `CONSUL_LOCAL_CONFIG` as an agent with these flags reads it: as JSON, unless `-config-format=hcl`.
    public static Optional<Problem> checkForAgent(String text, List<String> flags) {
        boolean hcl = AgentArguments.parse(flags).configFormat().equals("hcl");
        return check(text, hcl ? Format.HCL : Format.JSON);
    }

    /// Checks `CONSUL_LOCAL_CONFIG` for a command other than `agent`. That command may start an agent with either
    /// format, so HCL is accepted too.
    public static Optional<Problem> checkForOtherCommand(String text, List<String> flags) {
        boolean anyFormat = AgentArguments.parse(flags).configFormat().isEmpty();
        boolean looksLikeJson = text.stripLeading().startsWith("{");
        if (anyFormat && !looksLikeJson && check(text, Format.HCL).isEmpty()) {
            return Optional.empty();
        }
        return checkForAgent(text, flags);
    }

    private static Optional<Problem> check(String text, Format format) {
        if (text.indexOf(Environment.UNREADABLE) >= 0) {
            return Optional.of(Environment.notUtf8(Variables.CONSUL_LOCAL_CONFIG));
        }
        try {
            read(text, format);
            return Optional.empty();
        } catch (ParseException e) {
            String json = text.matches("(?s)[\"{\\s]*+\\\\.*") ? "undo its backslash escapes" : "give one JSON object";
            String remedy = format == Format.HCL ? "correct it" : json;
            return Optional.of(
                    new Problem("CONSUL_LOCAL_CONFIG is not valid " + format + ": " + e.getMessage(), remedy));
        }
    }

    /// @throws ParseException with a message such as `line 3, column 7: expected a key`, which quotes nothing
    static ConfigurationText read(String text, Format format) throws ParseException {
        refuseMarkAndUtf16(text, format);
        List<String> retryJoin = new ArrayList<>();
        Map<String, String> values = new HashMap<>();
        BiConsumer<String, String> collector = (path, value) -> {
            if (values.size() + retryJoin.size() > MOST_VALUES) {
                return;
            }
            values.put(path, value);
            if (path.equals("retry_join")) {
                retryJoin.add(value);
            }
        };
        if (format == Format.HCL) {
            HclReader.read(text, collector);
        } else {
            readJson(text, collector);
        }
        if (values.size() + retryJoin.size() > MOST_VALUES) {
            throw new ParseException("it has more than " + MOST_VALUES + " different keys and addresses to join", 0);
        }
        return new ConfigurationText(values, retryJoin);
    }

    /// Consul refuses both, and an editor shows neither. UTF-16 has a NUL byte in its first character.
    private static void refuseMarkAndUtf16(String text, Format format) throws ParseException {
        if (text.startsWith("\uFEFF") || text.lastIndexOf('\0', 3) >= 0) {
            String message = "line 1, column 1: a byte-order mark or UTF-16 (save the text as UTF-8 without a mark)";
            throw format == Format.JSON ? new InvalidJsonException(message) : new ParseException(message, 0);
        }
    }

    private static void readJson(String text, BiConsumer<String, String> values) throws ParseException {
        try {
            collect("", Json.parseObject(text), values);
        } catch (JsonException e) {
            throw e.isSyntaxError() ? new InvalidJsonException(e.getMessage()) : new ParseException(e.getMessage(), 0);
        }
    }

    /// Consul treats a list that holds one object like the object itself.
    private static void collect(String path, JsonNode node, BiConsumer<String, String> values) {
        if (node.isObject()) {
            node.forEachEntry((key, member) -> collect(path(path, key), member, values));
        } else if (node.isArray()) {
            node.forEach(element -> collect(path, element, values));
        } else if (node.isValueNode() && !node.isNull()) {
            values.accept(path, node.asText());
        }
    }

    /// The path of a key inside an object. Consul ignores the case of its own keys, not of node metadata.
    ///
    /// @param parent the object's path, empty for the whole text
    static String path(String parent, String key) {
        String name = parent.equals("node_meta") ? key : key.toLowerCase(Locale.ROOT);
        String path = parent.isEmpty() ? name : parent + "." + name;
        // Truncated, since each member of an object gets a copy of the object's path.
        return path.substring(0, Math.min(path.length(), LONGEST_PATH));
    }

    /// Reads a whole number as JSON and HCL write one: also `3.0`, `3e0`, `0x3` and, as Go has it, `03`.
    static Optional<Integer> wholeNumber(String text) {
        try {
            double value = text.matches("-?0[0-9xX].*") ? Integer.decode(text) : Double.parseDouble(text);
            return value == (int) value ? Optional.of((int) value) : Optional.empty();
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }
}
