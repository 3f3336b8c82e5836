package consul.launcher.drill.history;

import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.LocalAgent;
import java.net.HttpURLConnection;
import java.util.ArrayDeque;
import java.util.Deque;

/// What the clients of a random history are asked for. Each name stands for a service, a node and a prepared query.
/// The nodes have no agent, so no fault changes the right answers. Nothing connects to their addresses.
final class HistoryCatalog {

    /// The name that applications use from the start.
    static final String IN_USE = "web";

    /// Enough for three changes, each of which takes two away and adds one.
    private static final int TAGGED_INSTANCES = 5;

    private final Stage stage;

    /// The nodes of the healthy instances of [#IN_USE] that have the tag, the oldest first.
    private final Deque<Node> tagged = new ArrayDeque<>();

    private int nodes;

    /// @param number gives it an address and a port of its own
    private record Node(String name, int number) {}

    HistoryCatalog(Stage stage) {
        this.stage = stage;
    }

    void register() {
        registerUntaggedInstance();
        for (int i = 0; i < TAGGED_INSTANCES; i++) {
            addTaggedInstance();
        }
        createQuery(IN_USE);
    }

    /// Lets one instance fail, deregisters another, and adds a new one. The node [#IN_USE] gets another address.
    void change() {
        registerInstance(IN_USE, tagged.remove(), Question.TAG, "critical");
        write(
                "/v1/catalog/deregister",
                "{\"Node\": \"%s\"}".formatted(tagged.remove().name()));
        addTaggedInstance();
        registerUntaggedInstance();
        stage.report()
                .note("the catalog changes: an instance fails, one is deregistered, one is new, and a node moves");
    }

    /// Registers a name that no cache has. Returns it once each server has it, since followers answer stale reads.
    String addName() {
        int number = ++nodes;
        String name = "new-" + number;
        registerInstance(name, new Node(name, number), Question.TAG, "passing");
        createQuery(name);
        for (LocalAgent server : stage.servers()) {
            String path = "/v1/query/" + name + "/execute?stale";
            stage.until(name + " at " + server, () -> server.get(path).isPresent());
        }
        return name;
    }

    private void registerUntaggedInstance() {
        int number = ++nodes;
        registerInstance(IN_USE, new Node(IN_USE, number), "other", "passing");
    }

    private void addTaggedInstance() {
        int number = ++nodes;
        var node = new Node(IN_USE + "-" + number, number);
        registerInstance(IN_USE, node, Question.TAG, "passing");
        tagged.add(node);
    }

    private void registerInstance(String service, Node node, String tag, String status) {
        String address = "127.255." + node.number() / 256 + "." + node.number() % 256;
        int port = 10_000 + node.number();
        write("/v1/catalog/register", """
                {"Node": "%1$s", "Address": "%2$s",
                 "Service": {"ID": "%3$s", "Service": "%3$s", "Port": %4$d, "Tags": ["%5$s"]},
                 "Check": {"CheckID": "alive", "Name": "alive", "ServiceID": "%3$s", "Status": "%6$s"}}
                """.formatted(node.name(), address, service, port, tag, status));
    }

    /// A second attempt is refused if the first has worked after all, so this waits for the query itself.
    private void createQuery(String name) {
        String body = "{\"Name\": \"%1$s\", \"Service\": {\"Service\": \"%1$s\"}}".formatted(name);
        stage.until("the prepared query " + name, () -> {
            stage.servers().getFirst().post("/v1/query", body);
            return stage.servers()
                    .getFirst()
                    .get("/v1/query/" + name + "/execute")
                    .isPresent();
        });
    }

    private void write(String path, String body) {
        stage.until(
                "a write to " + path, () -> stage.servers().getFirst().put(path, body) == HttpURLConnection.HTTP_OK);
    }
}
