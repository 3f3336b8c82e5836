package consul.launcher.watch.formation;

import static consul.launcher.watch.formation.FormationCause.awaiting;
import static consul.launcher.watch.formation.FormationCause.lasting;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.Member;
import consul.launcher.common.log.Docs;
import consul.launcher.common.log.ScreenText;
import consul.launcher.common.variable.Problem;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Decides from an agent's settings and its gossip pool why no cluster has formed around it. Pure. No step erases data,
/// since a server that has lost its cluster can look the same.
public record FormationRule(FormationFacts facts) {

    /// The first cause that applies; empty if the facts show none.
    public Optional<FormationCause> cause() {
        return noServer()
                .or(this::unreachableServers)
                .or(this::tlsOfClient)
                .or(this::unequalSizes)
                .or(this::tooFewServers)
                .or(this::noSize)
                .or(this::tlsOfServers)
                .map(cause -> cause.awaitsOthers() ? cause.with(orOutage(cause.problem())) : cause);
    }

    /// Adds the step for an outage to a server's problem. A replacement that reaches no server of its cluster can't
    /// tell that from a first start.
    public Problem orOutage(Problem problem) {
        if (!facts.self().isServer()) {
            return problem;
        }
        String outage = ". If the cluster has had a leader before, see " + Docs.runbook("no-leader");
        return new Problem(problem.what(), problem.remedy() + outage);
    }

    /// The problem of several servers in bootstrap mode. Each of them has a leader, so it needs no [FormationFacts].
    ///
    /// @param peers asks for the raft addresses in one server's configuration. Consul ignores the mode
    ///     of a server that has raft data, so servers that are peers of each other are sound
    public static Optional<Problem> separateBootstraps(List<Member> servers, Supplier<ApiAnswer<List<String>>> peers) {
        List<Member> inMode = servers.stream()
                .filter(server -> server.isLiveServer() && server.isInBootstrapMode())
                .toList();
        List<String> addresses = inMode.stream().map(Member::raftAddress).toList();
        if (inMode.size() < 2 || !lacksAny(peers.get(), addresses)) {
            return Optional.empty();
        }
        return Optional.of(new Problem(
                "the servers " + names(inMode) + " are all in bootstrap mode (-bootstrap, or -bootstrap-expect=1), so"
                        + " each has formed a cluster with its own data",
                "save the data of each with 'consul snapshot save -stale FILE', and find out whose you need; then see "
                        + Docs.troubleshooting("several-servers-in-bootstrap-mode")));
    }

    private static boolean lacksAny(ApiAnswer<List<String>> peers, List<String> addresses) {
        return switch (peers) {
            case Ok(List<String> known) -> !known.containsAll(addresses);
            // The remedy gives data up, so it needs proof.
            case Failed<?> _ -> false;
        };
    }

    private Optional<FormationCause> noServer() {
        if (!facts.servers().isEmpty()) {
            return Optional.empty();
        }
        if (!facts.isAlone()) {
            return Optional.of(awaiting(
                    "none of the " + facts.members() + " agents in this client's gossip pool is a server",
                    "start the servers with -server or CONSUL_SERVER=true, and let them join these agents"));
        }
        if (facts.join().isEmpty()) {
            return Optional.of(awaiting("this client knows no server, and has nobody to join", giveJoin()));
        }
        return Optional.of(awaiting("this client has joined no server" + attempt(), checkServers()));
    }

    /// One live server that can't be reached is enough to fail requests. Failed ones count only if none is alive.
    private Optional<FormationCause> unreachableServers() {
        List<Member> unreachable = facts.aliveServers().isEmpty()
                ? serversThat(server -> server.status() == Member.Status.FAILED)
                : serversThat(
                        server -> server.isLiveServer() && facts.unreachable().containsKey(server.raftAddress()));
        if (unreachable.isEmpty()) {
            return Optional.empty();
        }
        String which = unreachable.size() == 1
                ? "the server at the address that it advertises"
                : "the servers at the addresses that they advertise";
        return Optional.of(awaiting(
                "this client can't reach " + which + ": " + list(unreachable, this::withFailure),
                "check that the server runs. If that address is wrong, correct the server's -advertise; otherwise open"
                        + " TCP 8300, and TCP and UDP 8301" + inSecurityGroup()));
    }

    private String withFailure(Member server) {
        String reason = facts.unreachable().getOrDefault(server.raftAddress(), "failed in gossip");
        return server.name() + " at " + server.raftAddress() + " (" + reason + ")";
    }

    /// Servers with TLS may still accept a client without it, so this is a cause only if they refuse its request.
    private Optional<FormationCause> tlsOfClient() {
        List<Member> alive = facts.aliveServers();
        boolean differs = alive.stream().allMatch(server -> server.usesTls() != facts.hasAuthority());
        if (facts.failedRequest().isEmpty() || !differs) {
            return Optional.empty();
        }
        if (facts.hasAuthority()) {
            return Optional.of(lasting(
                    "this client has TLS, and its servers (" + names(alive) + ") have none",
                    "turn TLS on at the servers, or off at this client; see " + Docs.page("tls.md")));
        }
        return Optional.of(lasting(
                "the servers (" + names(alive) + ") have TLS, and this client has none",
                "give it the servers' CONSUL_TLS_CA; see " + Docs.page("tls.md")));
    }

