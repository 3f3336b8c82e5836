package consul.launcher.drill.route;

import consul.launcher.drill.load.Readers;
import consul.launcher.drill.load.WriteLoad;
import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalAgent.Role;
import consul.launcher.testkit.RealConsul;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Unchecked;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Moves a cluster of the script to the launcher, upgrades it to each later Consul, and takes it back to the first.
/// The commands are those of the manual.
///
/// No acknowledged write may be lost on the way forward. The way back must end with the keys of the first backup, and
/// no application may be told meanwhile that its data doesn't exist.
public final class RouteDrill implements AutoCloseable {

    /// The variable in which `bin/drill` names the route's binaries, the oldest first.
    private static final String BINARIES = "ROUTE_BINARIES";

    private static final String UPGRADE = "upgrade.md";
    private static final String CLIENTS_SERVICE = "web";

    private static final Pattern SAVED = Pattern.compile("saved (\\S+\\.snap)");
    private static final Pattern VERSION = Pattern.compile("Consul v([0-9.]+)");

    private final Stage stage;
    private final boolean hasStore;
    private final Path store;
    private final List<RealConsul> route = readRoute();
    private final RouteAws aws;
    private final Terminal terminal;
    private final LocalAgent.Spec client;
    private final StepLoad load;

    /// Forms the script's cluster.
    public RouteDrill(Stage stage, boolean hasStore) {
        this.stage = stage;
        this.hasStore = hasStore;
        this.store = stage.cluster().share("store");
        this.aws = new RouteAws(stage, hasStore ? storeVariables(store) : Map.of());
        this.terminal = new Terminal(stage, aws);
        stage.endWrites();
        this.client = aws.formByScript(route.getFirst()).spec();
        this.load = new StepLoad(stage, client());
    }

    private static List<RealConsul> readRoute() {
        String named = Objects.requireNonNullElse(System.getenv(BINARIES), "");
        Stage.require(named.contains(File.pathSeparator), BINARIES + " names at least two binaries of Consul");
        return Stream.of(named.split(File.pathSeparator, -1))
                .map(binary -> new RealConsul(Path.of(binary)))
                .toList();
    }

    /// The store forgets so soon that the first backup expires during the upgrade.
    private static Map<String, String> storeVariables(Path store) {
        return Map.of(
                "CONSUL_SNAPSHOT_URL", "file://" + store,
                "CONSUL_SNAPSHOT_INTERVAL", "40s",
                "CONSUL_SNAPSHOT_RETAIN", "2");
    }

    public void play() {
        Readers.createData(client());
        String service = "{\"Name\": \"" + CLIENTS_SERVICE + "\"}";
        stage.until("the client's service", () -> client().put("/v1/agent/service/register", service) == 200);
        terminal.fill("STORE", store);
        move();

        List<WriteLoad> beforeBackup = load.writes();
        String firstBackup = upgrade(route.get(0), route.get(1));
        for (int next = 2; next < route.size(); next++) {
            var _ = upgrade(route.get(next - 1), route.get(next));
        }
        List<WriteLoad> forward = load.writes();
        stage.report().figure("writes acknowledged on the way forward", acknowledged(forward));
        Stage.require(load.missing(forward) == 0, "no acknowledged write is lost on the way forward");

        if (hasStore) {
            stage.until("the first backup to expire", () -> !Files.exists(store.resolve(firstBackup)));
        }
        goBack(firstBackup);
        List<WriteLoad> afterBackup = forward.subList(beforeBackup.size(), forward.size());
        stage.report().figure("keys from before the upgrade", acknowledged(beforeBackup));
        Stage.require(load.missing(beforeBackup) == 0, "the way back ends with the keys from before the upgrade");
        Stage.require(load.missing(afterBackup) == acknowledged(afterBackup), "it ends with no later key");
    }

    private static long acknowledged(List<WriteLoad> steps) {
        return steps.stream().mapToLong(WriteLoad::acknowledged).sum();
    }

