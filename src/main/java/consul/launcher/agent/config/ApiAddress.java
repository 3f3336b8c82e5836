package consul.launcher.agent.config;

import consul.launcher.common.settings.ApiAddressParser;
import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.settings.ConsulApiSettings.Address;
import consul.launcher.common.text.IpAddress;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/// Where an agent's HTTP API listens, by its own command line and configuration.
///
/// @param listening the addresses as they are written: a list, or a template that only Consul can resolve
public record ApiAddress(boolean https, String listening, int port) {

    private static final String LOOPBACK = "127.0.0.1";

    /// @param requiresTls whether to use TLS: at the HTTPS port, or at the HTTP port if there is no HTTPS port, as
    ///     Consul's CLI does with `CONSUL_HTTP_SSL`
    /// @return empty if the agent has no port for the API
    public static Optional<ApiAddress> of(ExplicitSettings settings, boolean requiresTls) {
        int http = settings.port("-http-port", "ports.http", ConsulApiSettings.PORT);
        int https = settings.port("-https-port", "ports.https", -1);
        if (https > 0 && (requiresTls || http <= 0)) {
            return Optional.of(new ApiAddress(true, listening(settings, "addresses.https"), https));
        }
        if (http > 0) {
            return Optional.of(new ApiAddress(requiresTls, listening(settings, "addresses.http"), http));
        }
        return Optional.empty();
    }

    private static String listening(ExplicitSettings settings, String key) {
        String own = settings.value(key).orElse("");
        if (Addresses.words(own).isEmpty()) {
            return settings.value(ConsulOption.CLIENT).orElse(LOOPBACK);
        }
        return own;
    }

    public boolean isTemplate() {
        return listening.contains("{{");
    }

    /// The first address of the list. Empty for a template, and for what is neither an address nor a name.
    public Optional<Address> literal() {
        List<String> addresses = Addresses.words(listening);
        if (addresses.isEmpty() || isTemplate() || listening.contains("\0")) {
            return Optional.empty();
        }
        String first = addresses.getFirst();
        if (first.startsWith("unix://")) {
            return ApiAddressParser.parse(first, false);
        }
        Optional<InetAddress> address = IpAddress.parse(first);
        if (address.isEmpty()) {
            return first.matches("[\\w.-]+") ? Optional.of(at(first)) : Optional.empty();
        }
        if (address.get().isAnyLocalAddress()) {
            return Optional.of(at(address.get() instanceof Inet6Address ? "::1" : LOOPBACK));
        }
        return Optional.of(at(first.replace("[", "").replace("]", "")));
    }

    /// The best of the addresses that a template has resolved to. Loopback is preferred, since certificates are valid
    /// for it.
    public Optional<Address> among(List<InetAddress> sockets) {
        for (InetAddress socket : sockets) {
            // Go opens one socket for IPv4 and IPv6 where it listens at every address.
            if (socket.isAnyLocalAddress() || socket.getHostAddress().equals(LOOPBACK)) {
                return Optional.of(atLoopback());
            }
        }
        return sockets.stream().findFirst().map(socket -> at(socket.getHostAddress()));
    }

    public Address atLoopback() {
        return at(LOOPBACK);
    }

    private Address at(String host) {
        return new Address.Tcp(https, host, port);
    }
}
