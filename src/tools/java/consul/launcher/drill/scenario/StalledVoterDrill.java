package consul.launcher.drill.scenario;

import consul.launcher.drill.stage.Scenario;
import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.InstanceNetwork.Cut;
import consul.launcher.testkit.InstanceNetwork.Traffic;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.SmallDisk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/// Voters that gossip but store nothing, in a cluster without application writes. Autopilot calls them healthy there.
public final class StalledVoterDrill {

    /// Longer than a server takes to warn of its own stall.
    private static final Duration STALL = Duration.ofSeconds(75);

    /// Longer than a hook takes to be completed once its server votes.
    private static final Duration HOOK_TIME = Duration.ofSeconds(20);

    /// Together more than a segment of the WAL, 64 MiB, and fewer than autopilot's `max_trailing_logs`.
    private static final int LARGE_VALUES = 180;

    private static final int LARGE_VALUE_BYTES = 400_000;
    private static final long FREE_BYTES = 20L << 20;

    private static final String OWN_WARNING = "this server stores none of the leader's writes";
    private static final String END_OF_STALL = "this server stores the leader's writes again";

    private final Stage stage;
    private final List<String> failures = new ArrayList<>();

    public StalledVoterDrill(Stage stage) {
        this.stage = stage;
    }

    public void play(Scenario scenario) {
        form(scenario);
        try {
            switch (scenario) {
                case STALLED, STALLED_SECURE -> cutOne();
                case STALLED_FIVE -> cutTwo();
                case STALLED_DISK -> fillDisk();
                default -> throw new IllegalStateException(scenario.label());
            }
        } catch (AssertionError e) {
            failures.add(String.valueOf(e.getMessage()));
        }
        Stage.require(failures.isEmpty(), String.join("; ", failures));
        Stage.require(stage.lost() == 0, "no write is lost");
    }

    private void form(Scenario scenario) {
        if (scenario == Scenario.STALLED_SECURE) {
            Map<String, String> secrets = ClusterSecrets.all(stage.cluster());
            secrets.forEach(stage.starter()::set);
            stage.cluster().useToken(Objects.requireNonNull(secrets.get(ClusterSecrets.MANAGEMENT)));
        }
        stage.starter().set("CONSUL_STATUS_LOG", "0123456789abcdef");
        stage.starter().set("CONSUL_LAUNCHER_JVM_OPTIONS", "-Dconsul.launcher.statusSeconds=10");
        // A new term would show the stall to autopilot.
        stage.starter().useRaftMultiplier(3);
        stage.form(scenario.servers());
        stage.endWrites();
    }

    private void cutOne() {
        LocalAgent leader = stage.instances().leader();
        List<LocalAgent> followers = followers();
        LocalAgent stalled = followers.getFirst();
        Cut cut = stage.faults().cutOff(stalled, Traffic.RPC);
        stage.faults().letPass(STALL);

        checkStatus(leader, stalled);
        checkOwnWarning(stalled, "the agent is locked out of its cluster", "the ports 8300 and 8301");
        retireBeside(followers.getLast(), List.of(stalled));
        cut.heal();
        awaitLeave(followers.getLast());

        stage.await().caughtUp(stalled);
        LocalAgent third = stage.instances().launch();
        awaitHook(third);
        Cut again = stage.faults().cutOff(stalled, Traffic.RPC);
        LocalAgent fourth = launchBeside(stalled, leader);
        again.heal();
        awaitHook(fourth);
    }

    private void cutTwo() {
        List<LocalAgent> followers = followers();
        List<LocalAgent> stalled = followers.subList(0, 2);
        List<Cut> cuts = stalled.stream()
                .map(server -> stage.faults().cutOff(server, Traffic.RPC))
                .toList();
        stage.faults().letPass(STALL);

        retireBeside(followers.getLast(), stalled);
        cuts.getFirst().heal();
        awaitLeave(followers.getLast());
        cuts.getLast().heal();
    }

    /// Only the WAL, the log store of newer versions, stays sealed on a disk that has room again.
    private void fillDisk() {
        LocalAgent stopped = stage.instances().follower();
        stopped.stop();
        try (SmallDisk disk = new SmallDisk(stage.cluster(), stopped)) {
            LocalAgent stalled = stage.instances().restart(stopped);
            stage.await().caughtUp(stalled);
            LocalAgent leader = stage.instances().leader();
            LocalAgent sound = stage.instances().follower();
            disk.fill(FREE_BYTES);
            writeLargeValues(leader);
            stage.faults().letPass(STALL);
            boolean isSealed = stalled.log().contains("segment is sealed");
            stage.report().figure("log store", isSealed ? "sealed" : "full");
            if (isSealed) {
                disk.free();
            }

            checkStatus(leader, stalled);
            checkOwnWarning(stalled, OWN_WARNING, OWN_WARNING);
            check(stage.cluster().ask(stalled, "health").exitCode() == 0, "health passes");
            retireBeside(sound, List.of(stalled));
            // With the replacement's vote, the retiring server can leave.
            LocalAgent replacement = launchBeside(stalled, leader);
            awaitLeave(sound);

            if (isSealed) {
                restartAsTheRunbookSays(stalled, leader);
            } else {
                disk.free();
                stage.await().log(stalled, END_OF_STALL);
            }
            awaitHook(replacement);
        }
    }

