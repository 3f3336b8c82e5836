package consul.launcher.operator.recovery;

import consul.launcher.operator.recovery.DataFiles.DamagedFileException;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The other side of the launcher that supervises the server: reads what it decided, and gives it orders, by files.
public record OperatorOrders(RecoveryFiles files, InstantSource clock) {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(300);

    /// How long a plan that Consul took in may go unverified: by then the voter has elected itself. A server that
    /// is no voter in the plan waits for the one that is.
    private static final Duration ELECTION = Duration.ofSeconds(30);

    private static final Pattern PLAN = Pattern.compile("By hand: consul-launcher recovery apply (\\S{12})");

    /// The second line of a report where there is no leader: since when, and until when it is only waited.
    private static final Pattern LEADERLESS = Pattern.compile("(?m)^leaderless (\\S+Z)(?: (\\S+Z))?$");

    /// Of a second, in a time.
    private static final Pattern FRACTION = Pattern.compile("(?<=T\\d\\d:\\d\\d:\\d\\d)\\.\\d+(?=Z)");

    /// Twice the time between two records of the contact with a leader.
    private static final Duration RECENT = Duration.ofMinutes(1);

    private static final String UNWATCHED = " (CONSUL_QUORUM_RECOVERY=off, CONSUL_LAUNCHER_MODE=exec)";

    /// What became of an order.
    public enum Outcome {
        /// The cluster is as planned.
        VERIFIED,
        /// Consul took the plan in, and there is no leader yet.
        APPLIED,
        /// The launcher refused, or didn't take the order in time.
        NOTHING
    }

    /// Why no quorum is watched here; empty if a launcher keeps, or kept, what it found out.
    public Optional<String> absent() {
        if (Files.notExists(files.data().resolve("raft"))) {
            return Optional.of("the data directory " + files.data()
                    + " holds no raft state: its agent is a client, which has no quorum to recover, or a server that"
                    + " never started");
        }
        return Files.notExists(files.data().resolve("launcher"))
                ? Optional.of("no launcher watches the quorum of " + files.data()
                        + ": it was started only just now, or doesn't" + UNWATCHED)
                : Optional.empty();
    }

    /// The content of the report for [#report].
    ///
    /// @param since there is no leader; empty if there is one
    /// @param until when the decision comes; empty if it is in the text
    static String reportOf(Instant now, Optional<Instant> since, Optional<Instant> until, String text) {
        String end = until.map(at -> " " + at).orElse("");
        return now + "\n" + since.map(at -> "leaderless " + at + end + "\n").orElse("") + text;
    }

    public String report() throws IOException {
        Optional<String> report = files.read(RecoveryFiles.REPORT);
        if (report.isEmpty()) {
            return files.completeAt()
                            .filter(contact -> contact.isAfter(clock.instant().minus(RECENT)))
                            .isPresent()
                    ? "no report: there is a leader\n"
                    : "no report: there is a leader, or this server's launcher was started only just now, or it doesn't"
                            + " watch the quorum" + UNWATCHED + "\n";
        }
        Instant now = clock.instant();
        String text = "as of "
                + LEADERLESS.matcher(report.get()).replaceFirst(times -> {
                    Instant since = Instant.parse(times.group(1));
                    String waiting = "there has been no leader for " + seconds(since, now) + " s, since " + since;
                    return times.group(2) == null
                            ? waiting
                            : waiting + "\nin " + seconds(now, Instant.parse(times.group(2))) + " s, at "
                                    + times.group(2) + ", the launcher decides what can be done, if it sees no leader"
                                    + " until then (CONSUL_QUORUM_RECOVERY_CONFIRM)";
                })
                + "\n";
        return withoutFractions(text);
    }

    /// What a launcher that no longer runs reported last; empty text if it left nothing.
    public String lastReport() throws IOException {
        Optional<String> report = files.read(RecoveryFiles.REPORT);
        if (report.isPresent()) {
            String text = LEADERLESS.matcher(report.get()).replaceFirst("there was no leader since $1");
            return withoutFractions("as of " + text + "\n");
        }
        Optional<Instant> contact = files.completeAt();
        if (contact.isPresent()) {
            return withoutFractions("no report; last recorded contact with a leader: " + contact.get() + "\n");
        }
        return "";
    }

    private static long seconds(Instant from, Instant to) {
        return Math.max(0, Duration.between(from, to).toSeconds());
    }

    public Optional<String> planned() throws IOException {
        Matcher plan = PLAN.matcher(files.read(RecoveryFiles.REPORT).orElse(""));
        return plan.find() ? Optional.of(plan.group(1)) : Optional.empty();
    }

    /// Gives the order, and waits for what the launcher makes of it. An order that it didn't take in time is
    /// withdrawn, since its outcome would go unseen.
    public Outcome apply(String hash, Duration patience) throws IOException {
        long before = verified(hash);
        Optional<String> report = files.read(RecoveryFiles.REPORT);
        files.write(RecoveryFiles.ORDER, hash + "\n");
        Instant end = clock.instant().plus(patience);
        Optional<Instant> takenIn = Optional.empty();
        while (clock.instant().isBefore(end)) {
            boolean refused = files.read(RecoveryFiles.ORDER).isEmpty()
                    && files.applied().isEmpty()
                    && !files.read(RecoveryFiles.REPORT).equals(report);
            if (verified(hash) > before) {
                return Outcome.VERIFIED;
            }
            if (refused) {
                return Outcome.NOTHING;
            }
            if (takenIn.isPresent() && clock.instant().isAfter(takenIn.get().plus(ELECTION))) {
                return Outcome.APPLIED;
            }
            try {
                Thread.sleep(POLL_INTERVAL);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return Outcome.NOTHING;
            }
            if (takenIn.isEmpty()
                    && files.applied().filter(hash::equals).isPresent()
                    && files.peersFile() == RecoveryFiles.PeersFile.ABSENT) {
                takenIn = Optional.of(clock.instant());
            }
        }
        files.delete(RecoveryFiles.ORDER);
        return takenIn.isPresent() ? Outcome.APPLIED : Outcome.NOTHING;
    }

    private long verified(String hash) throws IOException {
        return files.read(RecoveryFiles.AUDIT)
                .orElse("")
                .lines()
                .filter(line -> line.contains("plan " + hash + " is verified"))
                .count();
    }

    /// What the data directory holds, as the paragraph above a report.
    public String status() throws IOException {
        return """
                data directory  %s
                written by      %s
                peers.json      %s
                journal         %s
                %s
                """.formatted(
                        files.data(),
                        files.read(RecoveryFiles.OWNER).orElse("not known yet"),
                        files.peersFile(),
                        files.journal()
                                .map(it -> "consul-launcher recovery " + it.hash() + " " + it.step())
                                .orElse("no plan is being applied"),
                        proofs());
    }

    private String proofs() throws IOException {
        StringBuilder text = new StringBuilder();
        try {
            RecoveryLedger ledger = files.ledger();
            ledger.proofs()
                    .forEach((id, proof) -> text.append("dead for good   %s, terminated at %s and %s\n"
                            .formatted(id, proof.first(), proof.second())));
            ledger.seen()
                    .forEach((id, at) -> text.append(
                            "not proven yet  %s, terminated at %s; proven if EC2 says so again at %s or later\n"
                                    .formatted(id, at, at.plus(DeathProof.SPACING))));
        } catch (DamagedFileException e) {
            text.append("proofs of death can't be read, and are gathered anew: " + e.getMessage() + "\n");
        }
        return withoutFractions(text.toString());
    }

    private static String withoutFractions(String text) {
        return FRACTION.matcher(text).replaceAll("");
    }
}
