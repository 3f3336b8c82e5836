package consul.launcher.agent.api;

import static consul.launcher.agent.api.ApiRequest.get;

import com.fasterxml.jackson.databind.JsonNode;
import consul.launcher.common.json.Json;
import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import okio.BufferedSource;

/// The warnings and errors that an agent logs from now on: `/v1/agent/monitor`, which has no history.
public record AgentLog(ConsulClient agent) {

    static final String PATH = "/v1/agent/monitor";

    private static final int LONGEST_LINE = 256 * 1024;

    /// What an entry is about. Its logger and the names of its fields show that, whatever its words are.
    public enum Subject {
        /// A join of the datacenter's gossip pool, by Consul's own retries or by the API.
        JOIN,
        /// The search of a cloud auto-join.
        DISCOVERY,
        GOSSIP,
        /// The agent's own request to a server.
        SERVER,
        RAFT,
        /// Anything else. It may quote an application's health check or request, and so must not be shown.
        UNRELATED
    }

    /// @param text the message, with the entry's server and error if it has them
    public record Entry(Subject subject, String text) {

        public static Entry of(String line) {
            JsonNode json = Json.objectOrMissing(line);
            String message = json.path("@message").asText("");
            String text = Stream.of(
                            message,
                            json.path("server").asText(""),
                            json.path("error").asText(""))
                    .filter(part -> !part.isEmpty())
                    .collect(Collectors.joining(": "));
            return new Entry(subjectOf(json, message), text);
        }

        private static Subject subjectOf(JsonNode json, String message) {
            String module = json.path("@module").asText("");
            String pool = json.path("cluster").asText("");
            if (json.has("check") || module.endsWith(".wan") || pool.equals("WAN") || message.startsWith("(WAN)")) {
                return Subject.UNRELATED;
            }
            if (json.has("number_of_nodes")) {
                return Subject.JOIN;
            }
            if (pool.equals("LAN") && json.has("address")) {
                return Subject.DISCOVERY;
            }
            if (json.has("server") && json.has("error")) {
                // A client forwards the applications' requests too.
                return json.path("method").asText("Status.").startsWith("Status.") ? Subject.SERVER : Subject.UNRELATED;
            }
            if (module.endsWith(".raft")) {
                return Subject.RAFT;
            }
            return module.endsWith(".memberlist.lan") ? Subject.GOSSIP : Subject.UNRELATED;
        }
    }

    /// The first entry that is wanted; empty if none comes in time.
    public ApiAnswer<Optional<Entry>> await(Predicate<Entry> wanted, Duration limit) {
        // In JSON each entry is one line.
        ApiRequest request =
                get(PATH + "?loglevel=warn&logjson").needing(AclRule.AGENT_READ).within(limit);
        return agent.transport().send(request, response -> first(response.body().source(), wanted, limit));
    }

    private static Optional<Entry> first(BufferedSource log, Predicate<Entry> wanted, Duration limit)
            throws IOException {
        log.timeout().deadline(limit.toMillis(), TimeUnit.MILLISECONDS);
        try {
            while (true) {
                Entry entry = Entry.of(log.readUtf8LineStrict(LONGEST_LINE));
                if (wanted.test(entry)) {
                    return Optional.of(entry);
                }
            }
        } catch (InterruptedIOException | EOFException e) {
            return Optional.empty();
        }
    }
}
