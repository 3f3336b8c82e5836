package consul.launcher.host.container;

import consul.launcher.common.files.DirectoryListing;
import consul.launcher.common.text.IpAddress;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import okhttp3.HttpUrl;

/// The network interfaces of the machine, or of the container's network namespace. An interface that can't be read
/// counts as having no address.
///
/// @param runner for `ip`
public record NetworkInterfaces(CommandRunner runner) {

    /// The interface's address for an agent: its first IPv4 one, else its first IPv6 one that isn't link-local.
    public Optional<String> address(String name) {
        try {
            NetworkInterface found = NetworkInterface.getByName(name);
            if (found == null) {
                found = NetworkInterface.getByIndex(index(name));
            }
            return found == null ? Optional.empty() : firstAddress(found);
        } catch (IOException | NumberFormatException e) {
            return Optional.empty();
        }
    }

    /// The kernel's number of an interface by any of its names. The JDK doesn't know alternative names, `ip` does.
    private int index(String name) throws IOException {
        String output =
                runner.run(List.of("ip", "-o", "link", "show", "dev", name)).output();
        return Integer.parseInt(output.substring(0, Math.max(0, output.indexOf(':'))));
    }

    List<String> names() {
        try {
            return NetworkInterface.networkInterfaces()
                    .map(NetworkInterface::getName)
                    .sorted()
                    .toList();
        } catch (SocketException e) {
            return List.of("unknown (" + e.getMessage() + ")");
        }
    }

    /// The addresses of the interfaces that are up, except for the link-local ones of IPv6.
    public static List<InetAddress> addresses() {
        List<InetAddress> addresses = new ArrayList<>();
        try {
            for (NetworkInterface each : NetworkInterface.networkInterfaces().toList()) {
                if (each.isUp()) {
                    each.inetAddresses().forEach(addresses::add);
                }
            }
        } catch (SocketException e) {
            // An interface that can't be read counts as having no address.
        }
        addresses.removeIf(address -> address instanceof Inet6Address && address.isLinkLocalAddress());
        return addresses;
    }

    /// Whether an address, IPv4 or IPv6, is one that can be listened on here.
    public static boolean has(String address) {
        try {
            InetAddress literal = InetAddress.ofLiteral(address);
            // The whole of 127.0.0.0/8 is local, although the interface lists only one address.
            return literal.isLoopbackAddress() || NetworkInterface.getByInetAddress(literal) != null;
        } catch (IllegalArgumentException | SocketException e) {
            return false;
        }
    }

    /// Whether an address belongs to a network device, and not to a virtual interface. A container has such an address
    /// only with host networking, or as an ECS task in awsvpc mode.
    public boolean isOnPhysicalInterface(String address) {
        try {
            NetworkInterface found = NetworkInterface.getByInetAddress(InetAddress.ofLiteral(address));
            return found != null && Files.exists(Path.of("/sys/class/net", found.getName(), "device"));
        } catch (IllegalArgumentException | SocketException e) {
            return false;
        }
    }

    /// Whether only other interfaces than this one lead to the container's host, as beside an overlay network. Ports
    /// are published only at the interface that does.
    ///
    /// @param addressOrName one of the interface's addresses, or its name
    public boolean isBesideRouteToHost(String addressOrName) {
        List<InetAddress> sources = Routes.sourcesTowardsHost();
        Optional<InetAddress> address = IpAddress.parse(addressOrName);
        try {
            NetworkInterface own = address.isPresent()
                    ? NetworkInterface.getByInetAddress(address.get())
                    : NetworkInterface.getByName(addressOrName);
            return !sources.isEmpty() && own != null && own.inetAddresses().noneMatch(sources::contains);
        } catch (SocketException e) {
            return false;
        }
    }

    /// Whether the interfaces are a host's, and not a container's own: one is a network device, or a bridge such as
    /// Docker's. They are read from sysfs, since the JDK leaves out a device without an address, as in a bond.
    ///
    /// @param sys where sysfs is mounted
    public static boolean areOfHost(Path sys) {
        try {
            return DirectoryListing.of(sys.resolve("class/net")).stream()
                    .anyMatch(each -> Files.exists(each.resolve("device")) || Files.exists(each.resolve("bridge")));
        } catch (IOException e) {
            return false;
        }
    }

    /// The JDK lists an interface's addresses in the reverse of the kernel's order (`addif` in its NetworkInterface.c
    /// puts each in front), so the kernel's first one, which `ip addr` shows first, is the last here.
    private static Optional<String> firstAddress(NetworkInterface network) {
        List<InterfaceAddress> addresses = network.getInterfaceAddresses().reversed();
        for (InterfaceAddress each : addresses) {
            if (each.getAddress() instanceof Inet4Address ipv4) {
                return Optional.of(ipv4.getHostAddress());
            }
        }
        for (InterfaceAddress each : addresses) {
            if (each.getAddress() instanceof Inet6Address ipv6 && !ipv6.isLinkLocalAddress()) {
                return Optional.of(shortened(ipv6));
            }
        }
        return Optional.empty();
    }

    /// By RFC 5952, with `::` for the longest run of zeros: `2001:db8::7`, where the JDK has `2001:db8:0:0:0:0:0:7`.
    public static String shortened(Inet6Address address) {
        String withoutZone = address.getHostAddress().replaceFirst("%.*", "");
        return new HttpUrl.Builder().scheme("http").host(withoutZone).build().host();
    }
}
