package consul.launcher.agent.servers;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// A cluster's voters, as [VoterProgress] has judged them.
///
/// @param all empty in the first seconds after an election
public record Voters(List<Voter> all) {

    public static final Voters UNKNOWN = new Voters(List.of());

    public enum State {
        /// Autopilot calls the voter healthy, and it hasn't stalled.
        WORKS,
        /// The voter is alive in gossip, but stores none of the leader's entries.
        STALLED,
        /// Autopilot calls the voter healthy, but its figures show a stall, and the voter itself can't be asked.
        SEEMS_STALLED,
        /// Autopilot finds the voter failed, slow or far behind.
        UNHEALTHY
    }

    /// @param id the raft id
    /// @param name the node's name
    public record Voter(String id, String name, State state) {

        public boolean works() {
            return state == State.WORKS;
        }

        public String describe() {
            return switch (state) {
                case WORKS -> name + " works";
                case STALLED, SEEMS_STALLED -> name + " stores none of the leader's writes";
                case UNHEALTHY -> name + " isn't healthy";
            };
        }
    }

    public Voters {
        all = List.copyOf(all);
    }

    /// [#UNKNOWN] after a failure.
    public static Voters of(ApiAnswer<Voters> answer) {
        return switch (answer) {
            case Ok(Voters voters) -> voters;
            case Failed<?> _ -> UNKNOWN;
        };
    }

    public int size() {
        return all.size();
    }

    public int working() {
        return only(Voter::works).size();
    }

    public List<Voter> stalled() {
        return only(voter -> voter.state() == State.STALLED || voter.state() == State.SEEMS_STALLED)
                .all();
    }

    public Optional<Voter> find(String id) {
        return all.stream().filter(voter -> voter.id().equals(id)).findFirst();
    }

    public Voters only(Predicate<Voter> wanted) {
        return new Voters(all.stream().filter(wanted).toList());
    }

    /// The same voters, of which those that only seem stalled work.
    public Voters withBenefitOfDoubt() {
        return new Voters(all.stream()
                .map(voter ->
                        voter.state() == State.SEEMS_STALLED ? new Voter(voter.id(), voter.name(), State.WORKS) : voter)
                .toList());
    }

    /// How many more voters may fail; empty if the voters aren't known.
    public Optional<Integer> failureTolerance() {
        return all.isEmpty() ? Optional.empty() : Optional.of(Math.max(0, working() - Quorum.of(size())));
    }

    /// The message, followed by each voter that doesn't work. They are sorted, so that a log can drop repetitions.
    public String withFaults(String message) {
        return all.stream()
                .filter(voter -> !voter.works())
                .map(voter -> "; " + voter.describe())
                .sorted()
                .collect(Collectors.joining("", message, ""));
    }
}
