package consul.launcher.drill.scenario;

import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.LocalAgent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Plays an autoscaling group that replaces instances. It waits as long as a lifecycle hook makes it wait; for
/// a new instance without one, until that answers, as by a health check.
public record Replacement(Stage stage) {

    /// Consul 1.15 and newer hands leadership over before a leader leaves.
    private static final Duration LONGEST_GAP = Duration.ofSeconds(10);

    /// Older ones elect a leader: two rounds of up to 10 s each with the default `raft_multiplier`, since servers that
    /// still believe in the old leader reject the first vote.
    private static final Duration LONGEST_ELECTION = Duration.ofSeconds(22);

    /// What comes first.
    public enum Order {
        /// Instance refresh: a new instance is launched once an old one is gone.
        TERMINATE,
        /// Zone rebalancing: an old instance is terminated once a new one is in service.
        LAUNCH,
        /// Maximum instance lifetime: both at the same moment.
        BOTH
    }

    /// @param old the instances to replace, in this order
    /// @param batch how many of them are replaced at once
    public void replace(List<LocalAgent> old, int batch, Order order) {
        int servers = stage.servers().size();
        stage.writes().measure();
        for (int done = 0; done < old.size(); done += batch) {
            List<LocalAgent> next = old.subList(done, Math.min(done + batch, old.size()));
            List<LocalAgent> launched = new ArrayList<>();
            if (order == Order.LAUNCH) {
                launched.addAll(launch(next.size()));
                launched.forEach(this::awaitInService);
            }
            next.forEach(stage.faults()::announceTermination);
            if (order == Order.BOTH) {
                launched.addAll(launch(next.size()));
            }
            next.forEach(this::terminate);
            if (order == Order.TERMINATE) {
                launched.addAll(launch(next.size()));
            }
            launched.forEach(this::awaitInService);
        }
        if (stage.hasHooks()) {
            stage.await().voters(stage.servers().getFirst(), servers);
            boolean elects = old.stream().anyMatch(agent -> agent.log().contains("leadership not handed over"));
            stage.report()
                    .figure(
                            "longest time without a write",
                            stage.writes().longestGap(),
                            elects ? LONGEST_ELECTION : LONGEST_GAP);
            Stage.require(stage.lost() == 0, "no acknowledged write is lost");
        } else {
            stage.report().figure("quorum", stage.writes().goOn(Duration.ofMinutes(1)) ? "kept" : "lost");
        }
    }

    private List<LocalAgent> launch(int count) {
        List<LocalAgent> launched = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            launched.add(stage.instances().launch());
        }
        return launched;
    }

    private void awaitInService(LocalAgent agent) {
        stage.until(
                agent + " to be in service",
                () -> !stage.cluster().ec2().groupWaitsFor(agent.spec().id())
                        && agent.get("/v1/status/leader").isPresent());
        stage.report().note("in service " + agent);
    }

    private void terminate(LocalAgent agent) {
        stage.until(
                "the end of the termination hook of " + agent,
                () -> !stage.cluster().ec2().groupWaitsFor(agent.spec().id()));
        stage.faults().lose(agent, "terminate");
    }
}
