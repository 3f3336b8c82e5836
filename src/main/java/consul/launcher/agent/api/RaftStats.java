package consul.launcher.agent.api;

import com.fasterxml.jackson.databind.JsonNode;
import consul.launcher.common.json.Json;
import consul.launcher.common.json.JsonException;
import consul.launcher.common.time.Durations;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// A server's own view of its raft log.
///
/// @param state `Leader`, `Follower`, `Candidate` or `Shutdown`
/// @param lastTerm the term of the last entry that it holds. Raft compares logs by term first, then by index
/// @param lastIndex the index of that entry, which is in the log, or in the snapshot
/// @param commitIndex 0 from the server's start until a leader replicates to it. A heartbeat doesn't set it
/// @param lastContact the time since the server last heard from a leader; zero on the leader itself, and empty if there
///     was no contact since its start
/// @param configuration the servers of its latest configuration, committed or not
public record RaftStats(
        String state,
        long lastTerm,
        long lastIndex,
        long commitIndex,
        long appliedIndex,
        Optional<Duration> lastContact,
        List<RaftServer> configuration) {

    public RaftStats {
        configuration = List.copyOf(configuration);
    }

    /// Reads `Stats.raft` of `/v1/agent/self`, where numbers are strings too.
    static RaftStats of(JsonNode json) throws JsonException {
        String contact = Json.text(json, "last_contact");
        Optional<Duration> lastContact = Durations.parse(contact);
        if (lastContact.isEmpty() && !contact.equals("never")) {
            throw new JsonException("last_contact is '" + contact + "', a duration or never is expected");
        }
        long log = Json.number(json, "last_log_index");
        long snapshot = Json.number(json, "last_snapshot_index");
        // A snapshot is ahead of the log after a recovery.
        long lastTerm = Json.number(json, snapshot > log ? "last_snapshot_term" : "last_log_term");
        return new RaftStats(
                Json.text(json, "state"),
                lastTerm,
                Math.max(log, snapshot),
                Json.number(json, "commit_index"),
                Json.number(json, "applied_index"),
                lastContact,
                RaftServer.printed(Json.text(json, "latest_configuration")));
    }

    public boolean isLeader() {
        return state.equals("Leader");
    }

    /// Whether the server has no raft data: it was never part of a cluster, or it lost its disk. If such a server is
    /// asked for its raft configuration, it waits for a leader and then returns an error.
    public boolean hasNoData() {
        return configuration.isEmpty() && lastIndex == 0;
    }
}
