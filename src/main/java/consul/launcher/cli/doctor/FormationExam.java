package consul.launcher.cli.doctor;

import consul.launcher.agent.api.AgentLog;
import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.Deadline;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.api.PeerList;
import consul.launcher.agent.data.ReportLine;
import consul.launcher.common.log.ScreenText;
import consul.launcher.common.variable.Problem;
import consul.launcher.watch.formation.FormationCause;
import consul.launcher.watch.formation.FormationFacts;
import consul.launcher.watch.formation.FormationProbe;
import consul.launcher.watch.formation.FormationRule;
import consul.launcher.watch.health.AgentObservation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Says why an agent has never had a leader: by the [BootstrapReport], by the [FormationRule], and in Consul's own
/// words.
final class FormationExam {

    private static final String TOPIC = "leader";
    private static final String NO_LEADER = "the agent knows no leader: ";

    /// Enough for what Consul repeats often, such as an election, or a join by address.
    private static final Duration WATCH = Duration.ofSeconds(5);

    /// Go's words in each error of a connection that wasn't made.
    private static final String NOT_CONNECTED = "dial tcp";

    /// The errors of a request that has only waited in vain. The cause is in another entry.
    private static final Pattern CONSEQUENCE =
            Pattern.compile("deadline exceeded|No cluster leader|lead thread|" + ApiAnswer.RPC_TIMED_OUT);

    /// The ports of Consul that aren't for gossip.
    private static final Pattern OTHER_PORT = Pattern.compile(":(8300|850[0-3]|8600)$");

    private final ConsulClient agent;
    private final Supplier<Optional<ReportLine>> bootstrapWait;
    private final Deadline deadline;
    private final DoctorReport report;
    private final CompletableFuture<ApiAnswer<Optional<FormationFacts>>> facts;

    /// Begins to gather the facts, since a client's failing request takes as long here as in the other checks.
    ///
    /// @param bootstrapWait reads the [BootstrapReport]
    /// @param deadline ends the wait for Consul's next attempt to join
    FormationExam(
            ConsulClient agent,
            Function<ConsulClient, ApiAnswer<Optional<FormationFacts>>> survey,
            Supplier<Optional<ReportLine>> bootstrapWait,
            Deadline deadline,
            DoctorReport report) {
        this.agent = agent;
        this.bootstrapWait = bootstrapWait;
        this.deadline = deadline;
        this.report = report;
        this.facts = Deadline.inBackground(() -> knowsLeader() ? FormationProbe.NO_FIRST_START : survey.apply(agent));
    }

    /// Empty if this is no first start, or nothing is known of the cause.
    ///
    /// @param otherTagged the addresses of the other running instances with the tag; empty if EC2 wasn't asked
    Optional<Problem> find(Optional<List<String>> otherTagged) {
        return ofBootstrap().or(() -> ofFormation(otherTagged));
    }

    /// Comes first, since Consul's warnings are then only about the instances that the launcher waits for.
    private Optional<Problem> ofBootstrap() {
        Optional<ReportLine> line = bootstrapWait.get();
        if (line.isEmpty() || PeerList.of(agent.peers()) != PeerList.EMPTY) {
            return Optional.empty();
        }
        return Optional.of(ofWait(line.get()));
    }

    /// @param line of the [BootstrapReport]
    static Problem ofWait(ReportLine line) {
        return new Problem(NO_LEADER + line.what(), line.nextStep().orElse(AgentDiagnosis.ASK_AGAIN));
    }

    private Optional<Problem> ofFormation(Optional<List<String>> otherTagged) {
        ApiAnswer<Optional<FormationFacts>> answer = facts.join();
        if (answer instanceof ApiAnswer.Denied) {
            report.unchecked(TOPIC, "the cause can't be looked for: " + FormationProbe.IF_DENIED);
        }
        if (!(answer instanceof Ok(Optional<FormationFacts> found)) || found.isEmpty()) {
            return Optional.empty();
        }
        Optional<Problem> cause = explain(found.get(), otherTagged);
        if (knowsLeader()) {
            return Optional.of(new Problem("the agent had no leader until just now", "ask again"));
        }
        return cause.map(known -> new Problem(NO_LEADER + known.what(), known.remedy()));
    }

    private Optional<Problem> explain(FormationFacts found, Optional<List<String>> otherTagged) {
        var rule = new FormationRule(found);
        Optional<FormationCause> cause = rule.cause();
        Optional<Problem> known = cause.map(FormationCause::problem);
        boolean isComplete = cause.isPresent()
                && (!cause.get().awaitsOthers() || !found.unreachable().isEmpty());
        if (isComplete) {
            return known;
        }
        if (found.failedRequest().isPresent()) {
            var refused = new Problem(
                    "this client's requests to its servers (" + places(found) + ") fail",
                    "correct what Consul names; the servers' log may say more");
            return Optional.of(withReason(refused, found.failedRequest().get()));
        }
        Optional<SelfJoin> selfJoin = SelfJoin.find(found);
        boolean mayTakeLong = selfJoin.isEmpty() && needsLongWatch(found, known.isPresent(), otherTagged);
        Optional<String> warning = awaitWarning(found, mayTakeLong);
        if (warning.isEmpty()) {
            return selfJoin.flatMap(join -> known.flatMap(join::explain))
                    .map(rule::orOutage)
                    .or(() -> known)
                    .or(() -> ofLeaderlessServers(found));
        }
        // For an agent that is alone, the warning says more than the rule's step.
        Problem problem = known.filter(_ -> !found.isAlone())
                .orElseGet(() -> rule.orOutage(byWarning(found, known, warning.get())));
        return Optional.of(withReason(problem, warning.get()));
    }

