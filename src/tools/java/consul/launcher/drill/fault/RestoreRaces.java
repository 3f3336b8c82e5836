package consul.launcher.drill.fault;

import static consul.launcher.testkit.Unchecked.io;

import consul.launcher.drill.fault.Breakpoints.Held;
import consul.launcher.drill.fault.RestoreRounds.Note;
import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.LocalAgent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// New servers that begin a restore at the same moment, and a newer snapshot that appears during a restore.
public final class RestoreRaces {

    private final Stage stage;
    private final Breakpoints breakpoints;
    private final RestoreRounds rounds;
    private final Path aside;

    public RestoreRaces(Stage stage) {
        this.stage = stage;
        this.breakpoints = Breakpoints.install(stage);
        this.rounds = new RestoreRounds(stage);
        this.aside = stage.cluster().share("newer-snapshots");
    }

    public void play() {
        rounds.play(this::proposeAtOnce);
        rounds.play(this::addSnapshotAfterProposal);
        rounds.play(this::proposeDifferentSnapshots);
        rounds.requireRightAnswers();
    }

    private void proposeAtOnce() {
        List<LocalAgent> servers = rounds.loseAll();
        arm(servers, FaultStep.BEFORE_PROPOSAL);
        rounds.startAll();
        List<Held> proposers = proposeTogether(await(servers, FaultStep.BEFORE_PROPOSAL));
        requireInNotes("plans", Note::planId, servers.size());
        proposers.forEach(breakpoints::release);
    }

    /// The later servers would choose the newer snapshot, if they didn't follow the first one's plan.
    private void addSnapshotAfterProposal() {
        Held first = addSnapshotsAt(FaultStep.PROPOSED, loseAllAndHideNewerSnapshots());
        List<Held> followers = await(laterServers(), FaultStep.PROPOSED);
        requireInNotes("snapshots", Note::snapshot, 1);
        breakpoints.release(first);
        followers.forEach(breakpoints::release);
    }

    /// If two of these plans were followed, the servers would have different keys.
    private void proposeDifferentSnapshots() {
        Held first = addSnapshotsAt(FaultStep.BEFORE_PROPOSAL, loseAllAndHideNewerSnapshots());
        List<Held> all = new ArrayList<>(await(laterServers(), FaultStep.BEFORE_PROPOSAL));
        all.add(first);
        List<Held> proposers = proposeTogether(all);
        requireInNotes("snapshots", Note::snapshot, 2);
        proposers.forEach(breakpoints::release);
    }

    /// Returns where the snapshots were that have one more key than those in the store.
    private List<Path> loseAllAndHideNewerSnapshots() {
        List<Path> older = rounds.snapshots();
        String key = "/v1/kv/newer/" + older.size();
        stage.until("a write", () -> stage.servers().getFirst().put(key, "value") == 200);
        rounds.saveSnapshot();
        rounds.loseAll();
        List<Path> newer = rounds.snapshots().stream()
                .filter(file -> !older.contains(file))
                .toList();
        Stage.require(!newer.isEmpty(), "there is a newer snapshot");
        newer.forEach(file -> io(() -> Files.move(file, aside.resolve(file.getFileName()))));
        return newer;
    }

    /// Starts the servers. The first one gets to this step before the newer snapshots appear, and is returned. The
    /// others get to it afterwards, and are held there too.
    private Held addSnapshotsAt(FaultStep step, List<Path> newer) {
        LocalAgent first = stage.servers().getFirst();
        List<LocalAgent> later = laterServers();
        breakpoints.arm(first, step);
        arm(later, FaultStep.WAITING);
        rounds.startAll();
        List<Held> waiting = await(later, FaultStep.WAITING);
        Held held = breakpoints.await(first, step);

        newer.forEach(file -> io(() -> Files.move(aside.resolve(file.getFileName()), file)));
        stage.report().note("a newer snapshot appears, with " + first + " at '" + step.label() + "'");
        arm(later, step);
        // These have listed the store already. Their successors list it again.
        waiting.forEach(operator -> ProcessFault.OPERATOR_KILLED.strike(stage, operator));
        return held;
    }

    private List<LocalAgent> laterServers() {
        return stage.servers().stream().skip(1).toList();
    }

    /// Lets each operator write its own plan, and holds it again before it decides by the others' notes.
    private List<Held> proposeTogether(List<Held> withPlan) {
        List<LocalAgent> servers = withPlan.stream().map(Held::server).toList();
        arm(servers, FaultStep.PROPOSED);
        withPlan.forEach(breakpoints::release);
        return await(servers, FaultStep.PROPOSED);
    }

    /// @param count how many different values of that part the proposals must have
    private void requireInNotes(String what, Function<Note, String> part, int count) {
        List<String> values = stage.servers().stream()
                .map(rounds::noteOf)
                .map(part)
                .distinct()
                .toList();
        stage.report().note("the servers have proposed the " + what + " " + values);
        Stage.require(
                values.size() == count && !values.contains(""),
                "the number of proposed " + what + " is " + count + ", so the race is MISSED");
    }

    private void arm(List<LocalAgent> servers, FaultStep step) {
        servers.forEach(server -> breakpoints.arm(server, step));
    }

    private List<Held> await(List<LocalAgent> servers, FaultStep step) {
        return servers.stream().map(server -> breakpoints.await(server, step)).toList();
    }
}
