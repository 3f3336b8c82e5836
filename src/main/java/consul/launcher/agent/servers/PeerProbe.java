package consul.launcher.agent.servers;

import java.util.Comparator;
import java.util.List;
import java.util.Map;

/// What can be found out without an ACL token about the raft data at an address, the most telling result first.
public enum PeerProbe {
    HAS_PEERS,
    /// `/v1/status/peers` is empty.
    NO_PEERS,
    /// The HTTP API doesn't answer, but the servers' RPC port takes a connection.
    RPC_ONLY,
    /// The gossip port accepts a connection, but the RPC port refuses it. A server opens its RPC port first, so this is
    /// a client.
    CLIENT,
    SILENT;

    /// The most telling result at the addresses of one host.
    ///
    /// @param probes by address
    public static PeerProbe at(List<String> addresses, Map<String, PeerProbe> probes) {
        return addresses.stream()
                .map(address -> probes.getOrDefault(address, SILENT))
                .min(Comparator.naturalOrder())
                .orElse(SILENT);
    }
}
