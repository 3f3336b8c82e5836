package consul.launcher.drill.history;

import consul.launcher.drill.history.Question.Protocol;
import consul.launcher.drill.history.WrongAnswers.Lookup;
import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;

/// Compares the answers of a history's clients with the leader's, once the servers are one cluster again. After
/// [#BOUND] every answer must be right, until each client has changed its connections at least once.
final class ClientWatch implements AutoCloseable {

    /// How long a client may take to answer right again.
    private static final Duration BOUND = Duration.ofSeconds(90);

    /// A client of a small cluster moves to another server every 2 to 3 minutes (`delayer` in Consul's
    /// agent/router/manager.go). Until then an old connection can hide that the client can't open a new one.
    private static final Duration REBALANCE = Duration.ofMinutes(3);

    /// For how long answers are judged at least, if the servers last changed long ago.
    private static final Duration SHORTEST_WATCH = Duration.ofSeconds(30);

    /// How long a client may give the earlier answer after a change in the catalog. It may not fail meanwhile.
    private static final Duration TIME_TO_FOLLOW = Duration.ofSeconds(10);

    /// The pause between two rounds of lookups.
    private static final Duration PACE = Duration.ofSeconds(3);

    /// What a server's Consul logs when a server starts or returns.
    private static final Pattern SERVER_CHANGE = Pattern.compile("(?m)^(\\S+) \\[INFO] .*Adding LAN server");

    private static final DateTimeFormatter LOG_TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSXX");

    private final Stage stage;
    private final HistoryCatalog catalog;
    private final List<LocalAgent> clients;
    private final WrongAnswers wrong = new WrongAnswers();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final ScheduledExecutorService application = Executors.newSingleThreadScheduledExecutor();
    private Instant began = Instant.MIN;
    private Instant lastChange = Instant.MIN;
    private Duration rightAfter = Duration.ZERO;
    private int judged;

    /// A question with the leader's answer.
    private record Expectation(Question question, List<String> answer) {}

    ClientWatch(Stage stage, HistoryCatalog catalog, List<LocalAgent> clients) {
        this.stage = stage;
        this.catalog = catalog;
        this.clients = clients.stream().map(client -> client.as("")).toList();
    }

    /// Waits until the clients answer right for the name in use. Then asks for it until [#judge] is called, as
    /// applications do.
    void useNames() {
        List<Expectation> inUse = expectationsOf(HistoryCatalog.IN_USE);
        LocalCluster.until(
                () -> "right answers before the first fault, not " + wrongOf(askClients(inUse)),
                () -> wrongOf(askClients(inUse)).isEmpty());
        var _ = application.scheduleWithFixedDelay(() -> askClients(inUse), 0, PACE.toMillis(), TimeUnit.MILLISECONDS);
    }

    /// Changes the catalog at the start, at the bound and at the end.
    ///
    /// @throws AssertionError with every kind of wrong answer
    void judge() {
        application.shutdown();
        began = Instant.now();
        Instant bound = began.plus(BOUND);
        Instant end = Collections.max(List.of(lastChangeOfServers().plus(REBALANCE), bound.plus(SHORTEST_WATCH)));
        stage.report()
                .note("the clients are watched for "
                        + Duration.between(began, end).toSeconds() + " s");

        changeCatalog();
        watchUntil(bound);
        changeCatalog();
        watchUntil(end);
        changeCatalog();
        watchUntilFollowed();

        stage.report().figure("last wrong answer within the bound", rightAfter);
        stage.report().figure("lookups judged", judged);
        if (!wrong.isEmpty()) {
            throw new AssertionError("wrong answers, later than %d s after the servers were one cluster:\n    %s"
                    .formatted(BOUND.toSeconds(), String.join("\n    ", wrong.report(began))));
        }
    }

    private Instant lastChangeOfServers() {
        return stage.servers().stream()
                .flatMap(server -> SERVER_CHANGE.matcher(server.log()).results())
                .map(line -> LOG_TIME.parse(line.group(1), Instant::from))
                .max(Comparator.naturalOrder())
                .orElse(began);
    }

    private void changeCatalog() {
        catalog.change();
        lastChange = Instant.now();
    }

    private void watchUntil(Instant end) {
        while (Instant.now().isBefore(end)) {
            round();
        }
    }

    /// Ends with a round that is all right, or else with one that has no excuse.
    private void watchUntilFollowed() {
        while (true) {
            boolean isLast = Instant.now().isAfter(lastChange.plus(TIME_TO_FOLLOW));
            boolean isRight = round();
            if (isRight || isLast) {
                return;
            }
        }
    }

    /// Asks for the name in use and for a new one. Returns whether all answers were right.
    private boolean round() {
        LockSupport.parkNanos(PACE.toNanos());
        String newName = catalog.addName();
        List<Expectation> expectations = new ArrayList<>(expectationsOf(HistoryCatalog.IN_USE));
        expectations.addAll(expectationsOf(newName));
        List<Lookup> lookups = askClients(expectations);
        lookups.forEach(this::weigh);
        return wrongOf(lookups).isEmpty();
    }

    private void weigh(Lookup lookup) {
        Duration time = Duration.between(began, lookup.began());
        if (time.compareTo(BOUND) < 0) {
            if (!lookup.isRight()) {
                rightAfter = time;
            }
            return;
        }
        judged++;
        if (!lookup.isRight() && !mayLagBehind(lookup)) {
            wrong.add(lookup);
        }
    }

    private boolean mayLagBehind(Lookup lookup) {
        boolean isSoonAfterChange = lookup.began().isBefore(lastChange.plus(TIME_TO_FOLLOW));
        return isSoonAfterChange && lookup.isOfNameInUse() && !lookup.hasFailed();
    }

    private List<Expectation> expectationsOf(String name) {
        return Question.allFor(name).stream()
                .map(question -> new Expectation(question, askLeader(question)))
                .toList();
    }

    /// Each name has a healthy instance, so an empty answer would mean that the catalog is lost.
    private List<String> askLeader(Question question) {
        return LocalCluster.value(() -> "the leader's answer to " + question, () -> {
            List<String> answer = question.askLeader(stage.servers().getFirst());
            return answer.isEmpty() ? Optional.empty() : Optional.of(answer);
        });
    }

    /// Sends all lookups at once, so that those which time out don't hold up the others.
    private List<Lookup> askClients(List<Expectation> expectations) {
        List<CompletableFuture<Lookup>> lookups = new ArrayList<>();
        for (LocalAgent client : clients) {
            for (Expectation expectation : expectations) {
                for (Protocol protocol : Protocol.values()) {
                    lookups.add(CompletableFuture.supplyAsync(() -> lookUp(client, expectation, protocol), threads));
                }
            }
        }
        return lookups.stream().map(CompletableFuture::join).toList();
    }

    private static Lookup lookUp(LocalAgent client, Expectation expectation, Protocol protocol) {
        Instant asked = Instant.now();
        Question question = expectation.question();
        String expected = expectation.answer().toString();
        try {
            String answer = question.ask(client, protocol).toString();
            return new Lookup(asked, client, question, protocol, false, answer, expected);
        } catch (IOException e) {
            String error = e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
            return new Lookup(asked, client, question, protocol, true, "\"" + error + "\"", expected);
        }
    }

    private static List<Lookup> wrongOf(List<Lookup> lookups) {
        return lookups.stream().filter(lookup -> !lookup.isRight()).toList();
    }

    @Override
    public void close() {
        application.close();
        threads.close();
    }
}
