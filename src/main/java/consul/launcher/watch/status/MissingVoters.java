package consul.launcher.watch.status;

import consul.launcher.agent.api.Member;
import consul.launcher.agent.api.RaftServer;
import consul.launcher.agent.servers.ServerAnswers;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The voters of a raft configuration that aren't alive in gossip. The log and all commands explain an outage by them.
public record MissingVoters(List<RaftServer> voters, List<Member> members) {

    /// The only step that loses no write, so it comes before any recovery.
    public static final String FIRST_STEP =
            "keep the remaining servers running, and start the missing ones again. If they already run, check the"
                    + " security group (TCP 8300, TCP and UDP 8301) and the gossip key";

    public static final String REMEDY =
            FIRST_STEP + ". If they are gone for good, run 'consul-launcher recovery status' on a remaining server";

    /// Goes by the most recent raft log. Empty if no voter is missing, if ACLs hide the members, or if a server leads.
    public static Optional<MissingVoters> of(ServerAnswers answers) {
        List<Member> members = answers.knownMembers();
        return ServerTable.bestLog(answers)
                .filter(best -> !members.isEmpty() && !best.raft().isLeader())
                .map(best -> new MissingVoters(best.voters(), members))
                .filter(found -> !found.missing().isEmpty());
    }

    public List<RaftServer> missing() {
        return voters.stream().filter(voter -> !isAlive(voter)).toList();
    }

    /// Whether gossip has an entry for each voter, be it alive or failed.
    public boolean areAllListed() {
        return voters.stream().allMatch(voter -> membersOf(voter).findAny().isPresent());
    }

    public int alive() {
        return voters.size() - missing().size();
    }

    public String describe() {
        String names = missing().stream().map(this::nameOf).sorted().collect(Collectors.joining(", "));
        String verb = alive() == 1 ? "is" : "are";
        return alive() + " of " + voters.size() + " voters " + verb + " alive; missing: " + names;
    }

    private boolean isAlive(RaftServer voter) {
        return membersOf(voter).anyMatch(Member::isLiveServer);
    }

    /// A restarted agent has forgotten the failed members, and knows only the voter's address.
    private String nameOf(RaftServer voter) {
        return membersOf(voter).map(Member::name).findFirst().orElse(voter.address());
    }

    private Stream<Member> membersOf(RaftServer voter) {
        return members.stream().filter(member -> member.id().equals(Optional.of(voter.id())));
    }
}