    /// Consul repeats a join only until its first success, and by default only every 30 s. It repeats the question with
    /// which a bootstrap begins less and less often.
    private static boolean needsLongWatch(FormationFacts found, boolean hasCause, Optional<List<String>> otherTagged) {
        if (!found.isAlone()) {
            return found.self().isServer() && !hasCause;
        }
        boolean findsNobody = found.joinsByTag() && otherTagged.equals(Optional.of(List.of()));
        return !found.join().isEmpty() && !findsNobody;
    }

    /// A client whose servers answer has done its part.
    private static Optional<Problem> ofLeaderlessServers(FormationFacts found) {
        if (found.self().isServer() || found.aliveServers().isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new Problem(
                "this client has joined the servers " + places(found) + ", which have none either",
                "run 'consul-launcher doctor' on a server"));
    }

    /// Watches in short stretches, so that a leader that comes meanwhile ends the wait.
    private Optional<String> awaitWarning(FormationFacts found, boolean mayTakeLong) {
        var log = new AgentLog(agent);
        Supplier<ApiAnswer<Optional<AgentLog.Entry>>> watch = () -> log.await(entry -> concerns(entry, found), WATCH);
        ApiAnswer<Optional<AgentLog.Entry>> answer = watch.get();
        if (mayTakeLong && goesOn(answer)) {
            report.skipped(TOPIC, "waiting up to " + deadline.left().toSeconds() + " s for a warning of Consul");
            do {
                answer = watch.get();
            } while (goesOn(answer));
        }
        return switch (answer) {
            case Ok(Optional<AgentLog.Entry> entry) -> entry.map(AgentLog.Entry::text);
            case ApiAnswer.Denied<?> denial -> {
                report.unchecked(TOPIC, "Consul's warnings can't be read: " + denial.describe());
                yield Optional.empty();
            }
            // The missing leader is reported all the same, only without Consul's words.
            case Failed<?> _ -> Optional.empty();
        };
    }

    private boolean goesOn(ApiAnswer<Optional<AgentLog.Entry>> answer) {
        return switch (answer) {
            case Ok(Optional<AgentLog.Entry> entry) ->
                entry.isEmpty() && deadline.isFurtherAwayThan(WATCH) && !knowsLeader();
            case Failed<?> _ -> false;
        };
    }

    /// Whether an entry is about the way to the other agents. Most entries of an agent without a leader only repeat
    /// that it has none.
    static boolean concerns(AgentLog.Entry entry, FormationFacts found) {
        return switch (entry.subject()) {
            case JOIN, GOSSIP -> true;
            case SERVER -> !CONSEQUENCE.matcher(entry.text()).find();
            // The launcher searches by a tag too, and other rows report on both searches.
            case DISCOVERY -> !found.joinsByTag();
            case RAFT -> found.servers().stream().map(Member::raftAddress).anyMatch(entry.text()::contains);
            case UNRELATED -> false;
        };
    }

    /// The fact, and the step that follows from a warning of Consul.
    private static Problem byWarning(FormationFacts found, Optional<Problem> known, String warning) {
        String fact = known.map(Problem::what).orElse("it has joined the servers " + places(found));
        Optional<String> otherPort = found.joinAddresses().stream()
                .flatMap(address -> OTHER_PORT.matcher(address).results())
                .map(port -> port.group(1))
                .findFirst();
        if (found.isAlone() && otherPort.isPresent()) {
            return new Problem(fact, "join the port of gossip, which is 8301 by default, and not " + otherPort.get());
        }
        if (warning.contains(NOT_CONNECTED)) {
            String where = found.isOnAws() ? " in the security group" : "";
            return new Problem(fact, "start the server at that address. If it runs, open that port" + where);
        }
        return new Problem(fact, "correct what Consul names, at this agent or at the other");
    }

    private static Problem withReason(Problem problem, String reason) {
        return new Problem(problem.what() + "; Consul says \"" + ScreenText.reason(reason) + "\"", problem.remedy());
    }

    private static String places(FormationFacts found) {
        return found.servers().stream().map(Member::raftAddress).sorted().collect(Collectors.joining(", "));
    }

    /// A client that its servers refuse takes long to answer.
    private boolean knowsLeader() {
        return AgentObservation.of(agent.leaderOrRefusal(Duration.ofSeconds(2))).hasLeader();
    }
}
