package consul.launcher.watch.status;

import consul.launcher.agent.servers.Quorum;
import consul.launcher.agent.servers.Voters;
import java.util.List;

/// The words of `status` and `doctor` for a leader that takes no write, and where to look for the cause. Pure.
///
/// @param leader its node name
/// @param voters judged after the write was sent, since a stall shows only after the leader's next entry
public record WriteOutage(String leader, Voters voters) {
    /// The runbook's section.
    public static final String SECTION = "hung-leader";

    public String describe() {
        String text = "the leader " + leader + " takes no write";
        return isCausedByFollowers() ? text + ", since too few voters store its entries" : text;
    }

    public String firstStep() {
        if (!isCausedByFollowers()) {
            return "look at the leader's disk and its log driver";
        }
        List<String> names =
                voters.stalled().stream().map(Voters.Voter::name).sorted().toList();
        return "keep the leader running, and look at the disks of " + String.join(", ", names);
    }

    /// One stalled voter is enough beside one that has failed.
    private boolean isCausedByFollowers() {
        int sound = voters.only(voter -> voter.works() || voter.name().equals(leader))
                .size();
        return !voters.stalled().isEmpty() && !Quorum.isReached(sound, voters.size());
    }
}
