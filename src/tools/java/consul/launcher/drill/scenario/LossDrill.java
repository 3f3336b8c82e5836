package consul.launcher.drill.scenario;

import static consul.launcher.testkit.Unchecked.read;

import consul.launcher.drill.scenario.Replacement.Order;
import consul.launcher.drill.stage.Scenario;
import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Unchecked;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// Losses and replacements of servers in a cluster that has just formed, and the steps that other scenarios share.
public record LossDrill(Stage stage) {

    /// What a restarted survivor logs if the replacements' gossip still shows a dead server alive.
    private static final String MOVED = "recovery blocked: a voter may have moved";

    public void play(Scenario scenario) {
        stage.form(scenario.servers());
        switch (scenario) {
            case MINORITY -> minority();
            case MAJORITY -> majority();
            case LEADER_SURVIVES -> leaderSurvives();
            case RESTARTED -> restarted();
            case KILLED -> killed();
            case STOPPED -> stopped();
            case API_DOWN -> apiDown();
            case COPIED_DISK -> copiedDisk();
            case ALL_REPLACED -> allReplaced();
            case NEWCOMER -> newcomer();
            case ONE_BY_ONE -> oneByOne();
            case MOVE_BACK -> new Move(stage).toScript();
            case FIVE -> five();
            case FIVE_BY_HAND -> fiveByHand();
            case CLIENTS -> clients();
            case EMPTIED -> emptied();
            case REFRESH, REFRESH_FIVE -> new Replacement(stage).replace(stage.servers(), 1, Order.TERMINATE);
            case REFRESH_HALF, REFRESH_FIVE_HALF -> new Replacement(stage).replace(stage.servers(), 2, Order.TERMINATE);
            case REBALANCE -> new Replacement(stage).replace(stage.servers(), 2, Order.LAUNCH);
            case LIFETIME -> new Replacement(stage).replace(stage.servers(), 1, Order.BOTH);
            default -> throw new IllegalStateException(scenario.label());
        }
    }

    private void minority() {
        stage.faults().lose(stage.servers().getLast(), "terminate");
        stage.instances().launch();
        stage.await().voters(stage.servers().getFirst(), 3);
        requireUntouched();
    }

    public void majority() {
        LocalAgent survivor = stage.servers().getFirst();
        recovered(survivor, loseOthers(survivor));
        Stage.require(stage.applied() == 1, "one plan was applied");
    }

    private void leaderSurvives() {
        LocalAgent survivor = stage.instances().leader();
        recovered(survivor, loseOthers(survivor));
        Stage.require(stage.applied() == 1, "one plan was applied");
    }

    private void restarted() {
        LocalAgent survivor = stage.servers().getFirst();
        Instant lost = loseOthers(survivor);
        survivor.stop();
        LocalAgent again = stage.instances().restart(survivor);
        stage.await().noLeader(again);
        stage.until(
                "a leader, or a move that blocks the recovery",
                () -> again.leader().isPresent() || again.log().contains(MOVED));
        boolean isBlocked = again.leader().isEmpty();
        stage.report().figure("blocked by late gossip", isBlocked ? 1 : 0);
        if (isBlocked) {
            recoverByHand(again);
        } else {
            requireRecovery(again, lost, Duration.ZERO);
            Stage.require(stage.applied() == 1, "one plan was applied");
        }
    }

    /// The steps of "Without a launcher" in docs/recovery.md, for the only server with raft data.
    private void recoverByHand(LocalAgent survivor) {
        Path backup = stage.cluster().share("backup");
        Running.Finished saved =
                stage.cluster().shell(survivor, "consul snapshot save -stale " + backup.resolve("state.snap"));
        Stage.require(
                saved.exitCode() == 0 || saved.stderr().contains("nothing new to snapshot"),
                "the snapshot ends as the page says: " + saved);
        List<LocalAgent> servers = stage.servers();
        servers.forEach(LocalAgent::stop);

        Path raft = survivor.data().resolve("raft");
        Command.of("cp", "-a", raft, backup).run().exits(0);
        Stage.require(Files.exists(raft.resolve("peers.info")), "raft/peers.info exists");
        String peers = "[{\"id\": \"%s\", \"address\": \"%s\", \"non_voter\": false}]"
                .formatted(
                        read(survivor.data().resolve("node-id")).strip(),
                        survivor.spec().raftAddress());
        Unchecked.io(() -> Files.writeString(raft.resolve("peers.json"), peers));
        stage.report().note("peers.json is written by hand");

        servers.forEach(stage.instances()::restart);
        LocalAgent first = stage.servers().getFirst();
        stage.await().leader(first);
        stage.await().voters(first, servers.size());
        requireData();
    }