    private Optional<FormationCause> unequalSizes() {
        List<Member> withSize = serversThat(server -> server.isLiveServer() && sizeOf(server) > 0);
        if (!mayBootstrap() || withSize.stream().map(this::sizeOf).distinct().count() < 2) {
            return Optional.empty();
        }
        return Optional.of(lasting(
                "the servers differ in -bootstrap-expect: "
                        + list(withSize, server -> server.name() + " has " + sizeOf(server)),
                "give all servers the same -bootstrap-expect or BOOTSTRAP_EXPECT, and restart those that you change"));
    }

    private Optional<FormationCause> tooFewServers() {
        List<Member> alive = facts.aliveServers();
        if (!mayBootstrap() || alive.size() >= size()) {
            return Optional.empty();
        }
        String fact = "%d of the %d expected servers %s joined (%s)"
                .formatted(alive.size(), size(), alive.size() == 1 ? "has" : "have", names(alive));
        if (!facts.isAlone()) {
            return Optional.of(awaiting(
                    fact + failedServers(),
                    "start the missing servers. If they run, 'consul-launcher doctor' there says why they can't join"));
        }
        if (facts.join().isEmpty()) {
            return Optional.of(awaiting(
                    fact + ", and this one has nobody to join",
                    "start the other servers, and " + giveJoin()
                            + ". For a new cluster of only this server, give it -bootstrap-expect=1"));
        }
        return Optional.of(awaiting(fact + attempt(), checkServers()));
    }

    private Optional<FormationCause> noSize() {
        if (!facts.self().isServer() || !mayBootstrap() || size() > 0) {
            return Optional.empty();
        }
        if (facts.isAlone() && !facts.join().isEmpty()) {
            return Optional.of(awaiting("this server has joined no other" + attempt(), checkServers()));
        }
        if (facts.ownSize().isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(awaiting(
                "none of the known servers (" + names(facts.aliveServers())
                        + ") advertises -bootstrap-expect, so none forms a cluster",
                "for a new cluster, set -bootstrap-expect or BOOTSTRAP_EXPECT to the number of its servers, on each of"
                        + " them. If the cluster exists, let this server join it"));
    }

    private Optional<FormationCause> tlsOfServers() {
        List<Member> with = serversThat(server -> server.isLiveServer() && server.usesTls());
        List<Member> without = serversThat(server -> server.isLiveServer() && !server.usesTls());
        if (!facts.self().isServer() || with.isEmpty() || without.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(lasting(
                "TLS is on at " + names(with) + ", and off at " + names(without),
                "give all servers the same CONSUL_TLS_… variables; see " + Docs.page("tls.md")));
    }

    /// Whether the number of servers can be the cause. It isn't once they have a leader, or if they refuse this client.
    private boolean mayBootstrap() {
        return !facts.hasPoolHadLeader() && facts.failedRequest().isEmpty();
    }

    private int size() {
        return facts.aliveServers().stream().mapToInt(this::sizeOf).max().orElse(0);
    }

    private int sizeOf(Member server) {
        boolean isSelf = server.name().equals(facts.self().name());
        return Math.max(server.expectedServers(), isSelf ? facts.ownSize().orElse(0) : 0);
    }

    private String failedServers() {
        List<Member> failed = serversThat(server -> server.status() == Member.Status.FAILED);
        if (failed.isEmpty()) {
            return "";
        }
        return "; failed in gossip, at the advertised address: "
                + list(failed, server -> server.name() + " at " + server.address());
    }

    /// Names the datacenter, since Consul's own message names only that of the other side.
    private String attempt() {
        String datacenter = facts.self().tags().getOrDefault("dc", "");
        String whom = facts.joinAddresses().isEmpty()
                ? "by cloud auto-join"
                : "at " + ScreenText.reason(String.join(", ", facts.joinAddresses()));
        return "; it is in datacenter " + datacenter + ", and looks for servers "
                + (facts.joinsByTag() ? "by their tag" : whom);
    }

    private String giveJoin() {
        return "give -retry-join or CONSUL_RETRY_JOIN the servers' addresses"
                + (facts.isOnAws() ? ", or set TAG_KEY and TAG_VALUE to their tag" : "");
    }

    private String checkServers() {
        String where = facts.joinsByTag() ? "on instances with the tag" : "there";
        return "start the servers. If they run " + where + ", Consul's log here or there has the reason,"
                + " such as another gossip key, or TCP 8301 that isn't open" + inSecurityGroup();
    }

    private String inSecurityGroup() {
        return facts.isOnAws() ? " in the security group" : "";
    }

    private List<Member> serversThat(Predicate<Member> wanted) {
        return facts.servers().stream().filter(wanted).toList();
    }

    private static String names(List<Member> servers) {
        return list(servers, Member::name);
    }

    private static String list(List<Member> servers, Function<Member, String> text) {
        return servers.stream().map(text).sorted().collect(Collectors.joining(", "));
    }
}
