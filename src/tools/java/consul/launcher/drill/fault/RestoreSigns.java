package consul.launcher.drill.fault;

import static consul.launcher.testkit.Unchecked.read;

import consul.launcher.testkit.LocalAgent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/// How far a server is in a restore, as seen from outside. A fault counts only if these are the signs of its step.
///
/// @param stage in its note in the store
/// @param isOnTrial whether `launcher/restore-trial` exists
/// @param hasLeader whether any server knows one
record RestoreSigns(String stage, Snapshot snapshot, boolean isOnTrial, boolean runsConsul, boolean hasLeader) {

    /// What the directory `raft/snapshots` has.
    enum Snapshot {
        NONE,
        STAGED,
        AS_NON_VOTER,
        AS_VOTER;

        static Snapshot of(LocalAgent server) {
            Path restored = server.data().resolve("raft/snapshots/restored");
            if (Files.exists(restored)) {
                return read(restored.resolve("meta.json")).contains("\"Suffrage\":1") ? AS_NON_VOTER : AS_VOTER;
            }
            return Files.exists(restored.resolveSibling("restored.tmp")) ? STAGED : NONE;
        }
    }

    static RestoreSigns of(LocalAgent server, RestoreRounds rounds) {
        return new RestoreSigns(
                rounds.noteOf(server).stage(),
                Snapshot.of(server),
                Files.exists(server.data().resolve("launcher/restore-trial")),
                !server.processes("consul").isEmpty(),
                rounds.hasLeader());
    }

    static RestoreSigns expectedAt(FaultStep step) {
        return switch (step) {
            case WAITING -> new RestoreSigns("waiting", Snapshot.NONE, false, true, false);
            case PROPOSED -> new RestoreSigns("proposed", Snapshot.NONE, false, true, false);
            case STAGING -> new RestoreSigns("loading", Snapshot.STAGED, false, true, false);
            case PLACING -> new RestoreSigns("loading", Snapshot.STAGED, true, false, false);
            case TRIAL, END_OF_TRIAL -> new RestoreSigns("loading", Snapshot.AS_NON_VOTER, true, true, false);
            case LOADED -> new RestoreSigns("loaded", Snapshot.AS_NON_VOTER, false, true, false);
            case PROMOTING -> new RestoreSigns("loaded", Snapshot.AS_NON_VOTER, false, false, false);
            case PROMOTED -> new RestoreSigns("loaded", Snapshot.AS_VOTER, false, true, false);
            case ELECTED -> new RestoreSigns("loaded", Snapshot.AS_VOTER, false, true, true);
            default -> throw new IllegalArgumentException("no fault of a restore strikes at " + step);
        };
    }

    @Override
    public String toString() {
        return "note '%s', snapshot %s%s, Consul %s, %s leader"
                .formatted(
                        stage,
                        snapshot.name().toLowerCase(Locale.ROOT).replace('_', ' '),
                        isOnTrial ? " on trial" : "",
                        runsConsul ? "runs" : "stopped",
                        hasLeader ? "a" : "no");
    }
}