    private void killed() {
        LocalAgent survivor = stage.servers().getFirst();
        Instant lost = loseOthers(survivor);
        stage.until("the application to begin", () -> Files.exists(stage.launcherFile(survivor, "journal")));
        // First the launcher alone, as the kernel does when memory is short.
        Running.kill(survivor.processes("java"));
        LocalAgent again = stage.instances().restart(survivor);
        // A plan that Consul hasn't taken in by then is taken back, and the confirmation time begins anew.
        recovered(again, lost, Duration.ofSeconds(30));
        stage.until("the journal to be settled", () -> !Files.exists(stage.launcherFile(again, "journal")));
    }

    private void stopped() {
        LocalAgent survivor = stage.servers().getFirst();
        List<LocalAgent> others = stage.servers().subList(1, 3);
        others.forEach(agent -> stage.faults().lose(agent, "stop"));
        stage.await().log(survivor, "stopped or on its way down and may come back");
        others.forEach(stage.instances()::restart);
        stage.await().leader(survivor);
        requireUntouched();
    }

    private void apiDown() {
        LocalAgent survivor = stage.servers().getFirst();
        stage.cluster().ec2().command("fault", "api=ec2,code=UnauthorizedOperation,times=-1");
        stage.servers().subList(1, 3).forEach(agent -> stage.faults().lose(agent, "terminate"));
        stage.await().log(survivor, "EC2 can't be asked which servers are dead: the EC2 API denies");
        stage.cluster().ec2().command("clear", "");
        stage.cluster().ec2().command("fault", "api=ec2,status=503,times=-1");
        stage.await().log(survivor, "can't be reached");
        requireNothingApplied();
        stage.cluster().ec2().command("clear", "");
        stage.report().note("the EC2 API answers");
        stage.instances().launch();
        stage.instances().launch();
        // It could not be seen when they died, so the loss may be larger than what is allowed without asking.
        stage.until(
                "recovery, or a refusal because of the loss",
                () -> stage.applied() == 1 || survivor.log().contains("more acknowledged writes may be lost"));
    }

    private void copiedDisk() {
        LocalAgent survivor = stage.servers().getFirst();
        stage.servers().subList(1, 3).forEach(agent -> stage.faults().lose(agent, "terminate"));
        stage.await().noLeader(survivor);
        Path copy = stage.cluster().share("copied-disk");
        List<Path> files =
                List.of(survivor.data().resolve("node-id"), survivor.data().resolve("raft"));
        Command.of("cp", "-a", files, copy).run().exits(0);
        stage.starter().set("CONSUL_DATA_DIR", copy.toString());
        stage.instances().launch();
        stage.await().log(survivor, "runs on a copy of the other's disk");
        stage.faults().letPass(stage.longestRecovery());
        requireNothingApplied();
    }

    private void allReplaced() {
        stage.servers().forEach(agent -> stage.faults().lose(agent, "terminate"));
        LocalAgent first = stage.instances().launch();
        stage.instances().launch();
        stage.until(
                "the report that no data is left",
                () -> stage.cluster().ask(first, "recovery", "status").stdout().contains("nobody holds raft state"));
        requireNothingApplied();
    }

    /// It is no voter yet, and its log wasn't seen to be complete. The entry that added it bounds the loss; without
    /// that entry the recovery waits for a person.
    private void newcomer() {
        List<LocalAgent> old = stage.servers();
        LocalAgent first = stage.instances().launch();
        stage.until("the log of " + first + " to name it", first::isInOwnRaftConfiguration);
        old.forEach(agent -> stage.faults().lose(agent, "terminate"));
        Instant lost = Instant.now();
        stage.instances().launch();
        stage.instances().launch();
        recovered(first, lost);
    }

    private void oneByOne() {
        for (int i = 0; i < 3; i++) {
            stage.faults().lose(stage.servers().getFirst(), "terminate");
            stage.instances().launch();
            stage.await().voters(stage.servers().getFirst(), 3);
        }
        requireUntouched();
    }

    private void five() {
        List<LocalAgent> survivors = stage.servers().subList(0, 2);
        Instant lost = lose(stage.servers().subList(2, 5));
        recovered(survivors.getFirst(), lost);
        stage.await().leader(survivors.getLast());
        Stage.require(stage.applied() == 1, "one plan was applied");
    }

