package consul.launcher.agent.command;

import consul.launcher.agent.version.ConsulVersion;
import consul.launcher.common.variable.Sourced;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Facts about this machine that derived flags depend on.
///
/// @param hasAddress whether an address is on one of this network namespace's interfaces
/// @param isOnPhysicalInterface whether an address belongs to a network device and not to a virtual interface, as with
///     host networking
/// @param isBesideRouteToHost whether the interface with this address or name doesn't lead to the container's host
/// @param network what is known of the agent's network if no metadata describes it
/// @param hasNodeId whether the data directory has a node id
/// @param name the host name
/// @param data the agent's data directory
/// @param foundServers the addresses of servers that the launcher knows, where Consul may be unable to ask EC2
/// @param reportedVersion of the Consul binary; asked only where a flag depends on it
public record Host(
        Predicate<String> hasAddress,
        Predicate<String> isOnPhysicalInterface,
        Predicate<String> isBesideRouteToHost,
        Network network,
        boolean hasNodeId,
        String name,
        Path data,
        Sourced<List<String>> foundServers,
        Supplier<Optional<ConsulVersion>> reportedVersion) {

    /// Assumes the newest Consul if the binary doesn't report its version.
    ConsulVersion version() {
        return reportedVersion.get().orElse(ConsulVersion.NEWEST);
    }

    public enum Network {
        /// Metadata or the advertise address shows whose network it is, or it is the container's own.
        ORDINARY,
        /// The network of a host that gives no metadata. It may have no security group.
        UNKNOWN_HOST,
        /// The network of a host, and `CONSUL_METADATA` is `none`.
        HOST_WITHOUT_METADATA
    }
}
