package consul.launcher.operator.recovery;

import consul.launcher.agent.data.DataFiles.DamagedFileException;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.data.RecoveryJournal.PeersFile;
import consul.launcher.common.log.ScreenText;
import consul.launcher.operator.ledger.DeathProof;
import consul.launcher.operator.ledger.LedgerFile;
import consul.launcher.operator.ledger.RecoveryLedger;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/// The texts of `recovery status` and `recovery plan`, from the files in the data directory.
public record RecoveryStatusText(LauncherFiles files, InstantSource clock) {

    /// The fraction of a second in a time.
    private static final Pattern FRACTION = Pattern.compile("(?<=T\\d\\d:\\d\\d:\\d\\d)\\.\\d+(?=Z)");

    /// Twice the time between two records of the contact with a leader.
    private static final Duration RECENT = Duration.ofMinutes(1);

    private static final String UNWATCHED = " (CONSUL_QUORUM_RECOVERY=off, CONSUL_LAUNCHER_MODE=exec)";

    /// For an agent that is known to have no leader.
    public static final String NO_REPORT_YET =
            "no report: this server's launcher hasn't examined the outage yet, or it doesn't watch the quorum"
                    + UNWATCHED + "\n";

    /// Why no quorum has ever been watched in this directory; empty if one has.
    public Optional<String> neverWatched() {
        if (Files.notExists(files.path("raft"))) {
            return Optional.of("the data directory " + files.data()
                    + " holds no raft state: its agent is a client, which has no quorum to recover, or a server that"
                    + " never started");
        }
        if (Files.notExists(files.path("launcher"))) {
            return Optional.of("no launcher watches the quorum of " + files.data()
                    + ": it was started only just now, or doesn't" + UNWATCHED);
        }
        return Optional.empty();
    }

    /// What the data directory holds, as a paragraph.
    ///
    /// @param wording gives the text for the state of `peers.json`
    public String directory(Function<PeersFile, String> wording) throws IOException {
        String journal = files.journal()
                .entry()
                .map(entry -> "consul-launcher recovery " + entry.hash() + " " + entry.step())
                .orElse("no plan is being applied");
        String owner =
                files.read(LauncherFiles.OWNER).map(ScreenText::shortened).orElse("not known yet");
        String peers = wording.apply(files.journal().peersFile());
        return """
                data directory  %s
                written by      %s
                peers.json      %s
                journal         %s
                %s""".formatted(files.data(), owner, peers, journal, proofs());
    }

    /// The report of a running launcher.
    public String current(Optional<OutageReport> found) throws IOException {
        Instant now = clock.instant();
        if (found.isEmpty()) {
            if (files.lastContact().orElse(Instant.MIN).isAfter(now.minus(RECENT))) {
                return "no report: there is a leader\n";
            }
            return "no report: there is a leader, or this server's launcher was started only just now, or it doesn't"
                    + " watch the quorum" + UNWATCHED + "\n";
        }
        OutageReport report = found.get();
        List<String> times = new ArrayList<>();
        if (report.leaderlessSince().isPresent()) {
            Instant since = report.leaderlessSince().get();
            // The outage may have begun before this launcher's start.
            times.add("there has been no leader for at least " + seconds(since, now) + " s, since " + since);
        }
        if (report.decidesAt().isPresent()) {
            Instant at = report.decidesAt().get();
            times.add("in " + seconds(now, at) + " s, at " + at + ", the launcher decides what can be done, if it sees"
                    + " no leader until then (CONSUL_QUORUM_RECOVERY_CONFIRM)");
        } else {
            times.add("the launcher's decision is unchanged since " + report.at());
        }
        return text(now, times, report);
    }

    /// What a launcher that no longer runs has left; an empty string if nothing.
    public String last(Optional<OutageReport> found) throws IOException {
        if (found.isPresent()) {
            List<String> times = new ArrayList<>();
            found.get().leaderlessSince().ifPresent(since -> times.add("there was no leader since " + since));
            return text(found.get().at(), times, found.get());
        }
        Optional<Instant> contact = files.lastContact();
        if (contact.isPresent()) {
            return withoutFractions("no report; last recorded contact with a leader: " + contact.get() + "\n");
        }
        return "";
    }

    private static String text(Instant asOf, List<String> times, OutageReport report) {
        List<String> lines = new ArrayList<>();
        lines.add("as of " + asOf);
        lines.addAll(times);
        lines.addAll(report.text().lines().toList());
        return withoutFractions(String.join("\n", lines) + "\n");
    }

    private String proofs() throws IOException {
        RecoveryLedger ledger;
        try {
            ledger = LedgerFile.read(files);
        } catch (DamagedFileException e) {
            return "proofs of death can't be read, and are gathered anew: " + e.getMessage() + "\n";
        }
        StringBuilder text = new StringBuilder();
        for (DeathProof proof : ledger.proofs().values()) {
            text.append("dead for good   %s, terminated at %s and %s\n"
                    .formatted(proof.instanceId(), proof.first(), proof.second()));
        }
        for (Map.Entry<String, Instant> seen : ledger.seen().entrySet()) {
            text.append("not proven yet  %s, terminated at %s; proven if EC2 says so again at %s or later\n"
                    .formatted(seen.getKey(), seen.getValue(), seen.getValue().plus(DeathProof.SPACING)));
        }
        return withoutFractions(text.toString());
    }

    /// Between the times as they are printed, without their fractions.
    private static long seconds(Instant from, Instant to) {
        return Math.max(0, to.getEpochSecond() - from.getEpochSecond());
    }

    /// Cuts the times in a text to whole seconds. The audit log keeps the exact ones.
    static String withoutFractions(String text) {
        return FRACTION.matcher(text).replaceAll("");
    }
}
