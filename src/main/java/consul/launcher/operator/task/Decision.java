package consul.launcher.operator.task;

import consul.launcher.agent.data.ReportLine;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// What a policy concludes from the facts.
///
/// @param <A> the policy's kind of action
public sealed interface Decision<A> {

    /// There is nothing to do.
    record Nothing<A>(String why, String detail) implements Decision<A> {
        public Nothing(String why) {
            this(why, "");
        }
    }

    /// Nothing is missing, but the action must wait until a certain time.
    record Wait<A>(Instant until, String why, String detail) implements Decision<A> {}

    /// There may be something to do, but a fact is missing or doubtful.
    ///
    /// @param subjects the instances, servers or rules in question
    record Blocked<A>(Obstacle reason, List<String> subjects, String detail) implements Decision<A> {

        public Blocked {
            subjects = subjects.stream().distinct().sorted().toList();
        }

        /// The obstacle, with its subjects and its detail.
        public String what() {
            return withDetail(withSubjects(reason.what()), detail);
        }

        public Optional<String> nextStep() {
            return reason.nextStep().map(this::withSubjects);
        }

        /// Whether the obstacle passes by itself, so that the user has nothing to do.
        public boolean onlyWaits() {
            return reason.nextStep().isEmpty();
        }

        /// @param topic such as `recovery`
        public ReportLine report(String topic) {
            if (onlyWaits()) {
                return new ReportLine("no " + topic + " yet: " + withSubjects(reason.what()));
            }
            return new ReportLine(topic + " blocked: " + what(), nextStep());
        }

        /// The [#report] for the log.
        public String line(String topic) {
            return report(topic).text();
        }

        private String withSubjects(String text) {
            return text.replace("{}", String.join(", ", subjects));
        }
    }

    record Do<A>(A action) implements Decision<A> {}

    default boolean isBlockedBy(Obstacle obstacle) {
        return this instanceof Blocked<A> blocked && blocked.reason().equals(obstacle);
    }

    static String withDetail(String text, String detail) {
        return detail.isEmpty() ? text : text + ": " + detail;
    }
}
