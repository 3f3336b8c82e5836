package consul.launcher.watch.status;

import consul.launcher.agent.api.AgentSelf;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.SnapshotService;
import consul.launcher.agent.config.CertificateExpiry;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.servers.VoterProgress;
import consul.launcher.agent.servers.Voters;
import consul.launcher.common.json.Json;
import consul.launcher.watch.health.PendingRestore;
import consul.launcher.watch.protection.ProtectionSetup;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/// Reads the [AlarmFacts] from the local agent, the data directory and the variables.
///
/// @param clock the system clock, because its times are compared with those of other machines
public record AlarmFactsProbe(
        ProtectionSetup setup, ConsulClient agent, VoterProgress progress, LauncherFiles files, InstantSource clock) {

    /// The facts of a status line. A cluster that takes no write counts as one without a leader.
    public AlarmFacts read(WriteProbe writes) {
        boolean takesWrites = switch (agent.leader()) {
            case Ok(String leader) -> writes.ask(leader).works();
            // A server that doesn't answer is no sign that the cluster works.
            case Failed<?> _ -> false;
        };
        if (!takesWrites) {
            return withoutLeader();
        }
        Optional<Boolean> overdue = setup.asksForSnapshots() ? snapshotOverdue() : Optional.empty();
        // A stall shows from one status line to the next, so no line has to wait for it.
        Voters voters = voters(/* mayWait= */ () -> false);
        return withLeader(voters.failureTolerance(), overdue, excessMinQuorum());
    }

    /// The facts for an agent that has a leader, from the given answers and local files. Makes no request.
    public AlarmFacts withLeader(
            Optional<Integer> tolerance, Optional<Boolean> snapshotOverdue, Optional<MinQuorum> excessMinQuorum) {
        return new AlarmFacts(
                /* hasLeader= */ true,
                /* hasPlan= */ false,
                /* restore= */ Optional.empty(),
                tolerance,
                snapshotOverdue,
                certificates(),
                diskPercent(),
                excessMinQuorum);
    }

    /// The facts that need no request. Without a leader, Consul would hold a request for 7 s, and then log an error.
    public AlarmFacts withoutLeader() {
        return new AlarmFacts(
                /* hasLeader= */ false,
                hasPlan(),
                PendingRestore.read(files, clock.instant()),
                Optional.empty(),
                Optional.empty(),
                certificates(),
                diskPercent(),
                Optional.empty());
    }

    private boolean hasPlan() {
        try {
            return Json.objectOrMissing(files.read(LauncherFiles.REPORT).orElse(""))
                    .has("plan");
        } catch (IOException e) {
            return false;
        }
    }

    /// See [VoterProgress#judge]. Unknown if autopilot can't be asked.
    public Voters voters(BooleanSupplier mayWait) {
        return Voters.of(progress.judge(agent, mayWait));
    }

    /// Empty while the cluster has as many voters as the setting says, since it may run more servers than it expects.
    /// Needs a leader.
    public Optional<MinQuorum> excessMinQuorum() {
        int size = setup.settings().agent().bootstrapExpect().orElse(0);
        if (size == 0 || !setup.isServer()) {
            return Optional.empty();
        }
        return switch (agent.minQuorum()) {
            case Ok(Long value) ->
                Optional.of(new MinQuorum(value, size))
                        .filter(MinQuorum::isTooHigh)
                        .filter(this::exceedsVoters);
            // The failure tolerance needs the same rule and the same leader, and is reported as unknown.
            case Failed<?> _ -> Optional.empty();
        };
    }

    private boolean exceedsVoters(MinQuorum minQuorum) {
        int voters = voters(/* mayWait= */ () -> false).size();
        return voters > 0 && minQuorum.value() > voters;
    }

    /// If the leader can't read when the next snapshot is due, it counts as overdue: that leader can't take a snapshot
    /// either.
    private Optional<Boolean> snapshotOverdue() {
        if (!(agent.self() instanceof Ok(AgentSelf self)) || !self.isLeader()) {
            return Optional.empty();
        }
        return switch (new SnapshotService(agent, clock).overdueAt()) {
            case Ok(Instant overdue) -> Optional.of(overdue.isBefore(clock.instant()));
            case Failed<?> _ -> Optional.of(true);
        };
    }

    private Optional<AlarmFacts.Certificates> certificates() {
        Instant now = clock.instant();
        CertificateExpiry expiry = setup.certificates();
        return expiry.first()
                .map(first -> new AlarmFacts.Certificates(
                        first.daysLeft(now), expiry.overdue(now).isPresent()));
    }

    /// Computed as `df` does, without the blocks that are reserved for root.
    private Optional<Integer> diskPercent() {
        try {
            FileStore disk = Files.getFileStore(files.data());
            long used = disk.getTotalSpace() - disk.getUnallocatedSpace();
            long size = used + disk.getUsableSpace();
            return size == 0 ? Optional.empty() : Optional.of((int) Math.ceil(100.0 * used / size));
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
