package consul.launcher.watch.status;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.api.RaftServer;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.agent.servers.Quorum;
import consul.launcher.agent.servers.ServerAnswers;
import consul.launcher.common.text.InstanceId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The servers of a cluster, from gossip and from their own answers. Needs no leader.
///
/// @param expected how many servers the cluster is meant to have; 0 if that isn't known
/// @param isClientShutOut whether the local agent is a client that can't connect to any server's API, as without a
///     certificate. That says nothing about the servers
public record ServerTable(List<Row> rows, int expected, boolean isClientShutOut) {

    public enum Vote {
        LEADER,
        VOTER,
        NONE,
        UNKNOWN
    }

    /// @param state in gossip; `unknown` for a voter that gossip doesn't have, or if gossip can't be read
    /// @param lag by how many entries the server's raft log is behind the longest log; empty if the server didn't
    ///     answer
    /// @param isLate whether the request to the server timed out, so that it may still be running
    public record Row(
            String name,
            Optional<String> instance,
            Optional<String> zone,
            Optional<String> version,
            String state,
            Vote vote,
            Optional<Long> lag,
            boolean isLate) {

        boolean votes() {
            return vote == Vote.LEADER || vote == Vote.VOTER;
        }

        boolean answers() {
            return lag.isPresent();
        }
    }

    /// Takes the voters from the raft configuration of the most recent log. A server that has left is listed while it
    /// is still a voter, or while the cluster lacks a server: without `min_quorum`, autopilot makes a failed server
    /// leave within seconds.
    ///
    /// @param size the expected number of servers by this agent's own settings, or 0
    /// @param leader the raft address of the local agent's leader; an empty string if none is known
    public static ServerTable of(ServerAnswers answers, String leader, int size) {
        List<Member> members = answers.knownMembers();
        List<AgentReport> reports = ofOwnRaft(answers);
        Optional<AgentReport> best = bestLog(answers);
        Map<String, RaftServer> unseenVoters = new TreeMap<>();
        best.ifPresent(log -> log.voters().forEach(voter -> unseenVoters.put(voter.id(), voter)));
        long longest = best.map(log -> log.raft().lastIndex()).orElse(0L);

        boolean isOneMissing = Member.missingServers(members, size) > 0;
        List<Row> rows = new ArrayList<>();
        for (Member server : members.stream().filter(Member::isServer).toList()) {
            boolean votes = unseenVoters.remove(server.id().orElse("")) != null;
            if (votes || isOneMissing || server.status() != Member.Status.LEFT) {
                Optional<AgentReport> answer =
                        reports.stream().filter(any -> any.isFrom(server)).findFirst();
                boolean isNamedLeader =
                        server.isLiveServer() && server.raftAddress().equals(leader);
                Vote vote = best.isEmpty() ? Vote.UNKNOWN : vote(votes, answer, isNamedLeader);
                rows.add(row(server, answer, vote, longest, answers.late().contains(server)));
            }
        }
        for (RaftServer voter : unseenVoters.values()) {
            Optional<AgentReport> answer = reports.stream()
                    .filter(any -> any.raftId().equals(voter.id()))
                    .findFirst();
            Vote vote = vote(/* votes= */ true, answer, voter.address().equals(leader));
            rows.add(rowWithoutGossip(voter, answer, vote, longest));
        }
        rows.sort(Comparator.comparing(Row::name));
        boolean isShutOut = answers.isFromClientWithoutAccess()
                && answers.byServer().values().stream()
                        .allMatch(answer -> answer instanceof Failed && !(answer instanceof ApiAnswer.Denied));
        return new ServerTable(rows, Member.clusterSize(members, size), isShutOut);
    }

    /// The report with the most recent raft log of this cluster.
    static Optional<AgentReport> bestLog(ServerAnswers answers) {
        return ofOwnRaft(answers).stream()
                .filter(answer -> !answer.raft().hasNoData())
                .min(AgentReport.BEST_LOG_FIRST);
    }

    /// Another cluster's log says nothing about the votes and the lag in this one.
    private static List<AgentReport> ofOwnRaft(ServerAnswers answers) {
        List<AgentReport> reports = new ArrayList<>(answers.reports());
        answers.ownReport().ifPresent(own -> reports.removeIf(other -> ForeignServers.haveOtherVoters(own, other)));
        return reports;
    }

    private static Vote vote(boolean votes, Optional<AgentReport> answer, boolean isNamedLeader) {
        if (!votes) {
            return Vote.NONE;
        }
        boolean leads = answer.map(report -> report.raft().isLeader()).orElse(isNamedLeader);
        return leads ? Vote.LEADER : Vote.VOTER;
    }

    private static Row row(Member server, Optional<AgentReport> answer, Vote vote, long longest, boolean isLate) {
        return new Row(
                server.name(),
                Optional.of(answer.map(AgentReport::name).orElse(server.name())).filter(InstanceId::isOne),
                answer.flatMap(ServerTable::zone),
                // The tag is the version and the commit: 1.21.0:4e96098f
                Optional.ofNullable(server.tags().get("build")).map(build -> build.split(":", -1)[0]),
                server.status().name().toLowerCase(Locale.ROOT),
                vote,
                answer.map(report -> lag(report, longest)),
                isLate);
    }

    private static Row rowWithoutGossip(RaftServer voter, Optional<AgentReport> answer, Vote vote, long longest) {
        return new Row(
                answer.map(report -> report.agent().nodeName()).orElse(voter.address()),
                answer.map(AgentReport::name).filter(InstanceId::isOne),
                answer.flatMap(ServerTable::zone),
                Optional.empty(),
                "unknown",
                vote,
                answer.map(report -> lag(report, longest)),
                /* isLate= */ false);
    }

    private static Optional<String> zone(AgentReport report) {
        return report.agent().zone();
    }

    private static long lag(AgentReport report, long longest) {
        return Math.max(0, longest - report.raft().lastIndex());
    }

    /// Whether the cluster is meant to have one server, and has no other.
    boolean isSingleServer() {
        return expected == 1 && rows.size() == 1;
    }

    /// Whether all voters are alive in gossip, and each has answered or is only late.
    boolean allVotersRun() {
        List<Row> voters = rows.stream().filter(Row::votes).toList();
        return !voters.isEmpty()
                && voters.stream().allMatch(row -> row.state().equals("alive") && (row.answers() || row.isLate()));
    }

    /// Whether the voters that answer are still a majority after the loss of any one Availability Zone. Empty if a
    /// voter's zone isn't known, as when its request timed out.
    ///
    /// @param stalled the names of voters that don't count, although they may answer
    public Optional<Boolean> survivesZone(List<String> stalled) {
        List<Row> voters = rows.stream().filter(Row::votes).toList();
        List<Row> running = voters.stream()
                .filter(row -> row.answers() || row.isLate())
                .filter(row -> !stalled.contains(row.name()))
                .toList();
        if (running.isEmpty() || running.stream().anyMatch(row -> row.zone().isEmpty())) {
            return Optional.empty();
        }
        Map<Optional<String>, Long> byZone =
                running.stream().collect(Collectors.groupingBy(Row::zone, Collectors.counting()));
        long left = running.size() - Collections.max(byZone.values());
        return Optional.of(left >= Quorum.of(voters.size()));
    }
}
