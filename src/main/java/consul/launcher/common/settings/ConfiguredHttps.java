package consul.launcher.common.settings;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import consul.launcher.common.json.Json;
import consul.launcher.common.tls.ListenerFiles;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/// The other servers' HTTPS, as it follows from TLS in the local agent's own configuration. It reaches the operator in
/// `CONSUL_LAUNCHER_CONFIGURED_HTTPS`.
///
/// @param isOptional whether a server may lack HTTPS, as while TLS is being turned on
/// @param serverName the name in each server's certificate, if the configuration guarantees one
/// @param https the files of the local agent's HTTPS listener
/// @param rpc the files of its RPC
public record ConfiguredHttps(
        int port, boolean isOptional, Optional<String> serverName, ListenerFiles https, ListenerFiles rpc) {

    /// For a caller that knows only the port. It can't verify a server, and shows only `CONSUL_CLIENT_CERT`.
    public static ConfiguredHttps withoutFiles(int port) {
        var none = new ListenerFiles(Optional.empty(), Optional.empty(), Optional.empty());
        return new ConfiguredHttps(port, /* isOptional= */ true, Optional.empty(), none, none);
    }

    /// The variable with its value.
    public Map<String, String> variables() {
        return Map.of(Variables.CONSUL_LAUNCHER_CONFIGURED_HTTPS.name(), text());
    }

    /// The variable's value.
    public String text() {
        ObjectNode json = Json.newObject().put("port", port).put("optional", isOptional);
        serverName.ifPresent(name -> json.put("name", name));
        write(https, json.putObject("https"));
        write(rpc, json.putObject("rpc"));
        return json.toString();
    }

    private static void write(ListenerFiles files, ObjectNode json) {
        files.authorities().ifPresent(path -> json.put("authorities", path.toString()));
        files.certificate().ifPresent(path -> json.put("certificate", path.toString()));
        files.key().ifPresent(path -> json.put("key", path.toString()));
    }

    /// Empty for anything but a [#text].
    static Optional<ConfiguredHttps> parse(String text) {
        JsonNode json = Json.objectOrMissing(text);
        if (!json.path("port").isInt()) {
            return Optional.empty();
        }
        return Optional.of(new ConfiguredHttps(
                json.path("port").intValue(),
                json.path("optional").booleanValue(),
                field(json, "name"),
                files(json.path("https")),
                files(json.path("rpc"))));
    }

    private static ListenerFiles files(JsonNode json) {
        return new ListenerFiles(
                field(json, "authorities").map(Path::of),
                field(json, "certificate").map(Path::of),
                field(json, "key").map(Path::of));
    }

    private static Optional<String> field(JsonNode json, String name) {
        return Optional.ofNullable(json.path(name).textValue());
    }
}