    private void move() {
        var page = new Section("move.md", "From the official script");
        terminal.fill("CLUSTER", "consul");
        terminal.fill("SERVICE", "consul-server");
        aws.define("REVISION", route.getFirst());

        LocalAgent saver = server();
        terminal.on(saver, page.next("snapshot save"));
        check("doctor before the move", saver, page.next("doctor agent"), "(?m)^move +ok");

        load.playSmooth("move of the servers", () -> moveServers(page));
        load.playDisruptive("move of the client", () -> {
            aws.deploy(Role.CLIENT, route.getFirst());
            aws.clients().awaitHealthy();
        });
        check("doctor after the move", server(), page.last("consul-launcher doctor"), "");
        Path backup = terminal.homeOn(saver).resolve("before-the-move.snap");
        route.getFirst().command("snapshot", "inspect", backup).run().exits(0);
    }

    private void moveServers(Section page) {
        List<String> found = terminal.on(stage.instances().leader(), page.next("list-peers"))
                .lines()
                .toList();
        terminal.fill("TASK", found.getLast());
        terminal.onOwnMachine(page.next("--protection-enabled"));
        terminal.onOwnMachine(page.next("update-service"));
        aws.servers().awaitHealthy(stage.servers().size() - 1);

        LocalAgent former = stage.cluster().agent(found.getLast());
        terminal.on(former, page.next("transfer-leader"));
        stage.until(
                "another leader",
                () -> former.leader()
                        .filter(leader -> !leader.equals(former.spec().raftAddress()))
                        .isPresent());
        terminal.onOwnMachine(page.next("--no-protection-enabled"));
        aws.servers().awaitHealthy();
    }

    /// Returns the name of the backup.
    private String upgrade(RealConsul from, RealConsul to) {
        String version = versionOf(to);
        terminal.fill("OLD", versionOf(from));
        aws.define("server-task.json", to);
        aws.define("client-task.json", to);

        checkStatus("before " + version, new Section(UPGRADE, "1. Check the cluster").last("status"), from);
        String backup = saveBackup();

        var servers = new Section(UPGRADE, "3. Deploy the servers");
        load.playSmooth("servers to " + version, () -> {
            terminal.onOwnMachine(servers.next("update-service"));
            aws.servers().awaitHealthy(1);
            aws.servers().awaitHealthy();
        });
        checkStatus("with " + version, servers.last("status"), to);

        var clients = new Section(UPGRADE, "4. Deploy the clients");
        load.playDisruptive("client to " + version, () -> {
            terminal.onOwnMachine(clients.next("update-service"));
            aws.clients().awaitHealthy();
        });
        String members = terminal.on(server(), clients.last("consul members"));
        Stage.require(members.lines().skip(1).allMatch(row -> row.contains(version)), "all are upgraded:\n" + members);
        return backup;
    }

    private String saveBackup() {
        var page = new Section(UPGRADE, "2. Save a backup");
        String intoStore = page.next("snapshot save");
        String keep = page.next("aws s3 cp");
        String ontoVolume = page.last("snapshot save");
        if (!hasStore) {
            return stage.servers().stream()
                    .map(server -> find(SAVED, terminal.on(server, ontoVolume)))
                    .collect(Collectors.joining(", "));
        }
        String name = find(SAVED, terminal.on(stage.instances().leader(), intoStore));
        terminal.fill("NAME", name);
        terminal.onOwnMachine(keep);
        return name;
    }

