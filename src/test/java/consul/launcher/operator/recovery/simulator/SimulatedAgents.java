package consul.launcher.operator.recovery.simulator;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.api.RaftStats;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.agent.servers.Agents;
import consul.launcher.agent.servers.PeerProbe;
import consul.launcher.operator.recovery.Scene;
import consul.launcher.operator.recovery.simulator.SimulatedGossip.Known;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The HTTP APIs of the simulated agents, as one server's launcher reaches them.
final class SimulatedAgents implements Agents {

    private final SimulatedServer server;
    private final SimulatedHistory history;
    private final Map<SimulatedServer, AgentReport> earlier = new HashMap<>();

    SimulatedAgents(SimulatedServer server, SimulatedHistory history) {
        this.server = server;
        this.history = history;
    }

    @Override
    public ApiAnswer<String> leader() {
        return server.up ? new ApiAnswer.Ok<>(leaderOf(server)) : answer(server, "");
    }

    @Override
    public ApiAnswer<List<String>> peers() {
        List<String> peers = server.disk.peers();
        return server.up ? new ApiAnswer.Ok<>(peers) : answer(server, peers);
    }

    @Override
    public ApiAnswer<String> datacenter() {
        return new ApiAnswer.Ok<>("dc1");
    }

    /// No history has a second datacenter.
    @Override
    public Map<String, String> datacenters(Collection<String> addresses, Duration within) {
        return Map.of();
    }

    @Override
    public Map<String, PeerProbe> probe(Collection<String> addresses, int rpcPort, Duration within) {
        Map<String, PeerProbe> found = new HashMap<>();
        for (SimulatedServer other : history.cloud.servers) {
            String host = Member.host(other.address);
            if (!addresses.contains(host)) {
                continue;
            }
            if (server.canAsk(other) || other == server) {
                found.put(host, other.disk.peers().isEmpty() ? PeerProbe.NO_PEERS : PeerProbe.HAS_PEERS);
            } else if (history.weakness == Weakness.SILENT_HAS_NO_PEERS) {
                found.putIfAbsent(host, PeerProbe.NO_PEERS);
            }
        }
        return found;
    }

    @Override
    public ApiAnswer<List<Member>> members() {
        List<Member> members = new ArrayList<>();
        members.add(member(server.name, server.disk.raftId, server.address, Member.Status.ALIVE));
        for (Known known : server.gossip.members()) {
            Member.Status status = known.seemsAlive(history.now) ? Member.Status.ALIVE : Member.Status.FAILED;
            members.add(member(known.name(), known.raftId(), known.address(), status));
        }
        return answer(server, members);
    }

    private Member member(String name, String raftId, String address, Member.Status status) {
        return Scene.member(name, raftId, address, status, history.size);
    }

    @Override
    public ApiAnswer<AgentReport> self() {
        return answer(server, report(server));
    }

    /// Half of the catalogs can't be read. The others lag behind: they have the first instance of that name.
    @Override
    public Optional<String> registeredInstance(Member member) {
        if (history.cloud.servers.indexOf(server) % 2 == 0) {
            return Optional.empty();
        }
        return history.cloud.servers.stream()
                .filter(other -> other.hasMetadata && other.name.equals(member.name()))
                .map(other -> other.id)
                .findFirst();
    }

    @Override
    public ApiAnswer<?> takeSnapshot(Path to) {
        return answer(server, "");
    }

    /// The others answer whether the own Consul runs or not.
    @Override
    public Map<String, ApiAnswer<AgentReport>> ask(Collection<String> addresses, Duration within) {
        Map<String, ApiAnswer<AgentReport>> answers = new HashMap<>();
        for (SimulatedServer other : history.cloud.servers) {
            if (server.canAsk(other) && addresses.contains(Member.host(other.address))) {
                AgentReport report = history.weakness.answer(report(other), server, history.now);
                answers.put(Member.host(other.address), answer(other, report));
                earlier.put(other, report);
            } else if (history.weakness == Weakness.OLD_ANSWERS && earlier.containsKey(other) && !other.isGone()) {
                answers.put(Member.host(other.address), new ApiAnswer.Ok<>(earlier.get(other)));
            }
        }
        return answers;
    }

    private AgentReport report(SimulatedServer of) {
        SimulatedDisk disk = of.disk;
        RaftStats raft = new RaftStats(
                of.leader ? "Leader" : "Follower",
                disk.lastTerm(),
                disk.log.size(),
                disk.commit,
                disk.commit,
                contactOf(of),
                disk.config().slots());
        return Scene.report(of.hasMetadata ? of.id : of.name, disk.raftId, of.address, raft, leaderOf(of));
    }

    private Optional<Duration> contactOf(SimulatedServer of) {
        return of.contact == SimulatedServer.NEVER
                ? Optional.empty()
                : Optional.of(Duration.ofSeconds(history.now - of.contact));
    }

    private String leaderOf(SimulatedServer of) {
        return of.knowsLeader(history.now) ? of.leaderAddress : "";
    }

    private <T> ApiAnswer<T> answer(SimulatedServer of, T value) {
        if (!of.up) {
            return new ApiAnswer.Unreachable<>("down", false);
        }
        boolean isDenied = of.deniesAcl || (history.deniesWithoutLeader && !of.knowsLeader(history.now));
        return isDenied ? new ApiAnswer.Denied<>("operator = \"read\"") : new ApiAnswer.Ok<>(value);
    }
}
