package consul.launcher.cli.snapshot;

import consul.launcher.agent.api.ConsulClient;
import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.tls.TlsException;
import consul.launcher.common.variable.Part;
import consul.launcher.operator.archive.SnapshotArchive;
import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.operator.aws.Ec2Client;
import consul.launcher.operator.schedule.StoreOwnership;
import consul.launcher.operator.snapshot.ScratchDirectory;
import consul.launcher.operator.snapshot.SnapshotSaver;
import consul.launcher.operator.store.SnapshotName;
import consul.launcher.operator.store.SnapshotStore;
import consul.launcher.operator.store.StoredSnapshot;
import consul.launcher.operator.store.TransferProgress;
import consul.launcher.start.context.LaunchException;
import consul.launcher.start.context.LauncherContext;
import consul.launcher.start.context.TargetAgent;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;

/// What the snapshot commands share: the store, the agent, and temporary files between the two.
record SnapshotAccess(LauncherContext context, SnapshotStore store) {

    static final String LATEST = "latest";

    /// The timeout of requests to the agent that carry no snapshot.
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /// A temporary file for a snapshot. Closing deletes it.
    record LocalCopy(Path file) implements AutoCloseable {
        void delete() {
            file.toFile().delete();
        }

        @Override
        public void close() {
            delete();
        }
    }

    static SnapshotAccess open(LauncherContext context) throws SnapshotException {
        LaunchException.throwIfAny(context.settings().problems(Part.SNAPSHOT));
        return new SnapshotAccess(context, SnapshotStore.open(context.settings(), new ProgressLine(context)));
    }

    /// @param name a snapshot's name, or [#LATEST]
    /// @param mayBeLatest by a snapshot's datacenter
    StoredSnapshot find(String name, Predicate<String> mayBeLatest) throws SnapshotException {
        return name.equals(LATEST) ? latest(mayBeLatest) : named(name);
    }

    private StoredSnapshot latest(Predicate<String> datacenter) throws SnapshotException {
        for (StoredSnapshot snapshot : store.list()) {
            if (datacenter.test(snapshot.name().datacenter())) {
                return snapshot;
            }
        }
        throw new LaunchException(
                LaunchException.FAILED,
                "there is no snapshot: take one with consul-launcher snapshot save;"
                        + " a file that consul snapshot save made is restored by consul snapshot restore FILE");
    }

    private StoredSnapshot named(String name) throws SnapshotException {
        Optional<SnapshotName> parsed = SnapshotName.parse(name);
        Long size = store.find(name::equals).get(name);
        if (parsed.isPresent() && size != null) {
            return new StoredSnapshot(parsed.get(), size);
        }
        throw new LaunchException(
                LaunchException.FAILED, "there is no snapshot " + name + ": consul-launcher snapshot list shows all");
    }

    ConsulClient agent() {
        TargetAgent target = TargetAgent.find(context);
        ConsulApiSettings settings = target.apiSettingsOfCluster();
        try {
            return new ConsulClient(target.onlyApi(settings), settings, TIMEOUT);
        } catch (TlsException e) {
            throw new LaunchException(LaunchException.CONFIGURATION, String.valueOf(e.getMessage()));
        }
    }

    StoreOwnership ownership(ConsulClient agent) {
        return new StoreOwnership(agent, store, context.settings(), ec2(), context.clock(), context.log());
    }

    private Ec2Client ec2() {
        return new Ec2Client(
                context.settings(), context::region, problem -> context.log().warn(problem.line()));
    }

    SnapshotSaver saver(ConsulClient agent, TransferProgress progress) {
        int retain = context.settings().snapshot().retain();
        return new SnapshotSaver(agent, store, retain, temporaryDirectory(), context.clock(), progress);
    }

    Path temporaryDirectory() {
        return context.settings().environment().valueOrDefault(Variables.TMPDIR);
    }

    LocalCopy newLocalCopy() throws SnapshotException {
        return new LocalCopy(ScratchDirectory.temporaryFile(temporaryDirectory()));
    }

    /// Copies a snapshot from the store, and verifies it.
    SnapshotArchive fetch(StoredSnapshot snapshot, LocalCopy copy) throws SnapshotException {
        ProgressLine progress = new ProgressLine(context);
        progress.at("fetching " + SnapshotText.bytes(snapshot.size()), 0);
        SnapshotArchive archive = store.get(snapshot.name(), copy.file());
        progress.clear();
        return archive;
    }
}
