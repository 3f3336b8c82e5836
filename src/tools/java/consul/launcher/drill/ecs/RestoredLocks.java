package consul.launcher.drill.ecs;

import consul.launcher.drill.load.Probe;
import consul.launcher.drill.stage.ServiceTemplate;
import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.Dns;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalAgent.Role;
import consul.launcher.testkit.Patroni;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/// All servers are lost, and restored from a snapshot in which Patroni has another primary. That member is a replica by
/// then, and lacks rows. Patroni keeps running, and nobody acts.
public final class RestoredLocks {

    private static final int ROWS = 100;

    /// Three of Patroni's cycles.
    private static final Duration SETTLING = Duration.ofSeconds(30);

    private static final Duration LONGEST_WRONG_DNS = Duration.ofSeconds(15);

    /// A service beside Patroni, whose address changes after the restore.
    private static final String MOVING = "moving";

    private static final String OLD_ADDRESS = "192.0.2.1";
    private static final String NEW_ADDRESS = "192.0.2.2";

    /// Only a restore brings it back.
    private static final String KEY = "/v1/kv/config/kept";

    private static final String PRIMARY = "primary." + Patroni.SERVICE;

    private final Stage stage;
    private final List<LocalAgent> clients;

    private RestoredLocks(Stage stage, List<LocalAgent> clients) {
        this.stage = stage;
        this.clients = clients;
    }

    public static RestoredLocks form(Stage stage) {
        Path launcher = stage.cluster().launcher();
        stage.starter()
                .setForRole(
                        Role.CLIENT, ServiceTemplate.of(launcher, Role.CLIENT).environment());
        stage.starter().set("CONSUL_SNAPSHOT_URL", "file://" + stage.cluster().share("snapshots"));
        stage.form(3);
        List<LocalAgent> clients =
                List.of(stage.instances().launchClient(), stage.instances().launchClient());
        stage.until("the clients to be ready", () -> clients.stream().allMatch(LocalAgent::isReady));
        return new RestoredLocks(stage, clients);
    }

    /// In a cluster with ACLs and TLS.
    void playSecure(String managementToken) {
        play(Patroni.createToken(stage.cluster(), server(), managementToken));
    }

    /// Without ACLs and TLS, nothing keeps Patroni away from the new servers.
    public void playPlain() {
        // Consul ignores the token, and the members need it as their password.
        play(UUID.randomUUID().toString());
    }

    private void play(String token) {
        try (Patroni former = startMember(clients.getFirst(), token)) {
            former.awaitPrimary();
            try (Patroni current = startMember(clients.getLast(), token)) {
                current.awaitReplica();
                movePrimaryAfterSnapshot(former, current);
                loseAndRestore(former, current);
            }
        }
    }

    private Patroni startMember(LocalAgent client, String token) {
        return Patroni.start(stage.cluster(), client, token, Patroni.Settings.FAILSAFE);
    }

    private void movePrimaryAfterSnapshot(Patroni former, Patroni current) {
        former.sql("CREATE TABLE orders (id integer)");
        // A replica reports "streaming" at each attempt, even before its slot exists. Promoted then, it would diverge.
        stage.until("the table at the replica", () -> hasTable(current));
        stage.until(
                "both members in failsafe mode",
                () -> server().get("/v1/kv/service/" + Patroni.SERVICE + "/failsafe?raw")
                        .filter(members ->
                                members.contains(clients.getLast().spec().id()))
                        .isPresent());
        stage.until("a key for the snapshot", () -> server().put(KEY, "kept") == 200);
        stage.cluster().ask(server(), "snapshot", "save").exits(0);
        stage.report().note("a snapshot has the lock of " + former);

        stage.until("a switchover", () -> current.isPrimary() || former.switchOver());
        current.awaitPrimary();
        former.awaitReplica();
        current.sql("ALTER ROLE replicator NOLOGIN");
        current.sql("SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_replication");
        current.sql("INSERT INTO orders SELECT generate_series(1, " + ROWS + ")");
        stage.report().note(current + " is the primary, and has rows that its replica lacks");

        register(OLD_ADDRESS);
        stage.until("the names to resolve", () -> isTaggedAsPrimary(clients.getLast()) && isDnsRight(OLD_ADDRESS));
        stage.endWrites();
    }

