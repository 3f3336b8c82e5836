package consul.launcher.start.launch;

import consul.launcher.agent.api.AgentSelf;
import consul.launcher.agent.api.ApiLocator;
import consul.launcher.agent.command.AgentRole;
import consul.launcher.agent.data.BootstrapReport;
import consul.launcher.agent.data.ConsulFiles;
import consul.launcher.agent.data.DataDamage;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.data.LockFile;
import consul.launcher.agent.data.NewServerMark;
import consul.launcher.agent.data.RestoreJournal;
import consul.launcher.agent.data.StoredRegistrations;
import consul.launcher.common.files.FileErrors;
import consul.launcher.common.log.Docs;
import consul.launcher.common.log.Log;
import consul.launcher.common.settings.FailSafe;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.text.InstanceId;
import consul.launcher.common.variable.Problem;
import consul.launcher.common.variable.Sourced;
import consul.launcher.host.container.CommandRunner;
import consul.launcher.host.container.DataDirectoryLock;
import consul.launcher.host.container.RaftPermissions;
import consul.launcher.host.container.RaftStoreLock;
import consul.launcher.host.metadata.Identity;
import consul.launcher.host.process.ProcessIdentity;
import consul.launcher.host.process.RunningAgents;
import consul.launcher.start.context.LaunchException;
import consul.launcher.start.context.LauncherContext;
import consul.launcher.start.plan.LaunchPlan;
import consul.launcher.watch.ReadyFile;
import consul.launcher.watch.health.HealthFile;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The data directory of the agent to start. Locks it against other launchers until this one ends, and completes or
/// undoes what an earlier launcher left unfinished.
public final class DataDirectory implements AutoCloseable {

    private static final int MAX_OWNER = 64;

    private final LaunchPlan plan;
    private final LauncherContext context;
    private final Log log;
    private final Path configured;
    private final Path data;
    private final List<DataDirectoryLock> locks = new ArrayList<>();

    /// True once this launcher has the lock, or knows that the directory can't be locked.
    private boolean isLockAttemptOver;

    private boolean keepsReadiness;

    DataDirectory(LaunchPlan plan, LauncherContext context) {
        this.plan = plan;
        this.context = context;
        this.log = context.log();
        this.configured = context.settings().container().dataDirectory().value();
        this.data = plan.dataDirectory();
    }

    /// Tries to get exclusive use of the directory. Writes nothing but the lock file, and may be called repeatedly.
    ///
    /// @return a sentence that says who else uses it; empty if nobody does, or if the command keeps no data
    Optional<String> claim() {
        if (!plan.keepsData()) {
            return Optional.empty();
        }
        if (!isLockAttemptOver) {
            switch (DataDirectoryLock.take(data, context.clock().instant())) {
                case DataDirectoryLock.Taken(DataDirectoryLock lock) -> {
                    locks.add(lock);
                    forgetReadiness(data);
                }
                case DataDirectoryLock.Impossible(IOException why) -> warnOfMissingLock(why);
                case DataDirectoryLock.Held(String by) -> {
                    return Optional.of(inUseByLauncher(data, by));
                }
            }
            isLockAttemptOver = true;
        }
        return runningAgent().map(agent -> inUseBy(data, agent)).or(() -> useWithoutLauncher(data, context.runner()));
    }

    /// Like [#claim], but takes no lock and writes nothing. For a caller in whose container no agent runs.
    public static Optional<String> whoUses(Path data, CommandRunner runner) {
        return DataDirectoryLock.heldBy(data)
                .map(by -> inUseByLauncher(data, by))
                .or(() -> useWithoutLauncher(data, runner));
    }

    private static Optional<String> useWithoutLauncher(Path data, CommandRunner runner) {
        if (LockFile.pause(data).isHeld()) {
            return Optional.of(inUseBy(data, "the operator of an earlier launcher"));
        }
        return RaftStoreLock.lockedFile(data, runner)
                .map(file -> inUseBy(data, "a server in another container (it has locked " + file + ")"));
    }

    /// Keeps the lock's file open until [#close]. That shows the starter script that a launcher waits for a living
    /// one, whose ready file counts.
    void showWait() {
        DataDirectoryLock.openWithoutLocking(configured).ifPresent(locks::add);
    }

