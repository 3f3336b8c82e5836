package consul.launcher.cli.recovery;

import consul.launcher.agent.data.RecoveryJournal.PeersFile;
import consul.launcher.agent.data.ReportLine;
import consul.launcher.cli.terminal.Row;
import consul.launcher.cli.terminal.Terminal;
import consul.launcher.cli.terminal.Tone;
import consul.launcher.common.log.Docs;
import consul.launcher.common.log.ScreenText;
import consul.launcher.common.variable.Problem;
import consul.launcher.operator.recovery.OutageReport;
import consul.launcher.watch.formation.FormationCause;
import consul.launcher.watch.formation.FormationFacts;
import consul.launcher.watch.formation.FormationRule;
import consul.launcher.watch.health.PendingRestore;
import consul.launcher.watch.status.MissingVoters;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The layout of the `recovery` commands' output.
record RecoveryText(Terminal terminal) {

    /// A line's indentation, or a row's name with the gap behind it.
    private static final Pattern LEAD = Pattern.compile("^(?:\\S.{0,13}  )? *");

    private static final String IF_UNWATCHED =
            "ask on a server whose launcher watches the quorum. If there is none, see " + Docs.page("recovery.md");

    private static final String STEP_BELOW = "take the step below";

    private static final String NEVER_LED =
            "this cluster never had a leader, as far as gossip shows, so there is nothing to recover here";

    /// The first lines while there is a leader. They speak only of the quorum, since no write is checked.
    ///
    /// @param noReport the line that scripts match in a pipe. It names the setting if the launcher makes no plans
    String sound(String noReport, boolean makesPlans) {
        if (terminal.isPipe()) {
            return noReport;
        }
        String verdict = """
                there is a leader, so the quorum needs no recovery
                if writes hang, run 'consul-launcher status'
                """;
        return makesPlans ? verdict : verdict + noReport;
    }

    /// A pipe gets the state's name, which scripts match.
    String peersFile(PeersFile state) {
        if (terminal.isPipe()) {
            return state.name();
        }
        return switch (state) {
            case ABSENT -> "none, as is normal";
            case OURS -> "written for the launcher's recovery plan";
            case STRAY -> "present, but not from the launcher's recovery plan";
        };
    }

    /// The first lines in an outage: who is missing, and the safest next step.
    ///
    /// @param isWatched whether a launcher watches the quorum here, so that the report is current
    String outage(Optional<MissingVoters> voters, Optional<OutageReport> report, boolean isWatched) {
        String what =
                voters.map(MissingVoters::describe).orElse("this agent knows none, and can't name a missing voter");
        String step =
                isWatched ? nextStep(voters.isPresent(), report) : afterFirstStep(voters.isPresent(), IF_UNWATCHED);
        return noLeader(what, step);
    }

    /// The first lines for an agent that has never had a leader; empty if nothing more is known. With a tag, the
    /// operator's report says whether there was an earlier cluster, since it asks EC2.
    Optional<String> firstStart(FormationFacts facts, Optional<OutageReport> report) {
        Optional<Problem> cause = new FormationRule(facts).cause().map(FormationCause::problem);
        if (facts.self().isServer() && !facts.hasPoolHadLeader() && !facts.joinsByTag()) {
            String what = NEVER_LED + cause.map(found -> "; " + found.what()).orElse("");
            return Optional.of(noLeader(what, cause.map(Problem::remedy).orElse("run 'consul-launcher doctor'")));
        }
        return cause.map(found -> noLeader(found.what(), hasStep(report) ? STEP_BELOW : found.remedy()));
    }

    /// The first lines for a new server that waits for a restore.
    String restore(PendingRestore restore) {
        return noLeader(restore.line().what(), restore.line().nextStep().orElse(PendingRestore.WAIT));
    }

    private static boolean hasStep(Optional<OutageReport> report) {
        return report.filter(OutageReport::hasStep).isPresent();
    }

    private String noLeader(String what, String step) {
        return terminal.row().cell("no leader:", 0, Tone.BAD).finding(what, step) + "\n";
    }

    private static String nextStep(boolean areVotersMissing, Optional<OutageReport> report) {
        if (report.flatMap(OutageReport::plan).isPresent()) {
            return "keep the remaining servers running, and read the recovery plan below";
        }
        String step = hasStep(report) ? STEP_BELOW : "ask again in a minute, and see " + Docs.runbook("no-leader");
        return afterFirstStep(areVotersMissing, step);
    }

    private static String afterFirstStep(boolean areVotersMissing, String step) {
        return areVotersMissing ? MissingVoters.FIRST_STEP + ". If they are gone for good, " + step : step;
    }

    /// Fits lines to the terminal. A pipe gets no line break of ours.
    String wrapped(String lines) {
        return terminal.isPipe()
                ? ScreenText.lines(lines.lines().toList())
                : lines.lines().map(this::wrappedLine).collect(Collectors.joining());
    }

    private String wrappedLine(String line) {
        String text = LEAD.matcher(line).replaceFirst("");
        String lead = line.substring(0, line.length() - text.length());
        Row row = lead.isEmpty() ? terminal.row() : terminal.row().cell(lead.strip(), lead.length(), Tone.PLAIN);
        ReportLine parts = ReportLine.parse(text);
        return parts.nextStep().isPresent()
                ? row.finding(parts.what(), parts.nextStep().get())
                : row.text(text, Tone.PLAIN);
    }
}
