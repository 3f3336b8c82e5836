package consul.launcher.agent.version;

import java.util.List;

/// A feature or a bug that only some releases of Consul have, and that the launcher acts on. No other class compares
/// versions.
///
/// The sources are files at the tags of hashicorp/consul. Enterprise goes on with a series after its last tag, and
/// those releases are known only from CHANGELOG.md and the series' branch. A feature has no last release. A bug ends
/// with the last release that is known to have it, so a newer Consul gets no workaround.
public enum ConsulTrait {

    /// The key `advertise_reconnect_timeout` (agent/config/config.go).
    RECONNECT_TIMEOUT(Releases.since("1.9.0")),

    /// The files of stored checks are named by SHA-256, and no longer by MD5 (agent/agent.go, consul#11491).
    CHECK_FILES_BY_SHA256(Releases.restOfSeries("1.9.11"), Releases.since("1.10.4")),

    /// The tokens `initial_management` and `agent_recovery`, once `master` and `agent_master` (agent/config/config.go).
    RENAMED_TOKENS(Releases.since("1.11.0")),

    /// The key `limits.rpc_client_timeout` (agent/config/config.go, consul#14965).
    RPC_CLIENT_TIMEOUT(Releases.restOfSeries("1.11.11"), Releases.restOfSeries("1.12.6"), Releases.since("1.13.3")),

    /// The keys of TLS are in the section `tls`, and no longer at the top level (agent/config/config.go).
    TLS_SECTION(Releases.since("1.12.0")),

    /// Certificates that are signed with SHA-1 are refused, as Go 1.18 does (.github/workflows/build.yml).
    REFUSAL_OF_SHA1(Releases.since("1.12.0")),

    /// gRPC with TLS has the port `ports.grpc_tls`. Consul refuses to start with a certificate and `ports.grpc`, unless
    /// that port is set too (agent/config/builder.go).
    GRPC_TLS_PORT(Releases.since("1.14.0")),

    /// The endpoint `/v1/operator/raft/transfer-leader` (agent/http_register.go).
    LEADERSHIP_TRANSFER(Releases.since("1.15.0")),

    /// The raft log can be kept in `raft/wal`, by `raft_logstore.backend` (agent/config/config.go).
    WAL(Releases.since("1.15.0")),

    /// A server refuses to start if it was off for longer than `server_rejoin_age_max` (agent/config/config.go).
    REJOIN_AGE_LIMIT(Releases.since("1.15.3")),

    /// A server without `raft/raft.db` keeps its raft log in `raft/wal` by default (agent/consul/server.go).
    WAL_BY_DEFAULT(Releases.since("1.20.0")),

    /// Cloud auto-join always asks EC2's dual-stack endpoint, and fails at once if a variable names another one. That
    /// is go-discover 1.1.0 (go.mod). The branch of 1.19 got it in July 2025.
    SEARCH_ONLY_BY_DUAL_STACK(
            Releases.between("1.19.10", "1.19.13"),
            Releases.between("1.21.5", "1.21.15"),
            Releases.between("1.22.0", "1.22.9"),
            Releases.between("2.0.0", "2.0.1")),

    /// Cloud auto-join asks EC2's usual endpoint again, unless `AWS_ENDPOINT_URL_EC2` or `AWS_USE_DUALSTACK_ENDPOINT`
    /// names another one. That is go-discover 1.2.0 and later (go.mod, consul#23635).
    SEARCH_BY_ENDPOINT_VARIABLES(
            Releases.restOfSeries("1.21.16"), Releases.restOfSeries("1.22.10"), Releases.since("2.0.2")),

    /// A server closes an RPC stream that is idle for `limits.rpc_handshake_timeout`, and the next write on that stream
    /// fails (agent/consul/rpc.go, consul#23923). 2.1.0 and the branch of 2.0 have mended that.
    CLOSING_OF_IDLE_RPC_STREAMS(Releases.only("1.21.18"), Releases.only("1.22.12"), Releases.only("2.0.4"));

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
    private final List<Releases> releases;

    ConsulTrait(Releases... releases) {
        this.releases = List.of(releases);
    }

    boolean isIn(ConsulVersion version) {
        return releases.stream().anyMatch(range -> range.contains(version));
    }

    /// The first release of each range, for a message: `1.9.11, 1.10.4`.
    public String firstReleases() {
        return String.join(
                ", ", releases.stream().map(range -> range.first().toString()).toList());
    }

    /// A range of releases, with both ends.
    private record Releases(ConsulVersion first, ConsulVersion last) {

        private static final int ANY = Integer.MAX_VALUE;

        static Releases since(String first) {
            return new Releases(ConsulVersion.of(first), new ConsulVersion(ANY, ANY, ANY));
        }

        static Releases restOfSeries(String first) {
            ConsulVersion start = ConsulVersion.of(first);
            return new Releases(start, new ConsulVersion(start.major(), start.minor(), ANY));
        }

        static Releases between(String first, String last) {
            return new Releases(ConsulVersion.of(first), ConsulVersion.of(last));
        }

        static Releases only(String release) {
            return between(release, release);
        }

        boolean contains(ConsulVersion version) {
            return !version.isBefore(first) && !last.isBefore(version);
        }
    }
}
