package consul.launcher.command;

import consul.launcher.command.ExplicitSettings.Setting;
import consul.launcher.config.ConsulApiSettings;
import consul.launcher.config.ConsulApiSettings.Address;
import java.util.List;
import java.util.Optional;

/// Where an agent's HTTP API listens, by its own command line and configuration.
public final class ApiAddress {

    private static final String LOOPBACK = "127.0.0.1";

    private ApiAddress() {}

    /// @param arguments what follows `agent` on its command line
    /// @param requiresTls whether to speak TLS: to the port for HTTPS, or where it has none to that for HTTP, as
    ///     Consul's own client does with `CONSUL_HTTP_SSL`
    /// @return empty if it has no HTTP API at all, or listens at an address that only itself can work out
    public static Optional<Address> of(List<String> arguments, boolean requiresTls) {
        ExplicitSettings settings = ExplicitSettings.of(arguments);
        int http = port(settings.find("-http-port", "ports.http"), ConsulApiSettings.PORT);
        int https = port(settings.find("-https-port", "ports.https"), -1);
        if (https > 0 && (requiresTls || http <= 0)) {
            return address(settings, "addresses.https", true, https);
        }
        return http > 0 ? address(settings, "addresses.http", requiresTls, http) : Optional.empty();
    }

    private static Optional<Address> address(ExplicitSettings settings, String key, boolean https, int port) {
        String clientAddress = settings.value(ConsulOption.CLIENT).orElse(LOOPBACK);
        String listening = settings.value(key).orElse(clientAddress).strip();
        // With an empty address Consul doesn't listen, and only Consul can resolve a template.
        if (listening.isEmpty() || listening.contains("{{")) {
            return Optional.empty();
        }
        String first = listening.split(" ", 2)[0];
        if (first.startsWith("unix://")) {
            return ConsulApiSettings.parse(first, false);
        }
        String host = switch (first) {
            case "0.0.0.0" -> LOOPBACK;
            case "::", "[::]" -> "::1";
            default -> first.startsWith("[") ? first.substring(1, first.length() - 1) : first;
        };
        return Optional.of(new Address.Tcp(https, host, port));
    }

    /// A number that Consul refuses counts as none: there is nothing to find.
    private static int port(Optional<Setting> setting, int otherwise) {
        String port = setting.map(Setting::value).orElse("").strip();
        return port.matches("-?[0-9]{1,9}") ? Integer.parseInt(port) : otherwise;
    }
}