    private void fiveByHand() {
        LocalAgent one = stage.servers().get(0);
        LocalAgent other = stage.servers().get(1);
        lose(stage.servers().subList(2, 5));
        stage.await().log(one, "consul-launcher recovery apply ");
        stage.await().log(other, "consul-launcher recovery apply ");
        String plan = planOf(one);
        Stage.require(plan.equals(planOf(other)), "both have the plan " + plan);
        requireNothingApplied();
        LocalAgent voter = one.log().contains(one.spec().id() + " becomes the only voter") ? one : other;
        Running.Finished said = stage.cluster().ask(voter, "recovery", "apply", plan, "--yes");
        Stage.require(said.exitCode() == 0, "recovery apply on " + voter + " succeeds: " + said);
        stage.report().note("recovery apply on " + voter);
        stage.await().leader(one);
        stage.await().leader(other);
        stage.await().voters(voter, 5);
        stage.lost();
    }

    private void clients() {
        LocalAgent client = stage.instances().launchClient();
        stage.await().leader(client);
        stage.servers().forEach(agent -> stage.faults().lose(agent, "terminate"));
        stage.await().noLeader(client);
        Instant lost = Instant.now();
        for (int i = 0; i < 3; i++) {
            stage.instances().launch();
        }
        stage.await().leader(client);
        stage.report().figure("client has servers after the loss", lost, Instant.now());
    }

    /// The leader goes on sending its log to that address, until autopilot removes the old raft id. So the server has
    /// raft state, and is nobody's peer.
    private void emptied() {
        LocalAgent follower = stage.instances().follower();
        follower.kill();
        Unchecked.delete(follower.data());
        stage.instances().joinByLauncherOnly();
        LocalAgent again = stage.instances().restart(follower);
        awaitVote(again);

        // There the others' gossip may have found it first. After a removal nobody looks for it.
        again.kill();
        LocalAgent other = stage.servers().getFirst();
        other.awaitStatus(again.spec().id(), "failed");
        other.put("/v1/agent/force-leave/" + again.spec().id(), "");
        other.awaitPeers(2);
        Unchecked.delete(again.data().resolve("serf"));
        awaitVote(stage.instances().restart(again));
        Stage.require(!again.log().contains("voters alive"), "no lost quorum is reported");
        requireUntouched();
    }

    private void awaitVote(LocalAgent server) {
        stage.until(
                server + " to vote",
                () -> stage.cluster().ask(server, "ready", "--voter").exitCode() == 0);
        stage.await().voters(server, 3);
    }

    /// @return when the last was terminated
    public Instant loseOthers(LocalAgent survivor) {
        return lose(stage.servers().stream().filter(agent -> agent != survivor).toList());
    }

    /// Terminates and replaces servers.
    ///
    /// @return when the termination of the last began
    private Instant lose(List<LocalAgent> agents) {
        agents.forEach(agent -> stage.faults().lose(agent, "terminate"));
        Instant lost = Instant.now();
        agents.forEach(_ -> stage.instances().launch());
        return lost;
    }

    private void recovered(LocalAgent survivor, Instant lost) {
        recovered(survivor, lost, Duration.ZERO);
    }

    /// @param more the time that the leader may take longer than usual
    private void recovered(LocalAgent survivor, Instant lost, Duration more) {
        stage.await().noLeader(survivor);
        requireRecovery(survivor, lost, more);
    }

    private void requireRecovery(LocalAgent survivor, Instant lost, Duration more) {
        stage.await().leader(survivor);
        Instant leader = Instant.now();
        stage.report()
                .figure(
                        "leader after the loss",
                        Duration.between(lost, leader),
                        stage.longestRecovery().plus(more));
        stage.await().voters(survivor, stage.servers().size());
        stage.report()
                .figure("all voters after the leader", Duration.between(leader, Instant.now()), Duration.ofSeconds(45));
        stage.lost();
        stage.until(
                "the recovery to be verified",
                () -> stage.servers().stream()
                        .anyMatch(agent ->
                                read(stage.launcherFile(agent, "audit.log")).contains("verified")));
    }

    private void requireNothingApplied() {
        Stage.require(stage.applied() == 0, "no plan was applied");
    }

    /// The dead servers alone may have had the last writes.
    void requireData() {
        Stage.require(stage.lost() < 10, "the data is there");
    }

    void requireUntouched() {
        Stage.require(stage.lost() == 0, "no write is lost");
        requireNothingApplied();
    }

    public static String planOf(LocalAgent agent) {
        String log = agent.log();
        int at = log.lastIndexOf("recovery apply ") + "recovery apply ".length();
        return log.substring(at, at + 12);
    }
}
