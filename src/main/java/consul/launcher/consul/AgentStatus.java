package consul.launcher.consul;

import java.time.Duration;
import java.util.Optional;
import okhttp3.Headers;

/// The regularly polled state of an agent.
///
/// @param leader the leader's address, empty text if this agent knows none
/// @param contact how long ago this server heard from the leader, zero if it is the leader; empty if that wasn't
///     asked for, or it never did
/// @param asked `System.nanoTime()` just before the request
public record AgentStatus(ApiAnswer<String> leader, Optional<Duration> contact, long asked) {

    /// The status of an agent that wasn't asked for its last contact, as a client.
    public static AgentStatus of(ApiAnswer<String> leader) {
        return new AgentStatus(leader, Optional.empty(), System.nanoTime());
    }

    /// Reads the last contact from the headers of a stale read:
    /// <https://developer.hashicorp.com/consul/api-docs/features/consistency>.
    static Optional<Duration> lastContact(Headers headers) {
        boolean knowsLeader = "true".equals(headers.get("X-Consul-KnownLeader"));
        String millis = headers.get("X-Consul-LastContact");
        if (!knowsLeader || millis == null || !millis.matches("[0-9]{1,18}")) {
            return Optional.empty();
        }
        Duration since = Duration.ofMillis(Long.parseLong(millis));
        // A server that never heard from a leader reports centuries.
        return since.toDays() < 365 ? Optional.of(since) : Optional.empty();
    }

    /// The time from that contact until now.
    public Optional<Duration> sinceContact() {
        return contact.map(then -> then.plusNanos(System.nanoTime() - asked));
    }

    public boolean hasLeader() {
        return knownLeader().isPresent();
    }

    public Optional<String> knownLeader() {
        return leader.toOptional().filter(address -> !address.isEmpty());
    }
}
