package consul.launcher.operator.restore;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import consul.launcher.agent.data.RestoreJournal;
import consul.launcher.common.json.Json;
import consul.launcher.common.json.JsonException;
import consul.launcher.operator.store.StoreOwner.Server;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// What a new server tells the others about its part in a restore. Without a leader Consul's API may deny every token,
/// so the notes lie in the store.
///
/// @param cluster the same for all servers of a new cluster: their datacenter, tag and region
/// @param version of the server's Consul
/// @param failure the last plan whose snapshot this server couldn't load
public record RestoreNote(String cluster, Server server, String version, Stage stage, Optional<Failure> failure) {

    public sealed interface Stage {}

    public record Waiting() implements Stage {}

    /// The server may still change to another plan.
    public record Proposed(RestorePlan plan) implements Stage {}

    /// The server keeps this plan for as long as it can succeed.
    public record Loading(RestorePlan plan) implements Stage {}

    /// @param checksum of the state that the server's Consul has loaded
    public record Loaded(RestorePlan plan, String checksum) implements Stage {}

    public record Failure(RestorePlan plan, String cause) {}

    static RestoreNote first(RaftSeed.Self self, Set<String> scope) {
        String cluster = self.datacenter() + " " + String.join(" ", new TreeSet<>(scope));
        return new RestoreNote(cluster, self.server(), self.version(), new Waiting(), Optional.empty());
    }

    public Optional<RestorePlan> plan() {
        return switch (stage) {
            case Waiting _ -> Optional.empty();
            case Proposed(RestorePlan plan) -> Optional.of(plan);
            case Loading(RestorePlan plan) -> Optional.of(plan);
            case Loaded(RestorePlan plan, String _) -> Optional.of(plan);
        };
    }

    boolean hasAccepted() {
        return stage instanceof Loading || stage instanceof Loaded;
    }

    RestoreNote at(Stage next) {
        return new RestoreNote(cluster, server, version, next, failure);
    }

    RestoreNote after(Failure latest) {
        return new RestoreNote(cluster, server, version, new Waiting(), Optional.of(latest));
    }

    /// One line of JSON.
    String text() {
        ObjectNode json = Json.newObject().put("cluster", cluster).put("version", version);
        json.set("server", json(server));
        switch (stage) {
            case Waiting _ -> json.put("stage", "waiting");
            case Proposed _ -> json.put("stage", "proposed");
            case Loading _ -> json.put("stage", "loading");
            case Loaded loaded -> json.put("stage", "loaded").put("checksum", loaded.checksum());
        }
        plan().ifPresent(plan -> json.set("plan", json(plan)));
        failure.ifPresent(last -> json.set("failure", json(last.plan()).put("cause", last.cause())));
        return json.toString();
    }

    /// This server's own note; empty if it takes no part in a restore.
    public static Optional<RestoreNote> of(RestoreJournal journal) throws IOException {
        Optional<String> text = journal.note();
        try {
            return text.isPresent() ? Optional.of(parse(text.get())) : Optional.empty();
        } catch (JsonException e) {
            throw new IOException(
                    "the file launcher/restore is damaged (" + e.getMessage()
                            + "): start this server with an empty data directory",
                    e);
        }
    }

    public static RestoreNote parse(String text) throws JsonException {
        JsonNode json = Json.parseObject(text);
        JsonNode plan = json.path("plan");
        Stage stage = switch (Json.text(json, "stage")) {
            case "waiting" -> new Waiting();
            case "proposed" -> new Proposed(plan(plan));
            case "loading" -> new Loading(plan(plan));
            case "loaded" -> new Loaded(plan(plan), Json.text(json, "checksum"));
            default -> throw new JsonException("its stage is unknown");
        };
        JsonNode failed = json.path("failure");
        Optional<Failure> failure = failed.isMissingNode()
                ? Optional.empty()
                : Optional.of(new Failure(plan(failed), Json.text(failed, "cause")));
        return new RestoreNote(
                Json.text(json, "cluster"), server(json.path("server")), Json.text(json, "version"), stage, failure);
    }

    private static ObjectNode json(RestorePlan plan) {
        ObjectNode json = plan.order().json().put("id", plan.id());
        ArrayNode voters = json.putArray("voters");
        plan.voters().forEach(voter -> voters.add(json(voter)));
        return json;
    }

    private static RestorePlan plan(JsonNode json) throws JsonException {
        return new RestorePlan(
                Json.text(json, "id"), RestoreOrder.of(json), Json.list(json, "voters", RestoreNote::server));
    }

    private static ObjectNode json(Server server) {
        ObjectNode json = Json.newObject()
                .put("id", server.raftId())
                .put("instance", server.instance())
                .put("address", server.address());
        server.emptySince().ifPresent(since -> json.put("emptySince", since.toString()));
        return json;
    }

    private static Server server(JsonNode json) throws JsonException {
        try {
            return new Server(
                    Json.text(json, "id"),
                    Json.text(json, "instance"),
                    Json.text(json, "address"),
                    json.optional("emptySince").map(since -> Instant.parse(since.asText())));
        } catch (DateTimeException e) {
            throw new JsonException("emptySince is no time");
        }
    }
}
