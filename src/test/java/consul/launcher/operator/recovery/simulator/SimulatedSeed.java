package consul.launcher.operator.recovery.simulator;

import consul.launcher.agent.data.RestoredSnapshot;
import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.operator.evidence.RecoveryFacts;
import consul.launcher.operator.recovery.MemoryFiles;
import consul.launcher.operator.recovery.simulator.Oracle.Event;
import consul.launcher.operator.recovery.simulator.RestoreOracle.RestoredState;
import consul.launcher.operator.restore.RaftSeed;
import consul.launcher.operator.restore.RestorePlan;
import consul.launcher.operator.store.SnapshotName;
import consul.launcher.operator.store.StoreOwner.Server;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// The restored snapshot on one server's disk, for both the operator and the launcher.
final class SimulatedSeed extends RestoredSnapshot implements RaftSeed {

    private final SimulatedServer server;
    private final SimulatedDisk disk;
    private final SimulatedRestore restore;

    private Optional<RestoredState> staged = Optional.empty();

    SimulatedSeed(SimulatedServer server, SimulatedRestore restore) {
        super(new MemoryFiles(server.disk.files));
        this.server = server;
        this.disk = server.disk;
        this.restore = restore;
    }

    @Override
    public Self identify(RecoveryFacts facts) {
        var self = new Server(disk.raftId, server.id, server.address, Optional.of(SimulatedEc2.time(disk.begun)));
        return new Self(self, SimulatedRestore.DATACENTER, SimulatedRestore.VERSION);
    }

    @Override
    public Inspection inspect(SnapshotName snapshot) throws SnapshotException {
        new SimulatedStore(server, restore).reach();
        if (restore.damaged.contains(snapshot)) {
            throw SnapshotException.damaged("snapshot " + snapshot + " is damaged");
        }
        return new Inspection("some keys", List.of());
    }

    @Override
    public void release() {}

    @Override
    public String stage(RestorePlan plan, Server self) {
        staged = Optional.of(new RestoredState(plan.order(), plan.voters(), restore.otherImages.contains(server)));
        return "staged the snapshot";
    }

    @Override
    public State state() {
        return disk.restored;
    }

    @Override
    public String checksum() {
        RestoredState state = restore.oracle.stateOf(disk).orElseThrow();
        return restore.weakness == RestoreWeakness.ONE_CHECKSUM ? "sum" : state.order() + " " + state.byOtherImage();
    }

    @Override
    public boolean hasOtherData() {
        return disk.hasOtherData();
    }

    @Override
    public void place() throws IOException {
        RestoredState state = staged.orElseThrow(() -> new IOException("nothing is staged"));
        restore.oracle.replacesData(server);
        disk.append(restore.oracle.entryOf(state));
        disk.restored = State.HELD_BACK;
        staged = Optional.empty();
        if (restore.weakness == RestoreWeakness.NOT_HELD_BACK) {
            promote();
        }
    }

    @Override
    public void promote() {
        disk.restored = State.PROMOTED;
        restore.oracle.promotes(server);
    }

    @Override
    public void takeOut() {
        if (restore.weakness != RestoreWeakness.NO_ROLLBACK) {
            restore.oracle.replacesData(server);
            restore.history.oracle.count(Event.SNAPSHOT_TAKEN_OUT);
            disk.takeOutRestored();
        }
        discardStaged();
    }

    @Override
    public void discardStaged() {
        staged = Optional.empty();
    }
}
