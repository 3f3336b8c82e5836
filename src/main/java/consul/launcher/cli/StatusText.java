package consul.launcher.cli;

import com.fasterxml.jackson.databind.node.NullNode;
import consul.launcher.common.log.Docs;
import consul.launcher.common.log.UrlMasker;
import consul.launcher.watch.protection.Protection;
import consul.launcher.watch.protection.ProtectionState;
import consul.launcher.watch.status.AlarmFacts;
import consul.launcher.watch.status.ClusterStatus;
import consul.launcher.watch.status.ServerTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/// The output of `status`, as text and as JSON. Scripts rely on the JSON keys; an unknown value is `null`.
final class StatusText {

    private static final String UNKNOWN = "unknown";
    private static final List<String> HEADINGS =
            List.of("server", "instance", "zone", "version", "gossip", "vote", "lag");

    private StatusText() {}

    static String text(ClusterStatus status) {
        AlarmFacts facts = status.facts();
        String clients = status.clients()
                .map(count -> count.alive() + " alive, " + count.failed() + " failed")
                .orElse(UNKNOWN);
        String summary = """
                leader       %s
                survives     more failed servers: %s; the loss of a zone: %s
                clients      %s
                snapshots    %s
                certificate  %s
                disk         %s
                recovery     %s
                protections  %s
                """.formatted(
                        shown(status.hasLeader().map(StatusText::yesOrNo)),
                        shown(facts.failureTolerance()),
                        shown(status.survivesZone().map(StatusText::yesOrNo)),
                        clients,
                        summary(status.protections().of(Protection.SNAPSHOTS)),
                        facts.certificateDays().map(days -> days + " days left").orElse("none in the variables"),
                        shown(facts.diskPercent().map(percent -> percent + " % used")),
                        summary(status.protections().of(Protection.RECOVERY)),
                        status.protections().list());
        return UrlMasker.inText(table(status.servers()) + "\n" + summary + "\n" + findings(status));
    }

    /// The cause of a fault is among the findings.
    private static String summary(ProtectionState state) {
        return state.isNotWorking() ? "not working, see below" : state.line();
    }

    private static String table(ServerTable servers) {
        List<List<String>> lines = new ArrayList<>(List.of(HEADINGS));
        for (ServerTable.Row row : servers.rows()) {
            lines.add(List.of(
                    row.name(),
                    shown(row.instance()),
                    shown(row.zone()),
                    shown(row.version()),
                    row.state(),
                    lower(row.vote()),
                    shown(row.lag())));
        }
        StringBuilder format = new StringBuilder();
        for (int column = 0; column < HEADINGS.size() - 1; column++) {
            format.append("%-").append(width(lines, column) + 2).append('s');
        }
        return lines.stream()
                .map(cells -> (format + "%s\n").formatted(cells.toArray()))
                .collect(Collectors.joining());
    }

    private static int width(List<List<String>> lines, int column) {
        return lines.stream()
                .mapToInt(cells -> cells.get(column).length())
                .max()
                .orElse(0);
    }

    private static String findings(ClusterStatus status) {
        if (status.findings().isEmpty()) {
            return "ok: nothing to do\n";
        }
        return status.findings().stream()
                .map(finding -> lower(finding.level()) + ": " + finding.text() + ": see "
                        + Docs.runbook(finding.section()) + "\n")
                .collect(Collectors.joining());
    }

    static String json(ClusterStatus status) {
        AlarmFacts facts = status.facts();
        return JsonText.of(JsonText.object(
                "level", status.level(),
                "leader", orNull(status.hasLeader()),
                "waiting", orNull(status.waitsForDecision()),
                "failureTolerance", orNull(facts.failureTolerance()),
                "survivesZone", orNull(status.survivesZone()),
                "servers",
                        status.servers().rows().stream().map(StatusText::json).toList(),
                "clients", orNull(status.clients()),
                "snapshots", json(status.snapshots()),
                "certificateDays", orNull(facts.certificateDays()),
                "diskPercent", orNull(facts.diskPercent()),
                "recovery", json(status.recovery()),
                "protections", JsonText.protections(status.protections()),
                "late", status.lateSubjects(),
                "findings", status.findings().stream().map(StatusText::json).toList()));
    }

    private static Object json(ServerTable.Row row) {
        return JsonText.object(
                "name", row.name(),
                "instance", orNull(row.instance()),
                "zone", orNull(row.zone()),
                "version", orNull(row.version()),
                "gossip", row.state(),
                "vote", row.vote(),
                "lag", orNull(row.lag()));
    }

    private static Object json(ClusterStatus.Summary summary) {
        return JsonText.object("good", summary.good(), "text", UrlMasker.inText(summary.text()));
    }

    private static Object json(ClusterStatus.Finding finding) {
        return JsonText.object(
                "level",
                finding.level(),
                "text",
                UrlMasker.inText(finding.text()),
                "runbook",
                Docs.runbook(finding.section()));
    }

    private static Object orNull(Optional<?> value) {
        return value.isPresent() ? value.get() : NullNode.getInstance();
    }

    private static String shown(Optional<?> value) {
        return value.map(Object::toString).orElse(UNKNOWN);
    }

    private static String yesOrNo(boolean holds) {
        return holds ? "yes" : "no";
    }

    private static String lower(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
