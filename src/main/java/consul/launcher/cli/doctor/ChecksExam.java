package consul.launcher.cli.doctor;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.CriticalChecks;
import consul.launcher.agent.api.CriticalChecks.Check;
import consul.launcher.agent.command.ForeignText;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// Warns of the health checks that keep the agent's services out of lookups. They are the applications' own, so they
/// don't make `doctor` fail.
record ChecksExam(DoctorReport report) {

    private static final String TOPIC = "checks";
    private static final int MOST_ROWS = 5;

    /// @param mayBeHidden whether ACLs may hide checks without saying so, as Consul does for the anonymous token
    void run(ApiAnswer<CriticalChecks> answer, boolean mayBeHidden) {
        if (!(answer instanceof ApiAnswer.Ok(CriticalChecks critical))) {
            report.unchecked(TOPIC, "not known: " + answer.describe());
            return;
        }
        // A check is critical from its registration until its first result.
        List<Check> failed = critical.checks().stream()
                .filter(check -> check.isMaintenance() || !check.output().isBlank())
                .sorted(Comparator.comparing(Check::serviceId).thenComparing(Check::id))
                .toList();
        failed.stream().limit(MOST_ROWS).forEach(this::warn);
        if (failed.size() > MOST_ROWS) {
            report.warning(TOPIC, (failed.size() - MOST_ROWS) + " more critical", "see the agent's /v1/agent/checks");
        }
        critical.checks().stream()
                .filter(check -> !failed.contains(check))
                .limit(MOST_ROWS)
                .forEach(check -> report.unchecked(TOPIC, hidden(check) + "check " + id(check) + " has no result yet"));
        if (critical.isFiltered() || mayBeHidden) {
            report.unchecked(TOPIC, "the token may not read all services and nodes, so some checks may be hidden");
        } else if (critical.checks().isEmpty()) {
            report.ok(TOPIC, "none of this agent's services has a critical check");
        }
    }

    private void warn(Check check) {
        if (check.isMaintenance()) {
            String option = check.serviceId().isEmpty() ? "" : " -service=" + ForeignText.ofName(check.serviceId());
            report.warning(
                    TOPIC,
                    hidden(check) + "maintenance mode is on: \"" + ForeignText.of(check.notes()) + "\"",
                    "to end it, run 'consul maint -disable" + option + "'");
            return;
        }
        report.warning(
                TOPIC,
                hidden(check) + "check " + id(check) + " is critical: \"" + ForeignText.of(check.output()) + "\"",
                "repair the service, or correct its check" + ifOnLoopback(check));
    }

    private static String hidden(Check check) {
        return check.serviceId().isEmpty()
                ? "lookups miss all services of this node, since its "
                : "lookups miss the service " + ForeignText.ofName(check.serviceId()) + ", since its ";
    }

    private static String id(Check check) {
        return ForeignText.ofName(check.id());
    }

    private static String ifOnLoopback(Check check) {
        boolean namesLoopback = Stream.of("dial tcp 127.", "dial tcp [::1]").anyMatch(check.output()::contains);
        return namesLoopback
                ? ". The agent runs the check, so localhost is the agent's own network: for a service in another"
                        + " container, give that container's address"
                : "";
    }
}
