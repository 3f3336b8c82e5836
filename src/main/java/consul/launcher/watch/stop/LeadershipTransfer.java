package consul.launcher.watch.stop;

import consul.launcher.agent.api.AgentSelf;
import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.AutopilotServer;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.api.RaftServer;
import consul.launcher.agent.version.ConsulTrait;
import consul.launcher.common.log.Log;
import consul.launcher.watch.context.Threads;
import consul.launcher.watch.duty.ApiFeature;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
        String leader = knownLeader();
        if (leader.isEmpty()) {
            return;
        }
        ApiAnswer<AgentSelf> answer = agent.self();
        if (answer instanceof ApiAnswer.Denied) {
            log.info("if this server is the leader, it can't hand leadership over: " + explain(answer));
        }
        // A follower would forward the request, and so take the leadership away from another server.
        if (answer instanceof ApiAnswer.Ok(AgentSelf self) && self.isLeader()) {
            transfer(self, leader);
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
            if (abandoned || !knownLeader().equals(ownAddress)) {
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
        List<AutopilotServer> servers = agent.autopilotHealth().toOptional().orElse(List.of());
        Map<String, Long> lastIndexes = new HashMap<>();
        servers.forEach(server -> lastIndexes.put(server.id(), server.lastIndex()));
        Comparator<RaftServer> byLog = Comparator.comparing(voter -> lastIndexes.getOrDefault(voter.id(), 0L));
        return voters.stream().sorted(byLog.reversed()).toList();
    }

    private static boolean succeeded(ApiAnswer<Boolean> answer) {
        return answer instanceof ApiAnswer.Ok(Boolean success) && success;
    }

    /// Consul answers before the successor is elected, and the election may need this server's vote.
    private void awaitSuccessor(String ownAddress) throws InterruptedException {
        while (!abandoned) {
            String leader = knownLeader();
            if (!leader.isEmpty() && !leader.equals(ownAddress)) {
                log.info("leadership handed over to " + leader);
                return;
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    private String knownLeader() {
        return agent.leader().toOptional().orElse("");
    }

    private static String explain(ApiAnswer<?> failure) {
        if (failure instanceof ApiAnswer.Denied) {
            return ApiFeature.withRemedy(failure);
        }
        if (failure.isRefusedWith(404) || failure.isRefusedWith(405)) {
            return "that needs Consul " + ConsulTrait.LEADERSHIP_TRANSFER.firstReleases() + " or newer";
        }
        if (failure instanceof ApiAnswer.Ok) {
            return "Consul didn't succeed";
        }
        return failure.describe();
    }
}
