package consul.launcher.drill.load;

import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/// A service whose instances never change or fail, so that the right answer to each lookup is known.
///
/// @param addresses one for each instance. Nothing connects to them
public record KnownService(String name, List<String> addresses) {

    public static final List<KnownService> ALL = List.of(ofSize(1), ofSize(10), ofSize(80));

    public enum Verdict {
        /// Exactly the service's instances.
        WHOLE,
        /// Only some of them.
        SHORT,
        /// None of them: NXDOMAIN, or an empty list.
        EMPTY,
        /// An address that is none of theirs.
        FOREIGN,
        /// An error, or no answer within 2 s.
        FAILED
    }

    static KnownService ofSize(int size) {
        List<String> addresses = IntStream.rangeClosed(1, size)
                .mapToObj(number -> "127.255." + size + "." + number)
                .toList();
        return new KnownService("size-" + size, addresses);
    }

    /// Spreads the instances evenly over these clients.
    public void register(List<LocalAgent> clients) {
        for (int i = 0; i < addresses.size(); i++) {
            LocalAgent client = clients.get(i % clients.size());
            String body = "{\"Name\": \"%1$s\", \"ID\": \"%1$s-%2$d\", \"Address\": \"%3$s\"}"
                    .formatted(name, i, addresses.get(i));
            LocalCluster.until(name + " to register", () -> client.put("/v1/agent/service/register", body) == 200);
        }
    }

    /// Compares the addresses of an answer with those of the instances.
    public Verdict judge(List<String> answer) {
        Set<String> found = Set.copyOf(answer);
        if (found.isEmpty()) {
            return Verdict.EMPTY;
        }
        if (!addresses.containsAll(found)) {
            return Verdict.FOREIGN;
        }
        return found.size() == addresses.size() ? Verdict.WHOLE : Verdict.SHORT;
    }
}