    LockFile handBackRequest() {
        return LockFile.handBack(data);
    }

    private static String inUseByLauncher(Path data, String by) {
        return inUseBy(data, by.isEmpty() ? "another launcher" : "another launcher (" + by + ")");
    }

    private static String inUseBy(Path data, String user) {
        return "the data directory " + data + " is in use by " + user;
    }

    /// Prepares the directory for this agent, after a successful [#claim].
    void takeOver() {
        keepsReadiness = claimConfiguredDirectory();
        if (keepsReadiness) {
            forgetReadiness(configured);
        }
        discardUnfinishedCopies();
        problems(data, plan.membership().identity()).forEach(problem -> log.warn(problem.line()));
        finishInterruptedRecovery();
        settleInterruptedRestore();
        markNewServer();
        if (plan.role().equals(Optional.of(AgentRole.SERVER))) {
            deleteRestoreService(data, log);
        }
    }

    /// Closes a server's raft data to other users. Call it once Consul's user owns the directory.
    void restrictRaft() {
        boolean isServer = plan.role().equals(Optional.of(AgentRole.SERVER));
        if (!isServer || !context.settings().container().managesPermissions()) {
            return;
        }
        Path raft = data.resolve("raft");
        try {
            new RaftPermissions(plan.invocation().privileges(), context.runner()).restrict(raft);
        } catch (IOException e) {
            log.warn("can't close " + raft + " to other users (" + FileErrors.describe(e)
                    + "): give it to Consul's user, with mode 700");
        }
    }

    /// The file that `ready` reads. It is always in the configured directory, even if Consul has its data elsewhere.
    Optional<ReadyFile> readyFile() {
        return keepsReadiness ? Optional.of(ReadyFile.of(context.settings(), context.clock())) : Optional.empty();
    }

    /// The file that `health` reads, also in the configured directory. Empty if health checks don't ask about this
    /// agent.
    Optional<HealthFile> healthFile() {
        if (!keepsReadiness) {
            return Optional.empty();
        }
        return ProcessIdentity.of(context.proc().resolve("self")).map(self -> new HealthFile(configured, self));
    }

    @Override
    public void close() {
        locks.forEach(DataDirectoryLock::close);
    }

    private static boolean isSame(Path one, Path other) {
        try {
            return Files.isSameFile(one, other);
        } catch (IOException e) {
            return false;
        }
    }

    /// Returns whether the ready file is this launcher's. If Consul has its data elsewhere, another launcher may use
    /// the configured directory.
    private boolean claimConfiguredDirectory() {
        if (isSame(data, configured)) {
            return true;
        }
        if (!Files.isDirectory(configured)) {
            return false;
        }
        DataDirectoryLock.Attempt attempt =
                DataDirectoryLock.take(configured, context.clock().instant());
        if (attempt instanceof DataDirectoryLock.Taken(DataDirectoryLock lock)) {
            locks.add(lock);
        }
        return !(attempt instanceof DataDirectoryLock.Held);
    }

    private void warnOfMissingLock(IOException why) {
        if (Files.isDirectory(data)) {
            log.warn("the data directory " + data + " can't be locked (" + FileErrors.describe(why) + " for "
                    + DataDirectoryLock.NAME + "): going on without; make sure that no other agent uses it, and that"
                    + " the launcher may write there, which as root needs the capability DAC_OVERRIDE");
        }
    }

    /// Finds an agent that uses the directory without a lock: it was started in exec mode or without a launcher, or its
    /// launcher was killed. Searches only if the file `node-id` exists, which an agent writes first.
    private Optional<String> runningAgent() {
        if (Files.notExists(data.resolve("node-id"))) {
            return Optional.empty();
        }
        return RunningAgents.all(context.proc()).stream()
                .filter(agent -> ApiLocator.uses(agent, data))
                .map(agent ->
                        "an agent that runs here (process " + agent.process().getFileName() + ")")
                .findFirst();
    }

    /// Deletes the ready file that a killed launcher may have left.
    private void forgetReadiness(Path directory) {
        try {
            new ReadyFile(directory, "", context.clock()).set(false);
        } catch (IOException e) {
            log.warn("can't remove the ready file " + directory.resolve(ReadyFile.NAME) + ": " + e);
        }
    }

