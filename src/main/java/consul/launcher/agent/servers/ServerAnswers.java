package consul.launcher.agent.servers;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.Deadline;
import consul.launcher.agent.api.Member;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// The reports of the local agent and of the servers in its gossip pool, for the commands `status` and `doctor`.
///
/// @param members the whole gossip pool
/// @param byServer the answer of each server that is alive in gossip
public record ServerAnswers(
        ApiAnswer<AgentReport> self, ApiAnswer<List<Member>> members, Map<Member, ApiAnswer<AgentReport>> byServer) {

    /// Asks the servers without waiting for the local agent's `/v1/agent/self`. Without a leader that request can take
    /// 7 s, because the agent's anti-entropy holds a lock. For this reason a local server is also asked at its
    /// gossip address.
    public static ServerAnswers take(ConsulClient agent, Deadline deadline) {
        CompletableFuture<ApiAnswer<AgentReport>> self = deadline.ask(() -> reportOf(agent));
        ApiAnswer<List<Member>> members = deadline.ask(agent::members).join();
        Map<Member, CompletableFuture<ApiAnswer<AgentReport>>> pending = new LinkedHashMap<>();
        for (Member member : listed(members)) {
            if (member.isLiveServer()) {
                ConsulClient server = agent.at(member.address(), deadline.requestTimeout());
                pending.put(member, deadline.ask(() -> reportOf(server)));
            }
        }
        ApiAnswer<AgentReport> local = self.join();
        Map<Member, ApiAnswer<AgentReport>> byServer = new LinkedHashMap<>();
        pending.forEach((server, answer) -> byServer.put(server, betterOf(server, answer.join(), local)));
        return new ServerAnswers(local, members, byServer);
    }

    private static ApiAnswer<AgentReport> reportOf(ConsulClient agent) {
        return new ConsulAgents(agent, agent::at, /* asksForLeader= */ false).self();
    }

    /// Chooses between a server's direct answer and the local agent's, because a local server's API may be closed at
    /// its gossip address. While the local answer is late, any unreachable server may be the local one.
    private static ApiAnswer<AgentReport> betterOf(
            Member server, ApiAnswer<AgentReport> direct, ApiAnswer<AgentReport> local) {
        return switch (local) {
            case Ok(AgentReport report) -> report.isFrom(server) ? local : direct;
            case Failed<?> _ -> local.isLate() && direct instanceof ApiAnswer.Unreachable ? local : direct;
        };
    }

    /// The members that can be named. There are none if gossip couldn't be read, which [#members] tells.
    public List<Member> knownMembers() {
        return listed(members);
    }

    private static List<Member> listed(ApiAnswer<List<Member>> members) {
        return switch (members) {
            case Ok(List<Member> all) -> all;
            case Failed<?> _ -> List.of();
        };
    }

    /// All reports that have arrived, including the local agent's.
    public List<AgentReport> reports() {
        Stream<AgentReport> others = ConsulAgents.ofThoseThatAnswer(byServer).values().stream();
        return Stream.concat(ownReport().stream(), others).distinct().toList();
    }

    /// Empty if the local agent's report hasn't arrived.
    public Optional<AgentReport> ownReport() {
        return switch (self) {
            case Ok(AgentReport own) -> Optional.of(own);
            case Failed<?> _ -> Optional.empty();
        };
    }

    /// Whether the local agent is a client, and a server hasn't answered it. That says nothing about the servers'
    /// access to each other.
    public boolean isFromClientWithoutAccess() {
        return isFromClient() && byServer.values().stream().anyMatch(Failed.class::isInstance);
    }

    public boolean isFromClient() {
        return ownReport().filter(own -> !own.agent().server()).isPresent();
    }

    /// The servers that are alive in gossip, and whose answer hasn't come in time.
    public List<Member> late() {
        return byServer.entrySet().stream()
                .filter(answer -> answer.getValue().isLate())
                .map(Map.Entry::getKey)
                .toList();
    }
}
