package consul.launcher.status;

import consul.launcher.consul.AgentReport;
import consul.launcher.consul.Member;
import consul.launcher.consul.RaftServer;
import consul.launcher.text.InstanceId;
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
public record ServerTable(List<Row> rows) {

    public enum Vote {
        LEADER,
        VOTER,
        NONE,
        UNKNOWN
    }

    /// @param state in gossip; `unknown` for a voter that gossip doesn't have
    /// @param lag by how many entries its log is behind the longest; empty if it didn't answer
    public record Row(
            String name,
            Optional<String> instance,
            Optional<String> zone,
            Optional<String> version,
            String state,
            Vote vote,
            Optional<Long> lag) {

        boolean votes() {
            return vote == Vote.LEADER || vote == Vote.VOTER;
        }

        boolean answers() {
            return lag.isPresent();
        }
    }

    /// The voters are those of the best log's configuration. A server that has left is listed while it is one, or while
    /// a server is missing: without `min_quorum`, autopilot makes a failed server leave within seconds.
    ///
    /// @param size see [Member#missingServers]
    public static ServerTable of(List<Member> members, List<AgentReport> answers, int size) {
        Optional<AgentReport> best =
                answers.stream().filter(answer -> !answer.raft().isBlank()).min(AgentReport.BEST_LOG_FIRST);
        Map<String, RaftServer> unseenVoters = new TreeMap<>();
        best.ifPresent(log -> log.voters().forEach(voter -> unseenVoters.put(voter.id(), voter)));
        long longest = best.map(log -> log.raft().lastIndex()).orElse(0L);

        boolean isOneMissing = Member.missingServers(members, size) > 0;
        List<Row> rows = new ArrayList<>();
        for (Member server : members.stream().filter(Member::isServer).toList()) {
            boolean votes = unseenVoters.remove(server.id().orElse("")) != null;
            if (votes || isOneMissing || server.status() != Member.Status.LEFT) {
                Optional<AgentReport> answer =
                        answers.stream().filter(any -> any.isFrom(server)).findFirst();
                rows.add(row(server, answer, best.isEmpty() ? Vote.UNKNOWN : vote(votes, answer), longest));
            }
        }
        for (RaftServer voter : unseenVoters.values()) {
            rows.add(new Row(
                    voter.address(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    "unknown",
                    Vote.VOTER,
                    Optional.empty()));
        }
        rows.sort(Comparator.comparing(Row::name));
        return new ServerTable(rows);
    }

    private static Vote vote(boolean votes, Optional<AgentReport> answer) {
        if (!votes) {
            return Vote.NONE;
        }
        return answer.filter(report -> report.raft().isLeader()).isPresent() ? Vote.LEADER : Vote.VOTER;
    }

    private static Row row(Member server, Optional<AgentReport> answer, Vote vote, long longest) {
        return new Row(
                server.name(),
                Optional.of(answer.map(AgentReport::name).orElse(server.name())).filter(InstanceId::isOne),
                answer.map(report -> report.node().meta().get("availability-zone")),
                // The tag is the version and the commit: 1.21.0:4e96098f
                Optional.ofNullable(server.tags().get("build")).map(build -> build.split(":", -1)[0]),
                server.status().name().toLowerCase(Locale.ROOT),
                vote,
                answer.map(report -> Math.max(0, longest - report.raft().lastIndex())));
    }

    /// Whether the voters that answer are still a majority without any one zone; empty if a zone isn't known.
    public Optional<Boolean> survivesZone() {
        List<Row> voters = rows.stream().filter(Row::votes).toList();
        List<Row> living = voters.stream().filter(Row::answers).toList();
        if (living.isEmpty() || living.stream().anyMatch(row -> row.zone().isEmpty())) {
            return Optional.empty();
        }
        Map<Optional<String>, Long> byZone =
                living.stream().collect(Collectors.groupingBy(Row::zone, Collectors.counting()));
        long left = living.size() - Collections.max(byZone.values());
        return Optional.of(left >= VitalsProbe.majorityOf(voters.size()));
    }
}