    private void discardUnfinishedCopies() {
        try {
            new LauncherFiles(data).discardUnfinishedCopies();
        } catch (IOException e) {
            log.warn("can't delete an unfinished copy of the raft state: " + e.getMessage());
        }
    }

    /// Completes or undoes a quorum recovery that was interrupted by a kill, before Consul reads the recovery's files.
    private void finishInterruptedRecovery() {
        // A launcher that has no permission to enter the directory has never written there.
        if (!Files.isExecutable(data)) {
            return;
        }
        if (Files.notExists(data.resolve("launcher/journal")) && Files.notExists(data.resolve("launcher/peers.json"))) {
            return;
        }
        try {
            new LauncherFiles(data).journal().cleanUpInterruptedRecovery(log);
        } catch (IOException e) {
            throw new LaunchException(
                    LaunchException.FAILED,
                    "a quorum recovery was cut off and can't be settled: "
                            + (e instanceof FileSystemException ? e.toString() : e.getMessage())
                            + ": see " + Docs.page("recovery.md") + " before Consul is started with " + data);
        }
    }

    /// Takes out a restored snapshot that this start doesn't want, or that has ended the container twice. What the last
    /// start waited for no longer counts.
    private void settleInterruptedRestore() {
        if (!Files.isExecutable(data)) {
            return;
        }
        Settings settings = context.settings();
        Optional<String> store = settings.snapshot()
                .location()
                .filter(_ -> plan.defersBootstrap() && new FailSafe(settings).restoresSnapshots())
                .map(Object::toString);
        LauncherFiles files = new LauncherFiles(data);
        new BootstrapReport(files).delete();
        try {
            new RestoreJournal(files).cleanUpInterruptedRestore(store, log);
        } catch (IOException e) {
            log.warn("can't settle the restore that this server has begun: " + e.getMessage());
        }
    }

    /// Records that this server started without raft data, so that a restart in its first minutes doesn't forget that.
    private void markNewServer() {
        Sourced<String> since = plan.membership().identity().nodeMeta().get(AgentSelf.EMPTY_SINCE);
        if (since != null) {
            try {
                new NewServerMark(data).write(Instant.parse(since.value()));
            } catch (IOException e) {
                log.warn("can't record that this server is new, so a restart forgets it: " + e.getMessage());
            }
        }
    }

    /// Up to 0.12.0, a leader registered the service `consul-restore` while a restore was waiting. Consul would
    /// register it again at each start, with a check that nobody renews.
    static void deleteRestoreService(Path data, Log log) {
        try {
            new StoredRegistrations(new LauncherFiles(data).files()).deleteService("consul-restore");
        } catch (IOException e) {
            log.warn("can't delete the obsolete service consul-restore (" + FileErrors.describe(e)
                    + "): run 'consul services deregister -id=consul-restore' here");
        }
    }

    /// What the start warns of, and `doctor` reports.
    public static List<Problem> problems(Path data, Identity identity) {
        List<Problem> problems = new ArrayList<>(new DataDamage(data).problems());
        foreignOwner(data, identity).ifPresent(problems::add);
        return problems;
    }

    /// Reports data that another instance wrote, according to the file `launcher/owner`. Empty if this instance wrote
    /// it, or the owner isn't known.
    private static Optional<Problem> foreignOwner(Path data, Identity identity) {
        if (identity.instanceId().isEmpty()) {
            return Optional.empty();
        }
        String self = identity.instanceId().get();
        // Consul's user may write this file, so only an instance id counts.
        String written =
                ConsulFiles.text(data.resolve(LauncherFiles.OWNER), MAX_OWNER).strip();
        String owner = InstanceId.isOne(written) ? written : self;
        if (owner.equals(self)) {
            return Optional.empty();
        }
        return Optional.of(new Problem(
                "the data in " + data + " is that of " + owner + ", and this is " + self
                        + ": if it came with a machine image or a snapshot, two agents have the same node id",
                "stop this agent, empty " + data + " here and in the image, and start it again; if the data was"
                        + " moved on purpose, write " + self + " into " + data.resolve("launcher/owner")));
    }
}
