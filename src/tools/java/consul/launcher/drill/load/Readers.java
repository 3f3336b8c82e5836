package consul.launcher.drill.load;

import consul.launcher.drill.load.KnownService.Verdict;
import consul.launcher.testkit.Dns;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalAgent.Reply;
import consul.launcher.testkit.LocalCluster;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/// Applications that read a key and look an external service up, again and again. Neither ever changes, so each answer
/// is right, wrong, or an error.
public final class Readers implements AutoCloseable {

    private static final String KEY = "/v1/kv/config/known";
    private static final String VALUE = "known";

    /// Nothing connects to its address, which is one for documentation (RFC 5737).
    private static final KnownService SERVICE = new KnownService("external", List.of("192.0.2.7"));

    private static final String LOOKUP = "/v1/health/service/" + SERVICE.name() + "?passing";
    private static final String DNS_NAME = SERVICE.name() + ".service.consul";

    private static final int HTTP_MILLIS = 2000;

    /// Short, since a server without the data may answer wrongly for only a fraction of a second.
    private static final Duration DNS_TIMEOUT = Duration.ofMillis(300);

    private record Reader(LocalAgent agent, String question, Probe<Verdict> probe) {

        List<Instant> wrongSince(Instant start) {
            return probe.timesOf(verdict -> verdict != Verdict.WHOLE && verdict != Verdict.FAILED, start);
        }

        List<Instant> rightSince(Instant start) {
            return probe.timesOf(Verdict.WHOLE::equals, start);
        }

        @Override
        public String toString() {
            return question + " at " + agent;
        }
    }

    private final List<Reader> readers = new CopyOnWriteArrayList<>();

    /// Writes the key, and registers the service.
    public static void createData(LocalAgent server) {
        String registration = """
                {"Node": "%1$s", "Address": "%2$s", "Service": {"Service": "%1$s", "Address": "%2$s"}}\
                """.formatted(SERVICE.name(), SERVICE.addresses().getFirst());
        LocalCluster.until("the known key", () -> server.put(KEY, VALUE) == 200);
        LocalCluster.until("the external service", () -> server.put("/v1/catalog/register", registration) == 200);
    }

    /// Begins to ask at this agent too. Consul's DNS makes stale reads by default.
    public void startAt(LocalAgent agent) {
        startByHttpAt(agent);
        start(agent, "the service by DNS", () -> resolve(agent));
    }

    /// As above, without DNS.
    public void startByHttpAt(LocalAgent agent) {
        String address = "\"" + SERVICE.addresses().getFirst() + "\"";
        start(agent, "the key", () -> read(agent, KEY + "?raw", VALUE));
        start(agent, "the key, stale,", () -> read(agent, KEY + "?raw&stale", VALUE));
        start(agent, "the service by HTTP", () -> read(agent, LOOKUP, address));
        start(agent, "the service by HTTP, stale,", () -> read(agent, LOOKUP + "&stale", address));
    }

    private void start(LocalAgent agent, String question, Supplier<Verdict> ask) {
        readers.add(new Reader(agent, question, new Probe<>(ask)));
    }

    private static Verdict read(LocalAgent agent, String path, String expected) {
        Reply reply = agent.request("GET", path, "", HTTP_MILLIS);
        return switch (reply.status()) {
            case HttpURLConnection.HTTP_OK -> reply.body().contains(expected) ? Verdict.WHOLE : Verdict.EMPTY;
            case HttpURLConnection.HTTP_NOT_FOUND -> Verdict.EMPTY;
            default -> Verdict.FAILED;
        };
    }

    private static Verdict resolve(LocalAgent agent) {
        try {
            return SERVICE.judge(Dns.addressesOf(DNS_NAME, Dns.portOf(agent), DNS_TIMEOUT));
        } catch (IOException e) {
            return Verdict.FAILED;
        }
    }

    /// Waits until each question has got a right answer, from now on.
    public void awaitRight() {
        Instant now = Instant.now();
        LocalCluster.until(
                () -> "right answers for " + withoutRightAnswerSince(now),
                () -> withoutRightAnswerSince(now).isEmpty());
    }

    private List<Reader> withoutRightAnswerSince(Instant start) {
        return readers.stream()
                .filter(reader -> reader.rightSince(start).isEmpty())
                .toList();
    }

    /// When one of these agents first answered rightly, from a time on.
    public Optional<Instant> firstRightAnswer(List<LocalAgent> agents, Instant start) {
        return readers.stream()
                .filter(reader -> agents.contains(reader.agent()))
                .flatMap(reader -> reader.rightSince(start).stream())
                .min(Comparator.naturalOrder());
    }

    /// When the wrong answers came, from a time on. The oldest is the first.
    public List<Instant> wrongAnswers(Instant start) {
        return readers.stream()
                .flatMap(reader -> reader.wrongSince(start).stream())
                .sorted()
                .toList();
    }

    /// A line for each question that has got wrong answers, with the seconds since the start.
    public List<String> describeWrongAnswers(Instant start) {
        return readers.stream()
                .filter(reader -> !reader.wrongSince(start).isEmpty())
                .map(reader -> describe(reader, start))
                .toList();
    }

    private static String describe(Reader reader, Instant start) {
        List<Instant> wrong = reader.wrongSince(start);
        return "%s: %d wrong answers, from %.1f s to %.1f s"
                .formatted(
                        reader,
                        wrong.size(),
                        Duration.between(start, wrong.getFirst()).toMillis() / 1000.0,
                        Duration.between(start, wrong.getLast()).toMillis() / 1000.0);
    }

    @Override
    public void close() {
        readers.forEach(reader -> reader.probe().close());
    }
}
