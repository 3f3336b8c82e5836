package consul.launcher.agent.api;

import com.fasterxml.jackson.databind.JsonNode;
import consul.launcher.common.json.Json;
import consul.launcher.common.json.JsonException;
import consul.launcher.common.tls.ServedCertificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A member of the gossip pool, as this agent sees it: `/v1/agent/members`.
///
/// @param name the node's name
/// @param address its gossip address; its other ports are at the same address
/// @param port the port of gossip
/// @param tags its serf tags, among them `role`, `id`, `dc`, `port`, `raft_vsn`, `expect`, `vsn`
public record Member(String name, String address, int port, Status status, Map<String, String> tags) {

    public Member {
        tags = Map.copyOf(tags);
    }

    /// Serf's numbers for a member's status.
    public enum Status {
        NONE,
        ALIVE,
        LEAVING,
        LEFT,
        FAILED;

        static Status of(long number) {
            return number >= 0 && number < values().length ? values()[(int) number] : NONE;
        }
    }

    static Member of(JsonNode json) throws JsonException {
        Map<String, String> tags = new HashMap<>();
        for (Map.Entry<String, JsonNode> tag : json.path("Tags").properties()) {
            tags.put(tag.getKey(), Json.text(tag.getValue()));
        }
        return new Member(
                Json.text(json, "Name"),
                Json.text(json, "Addr"),
                (int) Json.number(json, "Port"),
                Status.of(Json.number(json, "Status")),
                tags);
    }

    public boolean isServer() {
        return "consul".equals(tags.get("role"));
    }

    public boolean isLiveServer() {
        return isServer() && status == Status.ALIVE;
    }

    /// Whether a server has `-bootstrap`, or `-bootstrap-expect=1`.
    public boolean isInBootstrapMode() {
        return tags.containsKey("bootstrap");
    }

    /// Whether a server has a certificate authority for RPC. It may accept plain RPC all the same.
    public boolean usesTls() {
        return tags.containsKey("use_tls");
    }

    /// Connects to a server's RPC port to get it. Empty for a member without TLS.
    public Optional<ServedCertificate> servedCertificate() {
        return rpcPort().filter(_ -> usesTls()).map(rpc -> ServedCertificate.at(address, rpc));
    }

    /// A server's `-bootstrap-expect`; 0 for a server that can only join a cluster. Consul turns the value 1 into the
    /// tag `bootstrap`.
    public int expectedServers() {
        String count = tags.getOrDefault("expect", tags.getOrDefault("bootstrap", ""));
        return count.matches("[0-9]{1,9}") ? Integer.parseInt(count) : 0;
    }

    /// The highest number of servers that this agent or a live server expects.
    ///
    /// @param ownSize the expected number by this agent's own settings, or 0. The other servers may not report one
    public static int clusterSize(List<Member> members, int ownSize) {
        return members.stream()
                .filter(Member::isLiveServer)
                .mapToInt(Member::expectedServers)
                .reduce(ownSize, Math::max);
    }

    /// The expected number of servers minus those that are alive; 0 if ACLs hide all servers.
    public static int missingServers(List<Member> members, int ownSize) {
        int alive = (int) members.stream().filter(Member::isLiveServer).count();
        return alive == 0 ? 0 : Math.max(0, clusterSize(members, ownSize) - alive);
    }

    /// `ip:port` of a server's raft: the member's address and its tag `port`. A client has no such tag.
    public String raftAddress() {
        return hostAndPort(address, tags.getOrDefault("port", ""));
    }

    /// A server's port for RPC and raft; empty for a client.
    public Optional<Integer> rpcPort() {
        return Optional.ofNullable(tags.get("port"))
                .filter(port -> port.matches("[0-9]{1,5}"))
                .map(Integer::parseInt)
                .filter(port -> port <= 65_535);
    }

    public static String hostAndPort(String host, Object port) {
        String literal = host.contains(":") ? "[" + host + "]" : host;
        return literal + ":" + port;
    }

    /// The address in `ip:port`, without brackets.
    public static String host(String hostAndPort) {
        String host = hostAndPort.substring(0, Math.max(0, hostAndPort.lastIndexOf(':')));
        return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
    }

    /// The port in `ip:port`.
    public static int port(String hostAndPort) {
        return Integer.parseInt(hostAndPort.substring(hostAndPort.lastIndexOf(':') + 1));
    }

    /// The node's id, which is a server's raft id.
    public Optional<String> id() {
        return Optional.ofNullable(tags.get("id")).filter(id -> !id.isEmpty());
    }

    /// The name of the live server at a raft address, or else that address.
    public static String nameAt(String raftAddress, List<Member> members) {
        return members.stream()
                .filter(member -> member.isLiveServer() && member.raftAddress().equals(raftAddress))
                .map(Member::name)
                .findFirst()
                .orElse(raftAddress);
    }
}
