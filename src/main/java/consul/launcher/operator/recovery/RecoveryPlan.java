package consul.launcher.operator.recovery;

import consul.launcher.agent.api.RaftServer;
import consul.launcher.agent.api.RaftStats;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.data.PeersJson;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.common.log.ShellWords;
import consul.launcher.operator.evidence.Liveness;
import consul.launcher.operator.evidence.RecoveryFacts;
import consul.launcher.operator.ledger.DeathProof;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import okio.ByteString;

/// What a recovery will do: which servers are dead, by which proofs, which are left, and what is written. Every
/// survivor makes the same plan. What only this server has seen (times, loss, directories) is in the plan's text, but
/// not in its hash.
///
/// @param survivors the best log first. The first one becomes the only voter
/// @param dead by raft id
/// @param byHand why only `recovery apply` may apply the plan on this server; empty if mode `auto` may
/// @param newerSnapshot the name of a stored snapshot that has writes which the voter's log lacks
/// @param retry present while mode `auto` pauses after an attempt that it gave up
public record RecoveryPlan(
        RecoveryFacts facts,
        List<AgentReport> survivors,
        List<DeadServer> dead,
        DataLossEstimate loss,
        Set<ByHand> byHand,
        Optional<String> newerSnapshot,
        Optional<Retry> retry) {

    enum ByHand {
        OWNER_UNKNOWN("the data directory does not say which instance wrote it"),
        FOREIGN_DISK("the data directory was written by another instance"),
        NOT_A_VOTER("this server is not a voter in its own configuration, and another one is"),
        LOSS_TOO_LARGE("more acknowledged writes may be lost than is allowed by CONSUL_QUORUM_RECOVERY_MAX_LOSS");

        final String text;

        ByHand(String text) {
            this.text = text;
        }
    }

    /// A server of an old configuration that is gone for good.
    record DeadServer(RaftServer server, List<DeathProof> proofs) {}

    /// The launcher's next attempt to apply a plan.
    ///
    /// @param cause why the last attempt was given up; an empty string if no obstacle was reported
    record Retry(Instant at, String cause) {}

    static RecoveryPlan of(RecoveryFacts facts, List<AgentReport> survivors, Set<ByHand> byHand) {
        Map<String, RaftServer> oldServers = new TreeMap<>();
        for (AgentReport survivor : survivors) {
            survivor.raft().configuration().forEach(server -> oldServers.putIfAbsent(server.id(), server));
        }
        Liveness liveness = new Liveness(facts);
        List<DeadServer> dead = new ArrayList<>();
        for (RaftServer server : oldServers.values()) {
            if (liveness.isDead(server.id())) {
                dead.add(new DeadServer(server, liveness.proofs(server.id())));
            }
        }
        DataLossEstimate loss = DataLossEstimate.of(facts, survivors);
        return new RecoveryPlan(facts, survivors, dead, loss, byHand, Optional.empty(), Optional.empty());
    }

    RecoveryPlan withNewerSnapshot(String name) {
        return new RecoveryPlan(facts, survivors, dead, loss, byHand, Optional.of(name), retry);
    }

    RecoveryPlan withRetry(Retry next) {
        return new RecoveryPlan(facts, survivors, dead, loss, byHand, newerSnapshot, Optional.of(next));
    }

    /// Twelve hexadecimal digits, the same on every survivor for as long as the dead, the survivors and their logs
    /// are the same.
    public String hash() {
        StringBuilder core = new StringBuilder();
        for (DeadServer gone : dead) {
            core.append("dead %s\n".formatted(gone.server().id()));
        }
        for (AgentReport survivor : survivors) {
            RaftStats log = survivor.raft();
            core.append("log %s %d %d\n".formatted(survivor.raftId(), log.lastTerm(), log.lastIndex()));
        }
        core.append(peersJson());
        return ByteString.encodeUtf8(core.toString()).sha256().substring(0, 6).hex();
    }

    /// The content of `raft/peers.json`, the same on every survivor.
    String peersJson() {
        List<PeersJson.Peer> peers = new ArrayList<>();
        for (AgentReport survivor : survivors) {
            peers.add(new PeersJson.Peer(survivor.raftId(), survivor.address(), survivor.equals(voter())));
        }
        peers.sort(Comparator.comparing(PeersJson.Peer::id));
        return PeersJson.write(peers);
    }

    /// The survivor that becomes the only voter.
    public AgentReport voter() {
        return survivors.getFirst();
    }

    /// Whether this server becomes the voter. Only the voter applies the plan automatically, since two servers that
    /// both applied it could become two clusters. The other survivors follow the new leader without a restart.
    boolean isVoterHere() {
        return facts.self().equals(Optional.of(voter()));
    }

    public boolean isAutomatic() {
        return isVoterHere() && byHand.isEmpty() && newerSnapshot.isEmpty();
    }

    /// The possible loss as a value of `--accept-loss`, if it is above the limit.
    Optional<String> excessLoss() {
        return byHand.contains(ByHand.LOSS_TOO_LARGE) ? Optional.of(loss.limit()) : Optional.empty();
    }

    String peersFile() {
        return facts.data().path() + "/raft/peers.json";
    }

    String backupDirectory() {
        return facts.data().path() + "/" + LauncherFiles.backup(hash());
    }

    String command() {
        return ShellWords.command("consul-launcher", "recovery", "apply", hash());
    }

    /// The raft ids of the new configuration, to verify against.
    public Set<String> raftIds() {
        return survivors.stream().map(AgentReport::raftId).collect(Collectors.toSet());
    }

    String headline() {
        return new RecoveryPlanText(this).headline();
    }

    String text() {
        return new RecoveryPlanText(this).full();
    }
}