    private void goBack(String backup) {
        RealConsul old = route.getFirst();
        terminal.fill("OLD", versionOf(old));
        terminal.fill("NEW", versionOf(route.getLast()));
        terminal.fill("NAME", backup);
        terminal.fill("KEY", "config/known");
        aws.define("SERVER_REVISION", old);
        aws.define("CLIENT_REVISION", old);

        String clientsBack = new Section(UPGRADE, "1. Take the clients back").last("update-service");
        load.playDisruptive("client back", () -> terminal.onOwnMachine(clientsBack));
        try (Readers readers = new Readers()) {
            Instant start = Instant.now();
            readers.startAt(client());
            load.playDisruptive("servers back", this::takeServersBack);
            readers.awaitRight();
            stage.report()
                    .figure(
                            "wrong answers on the way back",
                            readers.wrongAnswers(start).size());
            List<String> wrong = readers.describeWrongAnswers(start);
            Stage.require(wrong.isEmpty(), "no application is told that its data doesn't exist: " + wrong);
        }

        aws.servers().awaitHealthy();
        checkStatus("after the way back", new Section(UPGRADE, "5. Check the data").last("kv get"), old);
        stage.until(
                "the client's service in the catalog",
                () -> client().get("/v1/catalog/service/" + CLIENTS_SERVICE)
                        .orElse("")
                        .contains(client.id()));
        for (LocalAgent server : stage.servers()) {
            boolean isKept = Unchecked.list(server.data()).stream()
                    .filter(path -> String.valueOf(path.getFileName()).startsWith("data-of-"))
                    .anyMatch(aside -> Files.isDirectory(aside.resolve("raft")));
            Stage.require(isKept, server + " still has the newer data");
        }
    }

    private void takeServersBack() {
        if (hasStore) {
            aws.setServerVariable("CONSUL_SNAPSHOT_RESTORE", "advise");
        }
        terminal.onOwnMachine(new Section(UPGRADE, "2. Stop the servers").last("--desired-count 0"));
        onEachServer(new Section(UPGRADE, "3. Set the data aside").last("mv "));
        if (hasStore) {
            restoreFromStore();
        } else {
            restoreFromVolume();
        }
    }

    private void restoreFromStore() {
        var page = new Section(UPGRADE, "4. Restore, with a store");
        terminal.onOwnMachine(page.next("--desired-count 3"));
        LocalAgent server = stage.await().blockedRestore(stage.servers(), "restore blocked");
        stage.until(
                "status to say that the restore is blocked",
                () -> stage.cluster().ask(server, "status").stdout().contains("restore blocked"));
        stage.report().note(terminal.on(server, page.next("snapshot restore")));
        terminal.on(server, page.last("snapshot save"));
    }

    private void restoreFromVolume() {
        var page = new Section(UPGRADE, "4. Restore, without a store");
        terminal.fill(
                "ADDRESSES",
                stage.servers().stream().map(server -> server.spec().address()).collect(Collectors.joining(",")));
        onEachServer(page.next("iptables -I"));
        terminal.onOwnMachine(page.next("--desired-count 3"));
        stage.report().note(terminal.on(server(), page.next("snapshot restore")));
        onEachServer(page.last("iptables -D"));
    }

    private void onEachServer(String block) {
        stage.servers().forEach(server -> terminal.on(server, block));
    }

    private void checkStatus(String when, String block, RealConsul consul) {
        String voter = Pattern.quote(versionOf(consul)) + "\\S* +alive +(voter|leader)";
        check("status " + when, server(), block, "(?s)(" + voter + ".*){3}");
    }

    /// Runs one of the manual's checks. The route goes on if it fails, so that the later steps are still measured.
    ///
    /// @param expected a regular expression for a part of the output
    private void check(String name, LocalAgent agent, String block, String expected) {
        Running.Finished result = terminal.tryOn(agent, block);
        if (result.exitCode() != 0
                || !Pattern.compile(expected).matcher(result.stdout()).find()) {
            stage.report().note(result.toString());
            stage.report().figure(name + " NOT REACHED", "exit code 0, and the manual's output");
        }
    }

    private LocalAgent server() {
        return stage.servers().getFirst();
    }

    private LocalAgent client() {
        return aws.clients().container(client);
    }

    private static String versionOf(RealConsul consul) {
        return find(VERSION, consul.version());
    }

    private static String find(Pattern pattern, String output) {
        Matcher found = pattern.matcher(output);
        Stage.require(found.find(), "'" + pattern + "' is in: " + output);
        return found.group(1);
    }

    @Override
    public void close() {
        load.close();
        aws.close();
    }
}
