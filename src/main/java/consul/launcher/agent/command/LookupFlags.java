package consul.launcher.agent.command;

import consul.launcher.agent.config.Flag;
import consul.launcher.agent.version.ConsulTrait;
import consul.launcher.agent.version.ConsulVersion;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Origin;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Derives the settings that keep applications' requests working while servers or clients are lost, busy or idle.
record LookupFlags(ConfiguredAgent agent, Host host, Diagnostics diagnostics) {

    /// Consul's own limit for answers by DNS: ten years.
    private static final String ANY_AGE = "87600h";

    /// Lets any server answer catalog and health reads, as it does for DNS.
    List<Flag> staleReads() {
        if (!agent.variables().staleLookups()) {
            return List.of();
        }
        String setting = "discovery_max_stale=\"" + ANY_AGE + "\"";
        return List.of(Flag.of(Variables.CONSUL_STALE_LOOKUPS.origin(), "-hcl=" + setting));
    }

    /// With host networking all applications count as one API client for Consul, and each blocking query holds a
    /// connection.
    List<Flag> maxConnections() {
        Optional<Integer> limit = agent.variables().value(Variables.CONSUL_MAX_CONNS_PER_CLIENT);
        if (limit.isEmpty()) {
            return List.of();
        }
        String setting = "limits{http_max_conns_per_client=" + limit.get() + "}";
        return List.of(Flag.of(Variables.CONSUL_MAX_CONNS_PER_CLIENT.origin(), "-hcl=" + setting));
    }

    /// Without a limit, a request to a dead server hangs until the connection's keepalive fails, for up to 40 s. That
    /// is too long for the renewal of a session.
    List<Flag> rpcClientTimeout() {
        Optional<Duration> timeout = agent.variables().value(Variables.CONSUL_RPC_CLIENT_TIMEOUT);
        if (timeout.isEmpty()) {
            return List.of();
        }
        // Consul refuses to start with a key that it lacks.
        Optional<ConsulVersion> version = host.reportedVersion().get();
        if (version.isEmpty() || !version.get().has(ConsulTrait.RPC_CLIENT_TIMEOUT)) {
            diagnostics.note(Variables.CONSUL_RPC_CLIENT_TIMEOUT + " not used: it needs a binary that reports Consul "
                    + ConsulTrait.RPC_CLIENT_TIMEOUT.firstReleases() + " or newer");
            return List.of();
        }
        String setting = "limits{rpc_client_timeout=\"" + timeout.get().toMillis() + "ms\"}";
        return List.of(Flag.of(Variables.CONSUL_RPC_CLIENT_TIMEOUT.origin(), "-hcl=" + setting));
    }

    /// Keeps writes after a quiet time from failing. The timeout also ends silent connections, so it stays on in each
    /// release without that bug.
    List<Flag> idleRpcStreams() {
        if (!agent.isServer() || !host.version().has(ConsulTrait.CLOSING_OF_IDLE_RPC_STREAMS)) {
            return List.of();
        }
        Origin origin = Origin.byDefault("keeps idle RPC streams open");
        return List.of(Flag.of(origin, "-hcl=limits{rpc_handshake_timeout=\"0s\"}"));
    }

    /// Consul refuses to start with this key on a server, and if it lacks the key.
    List<Flag> reconnectTimeout() {
        Optional<Duration> timeout = agent.variables().value(Variables.CONSUL_RECONNECT_TIMEOUT);
        if (timeout.isEmpty()) {
            return List.of();
        }
        if (agent.mayBeServer() || !host.version().has(ConsulTrait.RECONNECT_TIMEOUT)) {
            diagnostics.note(Variables.CONSUL_RECONNECT_TIMEOUT + " not used: it needs a client of Consul "
                    + ConsulTrait.RECONNECT_TIMEOUT.firstReleases() + " or newer");
            return List.of();
        }
        String setting = "advertise_reconnect_timeout=\"" + timeout.get().toSeconds() + "s\"";
        return List.of(Flag.of(Variables.CONSUL_RECONNECT_TIMEOUT.origin(), "-hcl=" + setting));
    }
}
