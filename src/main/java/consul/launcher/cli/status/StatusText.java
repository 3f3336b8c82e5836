package consul.launcher.cli.status;

import consul.launcher.cli.terminal.Row;
import consul.launcher.cli.terminal.Terminal;
import consul.launcher.cli.terminal.Tone;
import consul.launcher.common.log.Docs;
import consul.launcher.watch.protection.Protection;
import consul.launcher.watch.protection.ProtectionState;
import consul.launcher.watch.status.AlarmFacts;
import consul.launcher.watch.status.ClusterStatus;
import consul.launcher.watch.status.ServerTable;
import consul.launcher.watch.status.WriteResult;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/// The output of `status` as text: the servers, a summary, and the findings.
///
/// @param certificateFaults see [StatusSurvey#certificateFaults]
record StatusText(ClusterStatus status, List<String> certificateFaults, Terminal terminal) {

    private static final String UNKNOWN = "unknown";
    private static final int GAP = 2;
    private static final int NAME_WIDTH = "certificate".length() + GAP;

    private record Column(String heading, int width, Function<ServerTable.Row, String> value) {}

    /// In an outage, a terminal gets the findings first.
    String text() {
        if (showsOutage()) {
            return findings() + "\n" + servers() + "\n" + summary();
        }
        return servers() + "\n" + summary() + "\n" + findings();
    }

    private boolean showsOutage() {
        boolean lacksLeader = status.hasLeader().equals(Optional.of(false))
                || status.restore().isPresent();
        return !terminal.isPipe() && lacksLeader;
    }

    private String servers() {
        List<Column> columns = columns();
        Row headings = terminal.row();
        columns.forEach(column -> headings.cell(column.heading(), column.width(), Tone.HEADING));
        StringBuilder table = new StringBuilder(headings.end());
        for (ServerTable.Row server : status.servers().rows()) {
            Tone tone = server.state().equals("failed") ? Tone.BAD : Tone.PLAIN;
            Row row = terminal.row();
            columns.forEach(column -> row.cell(column.value().apply(server), column.width(), tone));
            table.append(row.end());
        }
        return table.toString();
    }

    /// A terminal gets the instances only if they differ from the names, so that the table fits into 80 columns.
    private List<Column> columns() {
        boolean hasOwnNames = status.servers().rows().stream()
                .anyMatch(server -> !server.instance().orElse(server.name()).equals(server.name()));
        List<Column> columns = new ArrayList<>();
        columns.add(column("server", ServerTable.Row::name));
        if (hasOwnNames || terminal.isPipe()) {
            columns.add(column("instance", server -> shown(server.instance())));
        }
        columns.add(column("zone", server -> shown(server.zone())));
        columns.add(column("version", server -> shown(server.version())));
        columns.add(column("gossip", ServerTable.Row::state));
        columns.add(column("vote", server -> lower(server.vote())));
        columns.add(column(terminal.isPipe() ? "lag" : "lag (entries)", server -> shown(server.lag())));
        return columns;
    }

    private Column column(String heading, Function<ServerTable.Row, String> value) {
        int widest = Row.widthOf(status.servers().rows().stream().map(value).toList());
        return new Column(heading, Math.max(widest, heading.length()) + GAP, value);
    }

    private String summary() {
        AlarmFacts facts = status.facts();
        Optional<String> clients =
                status.clients().map(count -> count.alive() + " alive, " + count.failed() + " failed");
        String survives = showsOutage()
                ? "not known without a leader"
                : tolerance(facts.failureTolerance(), status.survivesZone());
        return leader()
                + uncheckedWrites()
                + fact("survives", survives, Tone.PLAIN)
                + fact("clients", shown(clients), Tone.PLAIN)
                + protection(Protection.SNAPSHOTS)
                + certificate()
                + fact("disk", shown(facts.diskPercent().map(percent -> percent + " % used")), Tone.PLAIN)
                + protection(Protection.RECOVERY)
                + protections();
    }

