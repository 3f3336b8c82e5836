package consul.launcher.testkit;

/// The addresses of an instance, and which of them its agent advertises. Dual stack needs an [InstanceNetwork], since
/// the agent is bound to `::`.
public enum IpStack {
    /// One address, of IPv4 or IPv6.
    SINGLE,
    /// Both addresses. The agent advertises IPv6, which is the launcher's choice for a new server.
    DUAL,
    /// Both addresses. The agent advertises IPv4, as does a server whose data has that address.
    DUAL_AT_IPV4;

    /// The IPv6 address that goes with an address of 127.0.0.0/8, as Consul writes it. Each /24 has a /64.
    static String ipv6Of(String ipv4) {
        return ipv4.replaceFirst("127[.](\\d+)[.](\\d+)[.]", "2001:db8:a$1:a$2::");
    }
}
