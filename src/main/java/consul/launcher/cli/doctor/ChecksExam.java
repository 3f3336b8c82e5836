package consul.launcher.cli.doctor;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.CriticalChecks;
import consul.launcher.agent.api.CriticalChecks.Check;
import consul.launcher.common.log.Docs;
import consul.launcher.common.log.ScreenText;
import consul.launcher.common.log.ShellWords;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Warns of the health checks that keep the agent's services out of lookups. They are the applications' own, so they
/// don't make `doctor` fail. Their output and their notes may hold any secret, and aren't shown.
record ChecksExam(DoctorReport report) {

    private static final String TOPIC = "checks";
    private static final int MOST_ROWS = 5;

    /// The status of an HTTP check's answer, or Consul's and Go's own words for a check that got none.
    private static final Pattern CAUSE = Pattern.compile("^HTTP \\w++ \\S++ ([0-9]{3}) |^TTL expired|^Timed out"
            + "|connection refused|no route to host|no such host|i/o timeout|deadline exceeded|x509: certificate");

    /// @param mayBeHidden whether ACLs may hide checks without saying so, as Consul does for the anonymous token
    void run(ApiAnswer<CriticalChecks> answer, boolean mayBeHidden) {
        if (!(answer instanceof ApiAnswer.Ok(CriticalChecks critical))) {
            report.unchecked(TOPIC, "not checked: " + answer.describe());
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
                .forEach(check -> report.unchecked(
                        TOPIC, hidden(check) + "check " + ScreenText.beginning(check.id()) + " has no result yet"));
        if (critical.isFiltered() || mayBeHidden) {
            report.unchecked(TOPIC, "the token may not read all services and nodes, so some checks may be hidden");
        } else if (critical.checks().isEmpty()) {
            report.ok(TOPIC, "none of this agent's services has a critical check");
        }
    }

    private void warn(Check check) {
        if (check.isMaintenance()) {
            String command = check.serviceId().isEmpty()
                    ? "consul maint -disable"
                    : ShellWords.command("consul", "maint", "-disable", "-service=" + check.serviceId());
            report.warning(TOPIC, hidden(check) + "maintenance mode is on", "to end it, run: " + command);
            return;
        }
        report.warning(
                TOPIC,
                hidden(check) + "check " + ScreenText.beginning(check.id()) + " is critical" + cause(check),
                "read its output in the agent's /v1/agent/checks" + ifOnLoopback(check) + "; see "
                        + Docs.troubleshooting("a-service-is-missing-or-wont-go-away"));
    }

    private static String hidden(Check check) {
        return check.serviceId().isEmpty()
                ? "lookups miss all services of this node, since its "
                : "lookups miss the service " + ScreenText.beginning(check.serviceId()) + ", since its ";
    }

    private static String cause(Check check) {
        Matcher cause = CAUSE.matcher(check.output());
        if (!cause.find()) {
            return "";
        }
        return " (" + (cause.group(1) == null ? cause.group() : "HTTP " + cause.group(1)) + ")";
    }

    private static String ifOnLoopback(Check check) {
        boolean namesLoopback = Stream.of("dial tcp 127.", "dial tcp [::1]").anyMatch(check.output()::contains);
        return namesLoopback
                ? ". The agent runs the check, so localhost is the agent's own network: for a service in another"
                        + " container, give that container's address"
                : "";
    }
}
