package consul.launcher.watch.status;

import consul.launcher.agent.servers.Quorum;
import consul.launcher.agent.servers.Voters;
import consul.launcher.agent.servers.Voters.Voter;
import consul.launcher.watch.health.PendingRestore;
import consul.launcher.watch.protection.Protection;
import consul.launcher.watch.protection.ProtectionState;
import consul.launcher.watch.protection.Protections;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Everything that the command `status` shows, and the findings that follow from it. Pure.
///
/// @param clients empty if the agent doesn't list its members
/// @param expectsRecovery whether this is a server whose variables don't turn the recovery off
/// @param variablesWithoutEffect a message that names the variables that have no effect, if the launcher didn't start
///     this agent
/// @param agentFailure why the local agent can't be asked, such as a closed port; empty if it answers or only timed out
/// @param leader the name of the server that the local agent takes for its leader; empty if there is none
/// @param late the requests to the local agent that timed out
/// @param otherCluster see [ForeignServers#describe]
public record ClusterStatus(
        AlarmFacts facts,
        ServerTable servers,
        Voters voters,
        Optional<Clients> clients,
        Protections protections,
        boolean expectsRecovery,
        Optional<String> variablesWithoutEffect,
        Optional<String> agentFailure,
        String leader,
        WriteResult write,
        Set<Question> late,
        Optional<String> otherCluster,
        Optional<MissingVoters> missingVoters) {

    private static final String ASK_RECOVERY =
            "run 'consul-launcher doctor' here, then 'consul-launcher recovery status' on a server";
    private static final String ASK_DOCTOR = "run 'consul-launcher doctor' on that server";
    private static final String READ_PLAN = "read it with 'consul-launcher recovery plan'";

    /// The threshold of the templates' alarm.
    private static final int FULL_DISK_PERCENT = 85;

    /// The levels of monitoring plugins, from best to worst.
    public enum Level {
        OK,
        WARNING,
        CRITICAL
    }

    /// The requests to the local agent, and to its disk.
    public enum Question {
        LEADER("the leader"),
        WRITE("a write"),
        MEMBERS("the members"),
        TOLERANCE("the failure tolerance"),
        DISK("this agent's disk");

        private final String subject;

        Question(String subject) {
            this.subject = subject;
        }
    }

    public record Clients(long alive, long failed) {}

    /// A protection's state in words, and whether that needs no attention.
    public record Summary(boolean good, String text) {}

    /// @param section the runbook's section for this finding
    /// @param firstStep what to do at once, if that is one command
    public record Finding(Level level, String text, String section, Optional<String> firstStep) {

        Finding(Level level, String text, String section) {
            this(level, text, section, Optional.empty());
        }
    }

    public Summary snapshots() {
        ProtectionState state = protections.of(Protection.SNAPSHOTS);
        return new Summary(state.isOn() || state.kind() == ProtectionState.Kind.OFF, state.line());
    }

    public Summary recovery() {
        ProtectionState state = protections.of(Protection.RECOVERY);
        return new Summary(state.isOn() || !expectsRecovery, state.line());
    }

    private boolean isLate(Protection protection) {
        return protections.of(protection).isLate();
    }

    /// Empty if the agent hasn't answered.
    public Optional<Boolean> hasLeader() {
        boolean isUnknown = agentFailure.isPresent() || late.contains(Question.LEADER);
        return isUnknown ? Optional.empty() : Optional.of(facts.hasLeader());
    }

    /// Empty if writes weren't checked, or the answer is late.
    public Optional<Boolean> takesWrites() {
        boolean isKnown = write instanceof WriteResult.Committed || write.isOutage();
        return hasLeader().filter(_ -> isKnown);
    }

    /// Whether a recovery plan is pending, or a restore is blocked; empty if the request for the leader timed out.
    public Optional<Boolean> waitsForDecision() {
        boolean isLate = late.contains(Question.LEADER);
        return isLate && !facts.waitsForDecision() ? Optional.empty() : Optional.of(facts.waitsForDecision());
    }

    /// See [ServerTable#survivesZone]. Empty if the members couldn't be listed, because no other server was asked then.
    /// Also empty while the leader hangs.
    public Optional<Boolean> survivesZone() {
        List<String> stalled = voters.stalled().stream().map(Voter::name).toList();
        return clients.isEmpty() || hasHungLeader() ? Optional.empty() : servers.survivesZone(stalled);
    }

    /// The names of everything that is unknown only because its request timed out.
    public List<String> lateSubjects() {
        List<String> subjects = new ArrayList<>();
        late.stream().sorted().forEach(question -> subjects.add(question.subject));
        servers.rows().stream().filter(ServerTable.Row::isLate).forEach(row -> subjects.add(row.name()));
        if (isLate(Protection.SNAPSHOTS)) {
            subjects.add("the snapshots");
        }
        if (isLate(Protection.RECOVERY)) {
            subjects.add("the recovery");
        }
        return subjects;
    }

    public Level level() {
        return findings().stream()
                .map(Finding::level)
                .max(Comparator.naturalOrder())
                .orElse(Level.OK);
    }

    /// The worst first.
    public List<Finding> findings() {
        List<Finding> found = new ArrayList<>();
        restore().map(ClusterStatus::ofRestore).or(this::ofLeader).ifPresent(found::add);
        otherCluster.ifPresent(text -> found.add(warning(text, "another-cluster")));
        if (facts.hasPlan()) {
            found.add(new Finding(Level.CRITICAL, "a recovery plan waits", "waiting", Optional.of(READ_PLAN)));
        }
        facts.certificates().flatMap(ClusterStatus::ofCertificate).ifPresent(found::add);
        if (facts.hasLeader()) {
            voters.stalled().stream().map(ClusterStatus::ofStall).forEach(found::add);
            ofTolerance().ifPresent(found::add);
            facts.excessMinQuorum().map(ClusterStatus::ofMinQuorum).ifPresent(found::add);
            ofRecovery().ifPresent(found::add);
        }
        variablesWithoutEffect.ifPresent(text -> found.add(warning(text, "not-working")));
        protections.notWorkingByCause().forEach(group -> found.add(ofProtections(group)));
        ofDisk().ifPresent(found::add);
        ofLateAnswers().ifPresent(found::add);
        found.sort(Comparator.comparing(Finding::level).reversed());
        return found;
    }

    /// The restore that explains why this server has no leader, or doesn't answer.
    public Optional<PendingRestore> restore() {
        return facts.restore().filter(_ -> !hasHungLeader());
    }

    /// The step of a blocked restore stays in the text, so that the JSON has it too.
    private static Finding ofRestore(PendingRestore restore) {
        Optional<String> step = restore.isBlocked() ? Optional.empty() : Optional.of(PendingRestore.WAIT);
        return new Finding(Level.CRITICAL, restore.line().text(), "waiting", step);
    }

    private Optional<Finding> ofLeader() {
        if (agentFailure.isPresent()) {
            String text = "this agent can't be asked (" + agentFailure.get()
                    + "), so run 'consul-launcher doctor' here, and status on another server";
            return Optional.of(new Finding(Level.CRITICAL, text, "first"));
        }
        if (write instanceof WriteResult.NoRead) {
            String text = "the leader " + leader + " answers no read from this agent";
            return Optional.of(new Finding(Level.CRITICAL, text, WriteOutage.SECTION));
        }
        if (write instanceof WriteResult.NoWrite) {
            var outage = new WriteOutage(leader, voters);
            return Optional.of(new Finding(
                    Level.CRITICAL, outage.describe(), WriteOutage.SECTION, Optional.of(outage.firstStep())));
        }
        if (hasLeader().orElse(true)) {
            return Optional.empty();
        }
        String cause = missingVoters.map(missing -> ": " + missing.describe()).orElse("");
        return Optional.of(new Finding(
                Level.CRITICAL, "this agent knows no leader" + cause, "no-leader", Optional.of(stepWithoutLeader())));
    }

    private boolean hasHungLeader() {
        return write instanceof WriteResult.NoRead || write instanceof WriteResult.NoWrite;
    }

    private String stepWithoutLeader() {
        if (facts.hasPlan()) {
            return "keep the remaining servers running";
        }
        return missingVoters.isPresent() ? MissingVoters.REMEDY : ASK_RECOVERY;
    }

    private Optional<Finding> ofLateAnswers() {
        List<String> subjects = lateSubjects();
        // An agent doesn't describe itself while it waits for its leader, so the late servers may be healthy.
        if (subjects.isEmpty() || hasHungLeader() || restore().isPresent()) {
            return Optional.empty();
        }
        String text = "no answer in time about " + String.join(", ", subjects) + ", which shows no failure, so ask"
                + " again with a longer --timeout, or on another server";
        return Optional.of(warning(text, "first"));
    }

    private static Optional<Finding> ofCertificate(AlarmFacts.Certificates certificates) {
        if (certificates.daysLeft() < 0) {
            return Optional.of(new Finding(Level.CRITICAL, "the certificate has expired", "certificate"));
        }
        return certificates.isOverdue()
                ? Optional.of(warning("the certificate expires soon", "certificate"))
                : Optional.empty();
    }

    private static Finding ofMinQuorum(MinQuorum excess) {
        return warning(excess.describe() + ": " + MinQuorum.remedy(excess.size()), "waiting");
    }

    private static Finding ofStall(Voter voter) {
        return new Finding(Level.WARNING, "the voter " + voter.describe(), "stalled-voter", Optional.of(ASK_DOCTOR));
    }

    private Optional<Finding> ofTolerance() {
        if (servers.isSingleServer()) {
            return Optional.empty();
        }
        return whyNothingMayFail().or(this::whyNoZoneMayFail).map(text -> warning(text, "no-tolerance"));
    }

    private Optional<String> whyNothingMayFail() {
        boolean lacksHealth = facts.failureTolerance().isEmpty() && !late.contains(Question.TOLERANCE);
        boolean lacksMembers = clients.isEmpty() && !late.contains(Question.MEMBERS);
        if (lacksHealth || lacksMembers) {
            return Optional.of("the cluster's members or their health can't be read");
        }
        if (!facts.failureTolerance().equals(Optional.of(0))) {
            return Optional.empty();
        }
        // Autopilot calls a voter unhealthy as soon as its last contact is 200 ms old.
        long count = servers.rows().stream().filter(ServerTable.Row::votes).count();
        if (count > Quorum.of((int) count)
                && servers.allVotersRun()
                && voters.stalled().isEmpty()) {
            return Optional.of("all voters are alive, but autopilot finds some slow or behind, so one more failed"
                    + " server may end the quorum");
        }
        return Optional.of("one more failed server ends the quorum");
    }

    private Optional<String> whyNoZoneMayFail() {
        if (clients.isEmpty() || survivesZone().orElse(false)) {
            return Optional.empty();
        }
        Optional<ServerTable.Row> silent = servers.rows().stream()
                .filter(row -> row.votes() && !row.answers() && !row.isLate())
                .findFirst();
        if (silent.isPresent()) {
            // The cause may be on this side, such as a missing client certificate.
            String rest = silent.get().state().equals("alive")
                    ? " this command, although it is alive; 'consul-launcher doctor' may say why"
                    : ", or isn't alive";
            return Optional.of("the voter " + silent.get().name() + " doesn't answer" + rest);
        }
        if (survivesZone().isPresent()) {
            return Optional.of("the loss of one zone may end the quorum");
        }
        boolean isOnlyLate = servers.rows().stream().anyMatch(ServerTable.Row::isLate);
        return isOnlyLate || servers.isClientShutOut()
                ? Optional.empty()
                : Optional.of("the servers' zones aren't known");
    }

    private Finding ofProtections(List<Protection> withOneCause) {
        String names = withOneCause.stream().map(Protection::label).collect(Collectors.joining(", "));
        Protection first = withOneCause.getFirst();
        String section = first == Protection.SNAPSHOTS ? "old-snapshot" : "not-working";
        return warning(names + " " + protections.of(first).line(), section);
    }

    /// A recovery that is off wasn't asked for. One that is late or doesn't work has its own finding.
    private Optional<Finding> ofRecovery() {
        boolean isUnknown = protections.of(Protection.RECOVERY).kind() == ProtectionState.Kind.UNKNOWN;
        return expectsRecovery && isUnknown && !isLate(Protection.RECOVERY)
                ? Optional.of(warning("a lost quorum may not be recovered", "not-working"))
                : Optional.empty();
    }

    private Optional<Finding> ofDisk() {
        if (facts.diskPercent().isEmpty()) {
            return Optional.of(warning("the data directory's disk can't be read", "disk"));
        }
        boolean isFull = facts.diskPercent().get() >= FULL_DISK_PERCENT;
        return isFull ? Optional.of(warning("the disk is nearly full", "disk")) : Optional.empty();
    }

    private static Finding warning(String text, String section) {
        return new Finding(Level.WARNING, text, section);
    }
}
