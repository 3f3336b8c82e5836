package consul.launcher.operator.recovery;

import consul.launcher.config.InstanceId;
import consul.launcher.consul.AgentReport;
import consul.launcher.consul.RaftServer;
import consul.launcher.datadir.RecoveryFiles;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// What a recovery will do: which servers are dead, by which proofs, which are left, and what is written. Every
/// survivor makes the same plan: what was seen from here only (times, loss, directories) is in the text, but not in
/// the hash.
///
/// @param holders the survivors, the best log first: it becomes the only voter
/// @param dead by raft id
/// @param byHand why this server's launcher doesn't apply it by itself if this server becomes the voter; empty if it
///     may
record RecoveryPlan(
        RecoveryFacts snapshot,
        List<AgentReport> holders,
        List<DeadServer> dead,
        DataLossEstimate loss,
        Set<ByHand> byHand) {

    enum ByHand {
        OWNER_UNKNOWN("the data directory does not say which instance wrote it"),
        FOREIGN_DISK("the data directory was written by another instance"),
        NOT_A_VOTER("this server is no voter of its own configuration, and another one is");

        private final String text;

        ByHand(String text) {
            this.text = text;
        }
    }

    /// A server of an old configuration that is gone for good.
    record DeadServer(RaftServer server, List<DeathProof> proofs) {}

    static RecoveryPlan of(RecoveryFacts snapshot, List<AgentReport> holders, Set<ByHand> byHand) {
        TreeMap<String, RaftServer> old = new TreeMap<>();
        holders.forEach(
                holder -> holder.raft().configuration().forEach(server -> old.putIfAbsent(server.id(), server)));
        List<DeadServer> dead = old.values().stream()
                .filter(server -> snapshot.mayLive(server.id()).isEmpty())
                .map(server -> new DeadServer(server, snapshot.proofs(server.id())))
                .toList();
        return new RecoveryPlan(snapshot, holders, dead, DataLossEstimate.of(snapshot, holders), byHand);
    }

    /// Twelve hexadecimal digits, the same on every survivor for as long as the dead, the survivors and their logs
    /// are the same.
    String hash() {
        StringBuilder core = new StringBuilder();
        dead.forEach(it -> core.append("dead ").append(it.server().id()).append('\n'));
        holders.forEach(it -> core.append("log %s %d %d\n"
                .formatted(it.raftId(), it.raft().lastTerm(), it.raft().lastIndex())));
        core.append(peersJson());
        try {
            byte[] digest =
                    MessageDigest.getInstance("SHA-256").digest(core.toString().getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(digest, 0, 6);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    /// The content of `raft/peers.json` in the form of raft protocol 3, the same on every survivor. A
    /// node id is a UUID and an address `ip:port`, so nothing needs escaping.
    String peersJson() {
        return holders.stream()
                .sorted(Comparator.comparing(AgentReport::raftId))
                .map(it -> "  {\"id\": \"" + it.raftId() + "\", \"address\": \"" + it.address() + "\", \"non_voter\": "
                        + !isVoter(it) + "}")
                .collect(Collectors.joining(",\n", "[\n", "\n]\n"));
    }

    private boolean isVoter(AgentReport holder) {
        return holder.equals(holders.getFirst());
    }

    /// Whether this server becomes the voter. Only that one may act by itself: the other survivors can't elect
    /// anybody, and follow its leader without a change of their own. Two that act could become two clusters.
    boolean isVoterHere() {
        return snapshot.self().filter(this::isVoter).isPresent();
    }

    boolean isAutomatic() {
        return isVoterHere() && byHand.isEmpty();
    }

    String peersFile() {
        return snapshot.data().path() + "/raft/peers.json";
    }

    String backupDirectory() {
        return snapshot.data().path() + "/" + RecoveryFiles.backup(hash());
    }

    String command() {
        return "consul-launcher recovery apply " + hash();
    }

    /// The raft ids of the new configuration, to verify against.
    Set<String> raftIds() {
        return holders.stream().map(AgentReport::raftId).collect(Collectors.toSet());
    }

    /// Every survivor's instance, in the order in which the plan is to be applied: the voter first.
    List<String> survivors() {
        return holders.stream().map(AgentReport::name).toList();
    }

    String headline() {
        long voters = dead.stream().filter(it -> it.server().voter()).count();
        return "plan " + hash() + ": " + voters + " of "
                + holders.getFirst().voters().size() + " voters are dead for good; "
                + survivors().getFirst() + " becomes the only voter; loss: " + loss.extent();
    }

    String text() {
        return """
                %s

                Dead for good (EC2 said terminated, twice, each time with %s running in the same answer)
                %s
                New configuration (the best log is the only voter; the others follow it, and Consul promotes them)
                %s
                Loss: %s
                The voter's whole log becomes valid, with %d entries at its end that are not known to have been acknowledged

                On %s:
                  stop Consul
                  look again, and go on only with the same plan
                  copy %s/raft to %s
                  write %s:
                %s  start Consul, wait for a leader and for this configuration

                By the launcher itself: %s
                By hand: %s on %s
                """.formatted(
                        headline(),
                        snapshot.instanceId(),
                        dead.stream().map(RecoveryPlan::line).collect(Collectors.joining()),
                        holders.stream().map(this::line).collect(Collectors.joining()),
                        loss.text(),
                        uncommitted(),
                        survivors().getFirst(),
                        snapshot.data().path(),
                        backupDirectory(),
                        peersFile(),
                        peersJson().indent(4),
                        byLauncher(),
                        command(),
                        survivors().getFirst());
    }

    private String byLauncher() {
        if (!InstanceId.isOne(survivors().getFirst())) {
            return "no: " + survivors().getFirst()
                    + " has no launcher that knows its instance; run consul snapshot save"
                    + " -stale FILE there, then give it one or take these steps yourself";
        }
        if (!isVoterHere()) {
            return "in mode auto by that of " + survivors().getFirst() + "; this server then follows it";
        }
        return byHand.isEmpty()
                ? "yes, in mode auto"
                : "no: " + byHand.stream().map(it -> it.text).collect(Collectors.joining("; "));
    }

    private static String line(DeadServer it) {
        return "  " + role(it.server().voter()) + it.server().id()
                + it.proofs().stream()
                        .map(proof -> "  " + proof.instanceId() + " at " + proof.first() + " and " + proof.second())
                        .collect(Collectors.joining())
                + "\n";
    }

    private String line(AgentReport it) {
        return "  %s%s  %s  %s  last entry: term %d, index %d\n"
                .formatted(
                        role(isVoter(it)),
                        it.raftId(),
                        it.name(),
                        it.address(),
                        it.raft().lastTerm(),
                        it.raft().lastIndex());
    }

    private static String role(boolean voter) {
        return voter ? "voter     " : "non-voter ";
    }

    private long uncommitted() {
        var best = holders.getFirst().raft();
        return Math.max(0, best.lastIndex() - best.commitIndex());
    }
}
