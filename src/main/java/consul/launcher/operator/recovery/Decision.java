package consul.launcher.operator.recovery;

import java.util.List;

/// What the facts allow.
sealed interface Decision {

    /// There is nothing to recover here.
    record NotNeeded(Why why, String detail) implements Decision {

        enum Why {
            LEADER("a leader was seen within the confirmation time"),
            CONFIRMING("the time without a leader is not yet confirmed"),
            QUORUM_ANSWERS("a majority of the voters is alive and answers: electing a leader is Consul's own task"),
            NOT_A_HOLDER("this server holds no raft state; the one that does decides");

            private final String text;

            Why(String text) {
                this.text = text;
            }
        }
    }

    /// There may be need, but something is missing or doubtful.
    ///
    /// @param subjects the instances, servers or rules in question, sorted
    record Blocked(BlockedReason reason, List<String> subjects, String detail) implements Decision {
        public Blocked {
            subjects = subjects.stream().distinct().sorted().toList();
        }

        String nextStep() {
            return reason.next.replace("{}", String.join(", ", subjects));
        }
    }

    /// Every guard is satisfied: the plan may be applied by a person, and by the launcher if the plan says so.
    record Recover(RecoveryPlan plan) implements Decision {}

    /// The same for as long as nothing changed that a person would want to know.
    default String key() {
        return switch (this) {
            case NotNeeded none -> none.why.name();
            case Blocked blocked -> blocked.reason.name() + blocked.subjects;
            case Recover(RecoveryPlan plan) -> "plan " + plan.hash();
        };
    }

    default String line() {
        return switch (this) {
            case NotNeeded(var why, String detail) -> "no recovery: " + why.text + colon(detail);
            case Blocked blocked ->
                "recovery blocked: " + blocked.reason.what + colon(blocked.detail) + ". Next: " + blocked.nextStep();
            case Recover(RecoveryPlan plan) -> plan.headline();
        };
    }

    private static String colon(String detail) {
        return detail.isEmpty() ? "" : ": " + detail;
    }
}