    /// An entry that a follower refuses can deadlock the leader's pipeline to it (`pipelineReplicate` in raft's
    /// `replication.go`). The restarted follower then warns again, and needs a new leader.
    private void restartAsTheRunbookSays(LocalAgent stalled, LocalAgent leader) {
        LocalAgent restarted = stage.instances().restart(stalled);
        BooleanSupplier warnsAgain = () -> linesWith(restarted, OWN_WARNING).size() > 1;
        stage.until(
                restarted + " to catch up, or to warn again",
                () -> restarted.peers().equals(leader.peers()) || warnsAgain.getAsBoolean());
        stage.report().figure("cured by", warnsAgain.getAsBoolean() ? "a new leader" : "its restart");
        if (warnsAgain.getAsBoolean()) {
            String consul = stage.cluster().consul().binary().toString();
            stage.cluster()
                    .shell(leader, "'" + consul + "' operator raft transfer-leader")
                    .exits(0);
            stage.await().log(restarted, END_OF_STALL);
        }
    }

    private void writeLargeValues(LocalAgent leader) {
        String value = "x".repeat(LARGE_VALUE_BYTES);
        for (int i = 0; i < LARGE_VALUES; i++) {
            stage.until("a large write", () -> leader.put("/v1/kv/large", value) == 200);
        }
    }

    private List<LocalAgent> followers() {
        LocalAgent leader = stage.instances().leader();
        return stage.servers().stream().filter(server -> server != leader).toList();
    }

    private void checkStatus(LocalAgent leader, LocalAgent stalled) {
        boolean isFooled = leader.get("/v1/operator/autopilot/health").isPresent();
        stage.report().figure("autopilot says", isFooled ? "healthy" : "unhealthy");
        String status = stage.cluster().ask(leader, "status").stdout();
        stage.report().note("status on " + leader + ":\n" + status);
        check(status.contains("no further failure"), "status has no tolerance");
        check(status.contains(stallOf(stalled)), "status names the voter");
        check(linesWith(leader, "\"tolerance\"").getLast().contains("\"tolerance\":0"), "the status line has 0");
    }

    private void checkOwnWarning(LocalAgent stalled, String inLog, String inDoctor) {
        Running.Finished doctor = stage.cluster().command(stalled, "doctor").run(STALL.multipliedBy(2));
        stage.report().note("doctor on " + stalled + ":\n" + doctor.stdout());
        check(doctor.exitCode() == 1 && doctor.stdout().contains(inDoctor), "doctor has the problem");
        check(linesWith(stalled, inLog).size() == 1, "the server warns once");
    }

    private void retireBeside(LocalAgent sound, List<LocalAgent> stalled) {
        stage.faults().announceTermination(sound);
        stage.await().log(sound, "leaving the cluster: ");
        stage.faults().letPass(HOOK_TIME);
        check(linesWith(sound, LocalAgent.LEAVE_DECISION).isEmpty(), "the sound server stays");
        stalled.forEach(voter -> check(sound.log().contains(stallOf(voter)), "it says that it waits for " + voter));
        check(groupWaitsFor(sound), "the termination hook waits");
        requireQuorum();
    }

    private LocalAgent launchBeside(LocalAgent stalled, LocalAgent leader) {
        LocalAgent launched = stage.instances().launch();
        stage.until(
                "the vote of " + launched,
                () -> leader.voters().contains(launched.spec().raftAddress()));
        stage.faults().letPass(HOOK_TIME);
        Stage.require(groupWaitsFor(launched), "the launch hook waits");
        stage.await().log(launched, stallOf(stalled));
        check(linesWith(launched, OWN_WARNING).isEmpty(), "the new server has no warning");
        return launched;
    }

    private void awaitLeave(LocalAgent retiring) {
        stage.await().log(retiring, "termination hook leave completed");
        stage.faults().lose(retiring, "terminate");
        requireQuorum();
    }

    private void awaitHook(LocalAgent launched) {
        stage.await().log(launched, "launch hook launch completed");
    }

    private void requireQuorum() {
        Stage.require(stage.await().commitsWithin(Eventually.PATIENCE), "writes go on");
    }

    private boolean groupWaitsFor(LocalAgent server) {
        return stage.cluster().ec2().groupWaitsFor(server.spec().id());
    }

    private static String stallOf(LocalAgent voter) {
        return voter.spec().id() + " stores none of the leader's writes";
    }

    private static List<String> linesWith(LocalAgent agent, String text) {
        return agent.log().lines().filter(line -> line.contains(text)).toList();
    }

    /// Keeps a failure for the end, so that it doesn't hide those of the later checks.
    private void check(boolean holds, String what) {
        if (!holds) {
            failures.add(what);
        }
    }
}
