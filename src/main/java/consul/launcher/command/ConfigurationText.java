package consul.launcher.command;

import com.fasterxml.jackson.databind.JsonNode;
import consul.launcher.config.Environment;
import consul.launcher.config.Problem;
import consul.launcher.json.Json;
import consul.launcher.json.JsonException;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/// A text of Consul's configuration, in JSON or HCL, read into its values by their paths: `ports.http` is `8500`. Of
/// a list the last value stands for all, since it only matters whether there is one.
public final class ConfigurationText {

    private ConfigurationText() {}

    /// What is wrong with the text of `CONSUL_LOCAL_CONFIG`, in the format in which Consul will read `local.json`:
    /// JSON, unless `-config-format=hcl` is given (rule 9).
    ///
    /// @param flags the command's
    /// @param isAgent if not, the command may start an agent of its own with any format, so HCL is taken too
    public static Optional<Problem> check(String text, List<String> flags, boolean isAgent) {
        String format = AgentArguments.parse(flags).last("config-format").orElse("");
        boolean anyFormat = !isAgent && format.isEmpty() && !text.stripLeading().startsWith("{");
        return check(text, format.equals("hcl"))
                .filter(_ -> !anyFormat || check(text, true).isPresent());
    }

    private static Optional<Problem> check(String text, boolean hcl) {
        if (text.indexOf(Environment.UNREADABLE) >= 0) {
            return Optional.of(Environment.notUtf8("CONSUL_LOCAL_CONFIG"));
        }
        try {
            read(text, hcl);
            return Optional.empty();
        } catch (ParseException e) {
            return Optional.of(new Problem(
                    "CONSUL_LOCAL_CONFIG is not valid " + (hcl ? "HCL: " : "JSON: ") + e.getMessage(),
                    hcl ? "correct it" : "give one JSON object"));
        }
    }

    /// @throws ParseException with a message such as `line 3, column 7: expected a key`, which quotes nothing
    static Map<String, String> read(String text, boolean hcl) throws ParseException {
        return read(text, hcl, new ArrayList<>());
    }

    /// @param retryJoin gets every entry of the list `retry_join`
    static Map<String, String> read(String text, boolean hcl, List<String> retryJoin) throws ParseException {
        Map<String, String> values = new HashMap<>();
        BiConsumer<String, String> collector = (path, value) -> {
            values.put(path, value);
            if (path.equals("retry_join")) {
                retryJoin.add(value);
            }
        };
        if (hcl) {
            HclReader.read(text, collector);
        } else {
            readJson(text, collector);
        }
        return values;
    }

    private static void readJson(String text, BiConsumer<String, String> values) throws ParseException {
        try {
            collect("", Json.parseObject(text), values);
        } catch (JsonException e) {
            throw new ParseException(e.getMessage(), 0);
        }
    }

    /// Consul takes a list with one object for the object.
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
        return parent.isEmpty() ? name : parent + "." + name;
    }
}
