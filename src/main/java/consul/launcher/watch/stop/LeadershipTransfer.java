package consul.launcher.watch.stop;

import consul.launcher.agent.api.AgentSelf;
import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.AutopilotServer;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.api.RaftServer;
import consul.launcher.agent.version.ConsulTrait;
import consul.launcher.common.log.Log;
import consul.launcher.watch.context.Threads;
import consul.launcher.watch.duty.ApiFeature;
import consul.launcher.watch.health.AgentObservation;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// One attempt to transfer a server's leadership to another voter before the server stops or leaves. Without a
/// transfer, the cluster accepts no writes until the other servers notice that the leader is gone and elect a new one.
/// That takes about 10 s with Consul's default timing.
public final class LeadershipTransfer {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /// Short, since a firewall may drop requests to other servers.
    private static final Duration OTHERS_TIMEOUT = Duration.ofMillis(500);

    private static final String NOT_TRANSFERRED = "leadership not handed over, another leader is elected instead: ";

    private final ConsulClient agent;
    private final Log log;

    private volatile boolean requested;
    private volatile boolean abandoned;

    public LeadershipTransfer(ConsulClient agent, Log log) {
        this.agent = agent;
        this.log = log;
    }

    /// Blocks until another server is the leader, the attempt has failed, or the limit is reached. Does nothing on a
    /// follower or on the only voter. The requests run on their own thread, so that the limit applies to all of
    /// them together.
    public void run(Threads threads, Duration limit) throws InterruptedException {
        CountDownLatch done = threads.start("transfer", "handing leadership over", log, this::transferIfLeader);
        abandoned = !done.await(limit.toMillis(), TimeUnit.MILLISECONDS);
        if (abandoned && requested) {
            log.info(NOT_TRANSFERRED + "no other server took it within " + limit.toMillis() + " ms");
        }
    }

    private void transferIfLeader() throws InterruptedException {
        // Ask for the leader first: a request with a token may block while there is no leader.
        Optional<String> leader = knownLeader();
        if (leader.isEmpty()) {
            return;
        }
        switch (agent.self()) {
            case Ok(AgentSelf self) when self.isLeader() -> transfer(self, leader.get());
            case ApiAnswer.Denied<?> denial ->
                log.info("if this server is the leader, it can't hand leadership over: " + explain(denial));
            // A follower would forward the request, and so take the leadership away from another server.
            case Ok<AgentSelf> _, Failed<AgentSelf> _ -> {}
        }
    }

    private void transfer(AgentSelf self, String ownAddress) throws InterruptedException {
        if (self.otherVoters().isEmpty() || abandoned) {
            return;
        }
        requested = true;
        ApiAnswer<Boolean> answer = agent.transferLeader();
        if (succeeded(answer) || tryEachVoter(answer, self, ownAddress)) {
            awaitSuccessor(ownAddress);
        } else if (!abandoned) {
            log.info(NOT_TRANSFERRED + explain(answer));
        }
    }

    /// Tries each voter as the successor, in case the transfer failed because of a server that has just stopped. Raft
    /// may have picked that server as the successor (status 500). Or the agent, even on the leader, has routed the
    /// request through that server (status 503); another agent may use another route.
    private boolean tryEachVoter(ApiAnswer<Boolean> failure, AgentSelf self, String ownAddress) {
        boolean noRoute = failure.isRefusedWith(503);
        if (!noRoute && !failure.isRefusedWith(500)) {
            return false;
        }
        for (RaftServer voter : longestLogFirst(self.otherVoters())) {
            if (abandoned || !knownLeader().equals(Optional.of(ownAddress))) {
                return false;
            }
            ConsulClient asked = noRoute ? agent.at(Member.host(voter.address()), OTHERS_TIMEOUT) : agent;
            if (succeeded(asked.transferLeaderTo(voter.id()))) {
                return true;
            }
        }
        return false;
    }

    /// The order in which raft itself picks a successor. A transfer to a stalled voter blocks writes until it times
    /// out.
    private List<RaftServer> longestLogFirst(List<RaftServer> voters) {
        if (!(agent.autopilotHealth() instanceof Ok(List<AutopilotServer> servers))) {
            return voters;
        }
        Map<String, Long> lastIndexes = new HashMap<>();
        servers.forEach(server -> lastIndexes.put(server.id(), server.lastIndex()));
        Comparator<RaftServer> byLog = Comparator.comparing(voter -> lastIndexes.getOrDefault(voter.id(), 0L));
        return voters.stream().sorted(byLog.reversed()).toList();
    }

    private static boolean succeeded(ApiAnswer<Boolean> answer) {
        return switch (answer) {
            case Ok(Boolean success) -> success;
            case Failed<?> _ -> false;
        };
    }

    /// Consul answers before the successor is elected, and the election may need this server's vote.
    private void awaitSuccessor(String ownAddress) throws InterruptedException {
        while (!abandoned) {
            Optional<String> successor = knownLeader().filter(leader -> !leader.equals(ownAddress));
            if (successor.isPresent()) {
                log.info("leadership handed over to " + successor.get());
                return;
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    private Optional<String> knownLeader() {
        return AgentObservation.of(agent.leader()).knownLeader();
    }

    private static String explain(ApiAnswer<?> answer) {
        return switch (answer) {
            case Ok<?> _ -> "Consul didn't succeed";
            case ApiAnswer.Denied<?> _ -> ApiFeature.withRemedy(answer);
            case Failed<?> _
            when answer.isRefusedWith(404) || answer.isRefusedWith(405) ->
                "that needs Consul " + ConsulTrait.LEADERSHIP_TRANSFER.firstReleases() + " or newer";
            case Failed<?> _ -> answer.describe();
        };
    }
}