    private static boolean hasTable(Patroni member) {
        return member.sql("SELECT count(*) FROM pg_tables WHERE tablename = 'orders'")
                .equals("1");
    }

    private void loseAndRestore(Patroni former, Patroni current) {
        try (var twoPrimaries = new Probe<>(() -> former.isPrimary() && current.isPrimary())) {
            List<LocalAgent> lost = stage.servers();
            lost.forEach(server -> stage.faults().lose(server, "terminate"));
            lost.forEach(_ -> stage.instances().launch());
            stage.until("the snapshot's key", () -> server().get(KEY).isPresent());
            stage.report().note("the data is back");
            Instant restored = Instant.now();

            try (var dns = new Probe<>(this::isDnsBehindCatalog)) {
                register(NEW_ADDRESS);
                stage.until("the registration", this::isInCatalog);
                stage.report().figure("the service is in the catalog after the restore", restored, Instant.now());
                stage.faults().letPass(SETTLING);
                requireOnePrimary(former, current);
                Stage.require(twoPrimaries.count(true) == 0, "there are never two primaries");
                Duration wrong = dns.periodsOf(true).stream().reduce(Duration.ZERO, Duration::plus);
                stage.report().figure("DNS is wrong after the registration for", wrong, LONGEST_WRONG_DNS);
                stage.report()
                        .figure(
                                "the tag primary is on the primary",
                                String.valueOf(isTaggedAsPrimary(clients.getLast())));
            }
        }
    }

    private void requireOnePrimary(Patroni former, Patroni current) {
        stage.until(
                "a primary with the lock",
                () -> leads(former, clients.getFirst()) || leads(current, clients.getLast()));
        Patroni primary = former.isPrimary() ? former : current;
        Stage.require(primary.sql("SELECT count(*) FROM orders").equals(String.valueOf(ROWS)), "no row is lost");
        stage.report().note(primary + " is the primary, holds the lock, and has all rows");
    }

    private boolean leads(Patroni member, LocalAgent client) {
        String lock = "/v1/kv/service/" + Patroni.SERVICE + "/leader";
        return member.isPrimary()
                && server().get(lock).orElse("").contains("\"Session\"")
                && server().get(lock + "?raw").equals(Optional.of(client.spec().id()));
    }

    private void register(String address) {
        String body = "{\"Name\": \"%s\", \"Address\": \"%s\"}".formatted(MOVING, address);
        stage.until(
                "a client to take the service",
                () -> clients.getFirst().as("").put("/v1/agent/service/register", body) == 200);
    }

    private boolean isInCatalog() {
        return server().get("/v1/catalog/service/" + MOVING).orElse("").contains(NEW_ADDRESS);
    }

    private boolean isDnsBehindCatalog() {
        return isInCatalog() && !isDnsRight(NEW_ADDRESS);
    }

    /// Patroni's tags may stay those of the snapshot, as docs/applications.md says. DNS must follow the catalog.
    private boolean isDnsRight(String ofMoving) {
        LocalAgent tagged = isTaggedAsPrimary(clients.getLast()) ? clients.getLast() : clients.getFirst();
        String ofPrimary = tagged.spec().address();
        return clients.stream()
                .allMatch(client -> resolves(client, MOVING, ofMoving) && resolves(client, PRIMARY, ofPrimary));
    }

    private boolean isTaggedAsPrimary(LocalAgent client) {
        String path = "/v1/catalog/service/" + Patroni.SERVICE + "?tag=primary";
        return server().get(path).orElse("").contains(client.spec().id());
    }

    private static boolean resolves(LocalAgent client, String service, String address) {
        try {
            return Dns.resolve(service, client).equals(Optional.of(address));
        } catch (IOException e) {
            return false;
        }
    }

    private LocalAgent server() {
        return stage.servers().getFirst();
    }
}
