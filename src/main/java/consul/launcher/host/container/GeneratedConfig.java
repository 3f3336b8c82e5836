package consul.launcher.host.container;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import consul.launcher.common.json.Json;
import consul.launcher.common.variable.Secret;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/// The part of Consul's configuration that comes from the variables for secrets, ACLs and TLS.
///
/// @param settings texts, numbers and booleans that are no secret, by their path, such as `acl.enabled`
/// @param tlsFiles each has one of the names below as its key
/// @param refilled the keys that Consul must read again after the user's files, one of which empties them
public record GeneratedConfig(
        List<Secret> secrets, Map<String, JsonNode> settings, List<Secret> tlsFiles, List<String> refilled) {

    public static final String AUTHORITY = "ca.pem";
    public static final String CERTIFICATE = "cert.pem";
    public static final String KEY = "key.pem";

    /// An empty one, to be filled.
    public GeneratedConfig() {
        this(new ArrayList<>(), new LinkedHashMap<>(), new ArrayList<>(), new ArrayList<>());
    }

    /// The paths of all settings and secrets.
    public List<String> keys() {
        return Stream.concat(secrets.stream().map(Secret::key), settings.keySet().stream())
                .toList();
    }

    public boolean isEmpty() {
        return settings.isEmpty() && secrets.isEmpty();
    }

    List<Secret> secretsAndFiles() {
        return Stream.concat(secrets.stream(), tlsFiles.stream()).toList();
    }

    /// The same entries, with the values that a later reading has for them.
    GeneratedConfig updatedBy(GeneratedConfig later) {
        return new GeneratedConfig(
                updated(secrets, later.secrets), settings, updated(tlsFiles, later.tlsFiles), refilled);
    }

    private static List<Secret> updated(List<Secret> old, List<Secret> later) {
        Map<String, Secret> byKey = new HashMap<>();
        later.forEach(secret -> byKey.put(secret.key(), secret));
        return old.stream()
                .map(secret -> byKey.getOrDefault(secret.key(), secret))
                .toList();
    }

    /// The configuration of these keys.
    String json(List<String> keys) {
        Map<String, JsonNode> values = new HashMap<>(settings);
        secrets.forEach(secret -> values.put(secret.key(), TextNode.valueOf(secret.value())));
        ObjectNode root = Json.newObject();
        keys.forEach(key -> put(root, key, Objects.requireNonNull(values.get(key))));
        return root.toString();
    }

    private static void put(ObjectNode root, String key, JsonNode value) {
        List<String> path = List.of(key.split("[.]"));
        ObjectNode parent = root;
        for (String name : path.subList(0, path.size() - 1)) {
            parent = parent.withObjectProperty(name);
        }
        parent.set(path.getLast(), value);
    }

    /// Lists the entries, without any secret's value.
    @Override
    public String toString() {
        List<String> entries = new ArrayList<>();
        secretsAndFiles().forEach(secret -> entries.add(secret.toString()));
        settings.forEach((key, value) -> entries.add(key + "=" + value.asText()));
        return String.join(", ", entries);
    }
}
