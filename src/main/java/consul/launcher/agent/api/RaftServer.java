package consul.launcher.agent.api;

import com.fasterxml.jackson.databind.JsonNode;
import consul.launcher.common.json.Json;
import consul.launcher.common.json.JsonException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A server of the raft configuration.
///
/// @param id the raft id, which is the node's id
/// @param address with the port, `10.0.0.1:8300`
public record RaftServer(String id, String address, boolean voter) {

    /// A server as Go prints it in the statistics.
    private static final Pattern PRINTED = Pattern.compile("\\{Suffrage:(\\w+) ID:(\\S+) Address:([^ }]+)}");

    static RaftServer of(JsonNode json) throws JsonException {
        return new RaftServer(Json.text(json, "ID"), Json.text(json, "Address"), Json.flag(json, "Voter"));
    }

    /// Parses the statistics' `latest_configuration`: `[{Suffrage:Voter ID:… Address:ip:8300} {…}]`.
    static List<RaftServer> printed(String text) throws JsonException {
        if (!text.matches("\\[(" + PRINTED + " ?)*]")) {
            throw new JsonException("latest_configuration is no list of Suffrage, ID and Address");
        }
        List<RaftServer> servers = new ArrayList<>();
        Matcher server = PRINTED.matcher(text);
        while (server.find()) {
            boolean voter = server.group(1).equals("Voter");
            servers.add(new RaftServer(server.group(2), server.group(3), voter));
        }
        return servers;
    }
}
