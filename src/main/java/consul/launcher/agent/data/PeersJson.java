package consul.launcher.agent.data;

import com.fasterxml.jackson.databind.node.TextNode;
import consul.launcher.common.json.Json;
import consul.launcher.common.json.JsonException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// The content of `raft/peers.json` for raft protocol 3.
public final class PeersJson {

    /// @param address `ip:port`
    public record Peer(String id, String address, boolean voter) {}

    private PeersJson() {}

    public static String write(List<Peer> peers) {
        return peers.stream().map(PeersJson::line).collect(Collectors.joining(",\n", "[\n", "\n]\n"));
    }

    /// The raft ids; none if the text is damaged.
    static Set<String> ids(String text) {
        try {
            return Set.copyOf(Json.list(text, peer -> Json.text(peer, "id")));
        } catch (JsonException e) {
            return Set.of();
        }
    }

    /// The layout must not change: the text is part of a recovery plan's hash, on which all releases must agree.
    private static String line(Peer peer) {
        return "  {\"id\": %s, \"address\": %s, \"non_voter\": %s}"
                .formatted(TextNode.valueOf(peer.id()), TextNode.valueOf(peer.address()), !peer.voter());
    }
}