    private String leader() {
        if (status.hasLeader().isEmpty()) {
            return fact("leader", UNKNOWN, Tone.WARNING);
        }
        return status.hasLeader().get() ? fact("leader", "yes", Tone.GOOD) : fact("leader", "no", Tone.BAD);
    }

    private String uncheckedWrites() {
        return status.write() instanceof WriteResult.NotChecked write
                ? fact("writes", write.describe(), Tone.FAINT)
                : "";
    }

    /// Completes "survives …".
    static String tolerance(Optional<Integer> servers, Optional<Boolean> zone) {
        if (servers.isEmpty()) {
            return UNKNOWN;
        }
        int count = servers.get();
        if (count == 0) {
            return "no further failure";
        }
        String failures = "the loss of " + count + (count == 1 ? " server" : " servers");
        return failures
                + zone.map(survives -> survives ? ", or of one zone" : ", but not of a zone")
                        .orElse("; the zones are unknown");
    }

    private String certificate() {
        Optional<Long> days = status.facts().certificateDays();
        List<String> parts = new ArrayList<>();
        days.filter(left -> left >= 0).ifPresent(left -> parts.add(left + " days left"));
        parts.addAll(certificateFaults);
        if (parts.isEmpty()) {
            return fact("certificate", "CONSUL_TLS_CERT is not set", Tone.FAINT);
        }
        Tone tone = certificateFaults.isEmpty() ? Tone.PLAIN : Tone.WARNING;
        return fact("certificate", String.join("; ", parts), tone);
    }

    /// The cause of a fault is among the findings.
    private String protection(Protection protection) {
        ProtectionState state = status.protections().of(protection);
        String line = terminal.isPipe() ? state.line() : state.explained().line();
        String where = showsOutage() ? "above" : "below";
        String text = state.isNotWorking() ? "not working, see " + where : line;
        return fact(protection.label(), text, toneOf(state.kind()));
    }

    /// On a terminal, one line for each state.
    private String protections() {
        if (terminal.isPipe()) {
            return fact("protections", status.protections().list(), Tone.PLAIN);
        }
        Map<ProtectionState.Kind, List<String>> byKind = new EnumMap<>(ProtectionState.Kind.class);
        status.protections()
                .byLabel()
                .forEach((label, state) -> byKind.computeIfAbsent(state.kind(), _ -> new ArrayList<>())
                        .add(label + state.shownGap()));
        StringBuilder lines = new StringBuilder();
        byKind.forEach((kind, labels) -> {
            String name = lines.isEmpty() ? "protections" : "";
            lines.append(fact(name, kind.label() + ": " + String.join(", ", labels), toneOf(kind)));
        });
        return lines.toString();
    }

    private static Tone toneOf(ProtectionState.Kind kind) {
        return kind == ProtectionState.Kind.ON ? Tone.PLAIN : Tone.of(kind);
    }

    private String fact(String name, String value, Tone tone) {
        return terminal.row().cell(name, NAME_WIDTH, tone.ofRow()).text(value, tone);
    }

    private String findings() {
        if (status.findings().isEmpty()) {
            return terminal.row().text("ok: nothing to do", Tone.GOOD);
        }
        return status.findings().stream().map(this::finding).collect(Collectors.joining());
    }

    private String finding(ClusterStatus.Finding finding) {
        Tone tone = finding.level() == ClusterStatus.Level.CRITICAL ? Tone.BAD : Tone.WARNING;
        String runbook = "see " + Docs.runbook(finding.section());
        String remedy =
                finding.firstStep().map(step -> step + ", and " + runbook).orElse(runbook);
        return terminal.row().cell(lower(finding.level()) + ":", 0, tone).finding(finding.text(), remedy);
    }

    private static String shown(Optional<?> value) {
        return value.map(Object::toString).orElse(UNKNOWN);
    }

    private static String lower(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
