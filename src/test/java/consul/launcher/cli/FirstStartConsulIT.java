package consul.launcher.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Subnet;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What the commands say of real agents after an ordinary mistake at their first start.
@Tag("slow")
final class FirstStartConsulIT {

    private static final Map<String, String> NOBODY_TO_JOIN = Map.of("CONSUL_RETRY_JOIN", "");

    @TempDir
    private Path directory;

    private final Subnet subnet = Subnet.reserve();
    private LocalCluster cluster;

    @BeforeEach
    void openCluster() {
        cluster = LocalCluster.ofBuiltLauncher(directory, List.of(subnet.address(11)));
    }

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    @Test
    void allNameTooFewServersWithNobodyToJoin() {
        Map<String, String> outsideAws = Map.of("CONSUL_RETRY_JOIN", "", "CONSUL_METADATA", "none");
        LocalAgent server = server(11, outsideAws, "-node=only", "-bootstrap-expect=3");
        String cause = "1 of the 3 expected servers has joined (only), and this one has nobody to join";

        String doctor = awaitDoctor(server, cause);
        String lastWords =
                cluster.ask(server, "wait", "--timeout", "20s").exits(1).stderr();
        server.awaitLog("no leader yet: " + cause);
        String recovery = await(server, "no recovery: no server in gossip holds raft state", "recovery", "status");

        assertFalse(doctor.contains("security group"), doctor);
        assertTrue(lastWords.contains(cause), lastWords);
        assertTrue(recovery.matches("(?s)no leader: this cluster never had a leader.*\\Q" + cause + "\\E.*"), recovery);
        assertFalse(recovery.contains("raft/peers.json"), recovery);
    }

    @Test
    void countsServersWithAclsAndTlsThatFindEachOtherByTag() {
        Map<String, String> variables = cluster.variables("", subnet.addresses(11, 12));
        variables.putAll(ClusterSecrets.all(cluster));
        variables.put("BOOTSTRAP_EXPECT", "3");
        server(11, variables);

        awaitDoctor(server(12, variables), "2 of the 3 expected servers have joined");
    }

    @Test
    void namesTheServerThatExpectsAnotherNumber() {
        server(11, Map.of("BOOTSTRAP_EXPECT", "3"), "-node=a");
        LocalAgent other = server(12, Map.of("BOOTSTRAP_EXPECT", "2"), "-node=b");

        awaitDoctor(other, "the servers differ in -bootstrap-expect: a has 3, b has 2");
    }

    @Test
    void doesNotCallServersMissingThatRunBesideOneThatHasJoinedItself() {
        List<String> join = List.of("-retry-join=" + subnet.address(11), "-retry-join=" + subnet.address(12));
        String[] arguments = {join.getFirst(), join.getLast(), "-bootstrap-expect=3"};
        server(11, Map.of("CONSUL_ENCRYPT", "FirstKey0123FirstKey0123FirstKey"), arguments);

        LocalAgent other = server(12, Map.of("CONSUL_ENCRYPT", "OtherKey0123OtherKey0123OtherKey"), arguments);

        awaitDoctor(other, "Other servers run at " + subnet.address(11) + ", but it has joined only itself");
    }

    @Test
    void passesOnWhyServersRefuseEachOthersCertificate() {
        for (int number : List.of(11, 12)) {
            Map<String, String> own = new TreeMap<>(ClusterSecrets.certificates(cluster));
            own.put("BOOTSTRAP_EXPECT", "2");
            server(number, own);
        }

        awaitDoctor(cluster.agents().getLast(), "certificate signed by unknown authority");
    }

    @Test
    void namesServersInBootstrapMode() {
        server(11, Map.of(), "-node=a");
        LocalAgent other = server(12, Map.of(), "-node=b");

        String said = awaitDoctor(other, "the servers a, b are all in bootstrap mode");

        assertFalse(said.contains("CONSUL_ENCRYPT) keeps"), said);
    }

    @Test
    void namesAClientWithNobodyToJoinAndJoinsNobody() {
        LocalAgent server = server(11, Map.of());
        LocalAgent client = client(21, NOBODY_TO_JOIN);

        awaitDoctor(client, "this client knows no server, and has nobody to join");

        assertEquals(Optional.empty(), server.statusOf(client.spec().id()));
    }

    @Test
    void namesBothDatacenters() {
        server(11, Map.of(), "-datacenter=shop");

        String said = awaitDoctor(client(21, Map.of()), "part of wrong datacenter 'shop'");

        assertTrue(said.contains("it is in datacenter dc1"), said);
    }

    @Test
    void namesBothDatacentersForAClientThatWaitsForItsCertificate() {
        Map<String, String> tls = ClusterSecrets.certificates(cluster);
        server(11, tls);

        LocalAgent client = client(21, Map.of("CONSUL_TLS_CA", tls.get("CONSUL_TLS_CA")), "-datacenter=shop");

        awaitDoctor(
                client,
                "it is in datacenter shop, and the server at " + subnet.address(11)
                        + ":8300 has a certificate for datacenter dc1");
    }

    @ParameterizedTest
    @CsvSource({"5, hasn't done", "20, only 16 of its addresses were checked"})
    void blamesNoPortIfOtherInstancesAreListedBeforeAServerWithoutALeader(int others, String expected) {
        Map<String, String> tls = ClusterSecrets.certificates(cluster);
        server(11, tls, "-bootstrap-expect=3");
        Stream<String> closed = IntStream.range(100, 100 + others).mapToObj(subnet::address);
        String join = Stream.concat(closed, Stream.of(subnet.address(11))).collect(Collectors.joining(" "));

        LocalAgent client = client(21, Map.of("CONSUL_TLS_CA", tls.get("CONSUL_TLS_CA"), "CONSUL_RETRY_JOIN", join));

        assertFalse(awaitDoctor(client, expected).contains("no server can be reached"));
    }

    @Test
    void namesAServerWithoutTlsToAClientThatWaitsForItsCertificate() {
        String authority = ClusterSecrets.certificates(cluster).get("CONSUL_TLS_CA");
        server(11, Map.of());
        cluster.awaitFormed();

        awaitDoctor(client(21, Map.of("CONSUL_TLS_CA", authority)), subnet.address(11) + ":8300 has no TLS");
    }

    @Test
    void statusTellsAClusterThatIsBeingSecuredFromASecureOne() {
        Map<String, String> variables = new TreeMap<>(ClusterSecrets.all(cluster));
        variables.put("CONSUL_ACL_POLICY", "allow");
        variables.put("CONSUL_TLS_VERIFY", "none");

        await(server(11, variables), "ACLs on (anybody can write), TLS on (not required)", "status");
    }

    @Test
    void passesOnConsulsReasonForAWrongPort() {
        server(11, Map.of());
        String api = subnet.address(11) + ":8500";

        // Consul 2.0.2 changed the case of the first word, "failed".
        String said = awaitDoctor(client(21, Map.of("CONSUL_RETRY_JOIN", api)), " to join " + subnet.address(11));

        assertTrue(said.contains("8301 by default, and not 8500"), said);
    }

    @Test
    void namesAnAdvertisedAddressThatTheClientCannotReach() {
        server(11, Map.of(), "-node=a", "-advertise=" + subnet.address(99));

        awaitDoctor(client(21, Map.of()), "the address that it advertises: a at " + subnet.address(99) + ":8300");
    }

    @Test
    void namesTlsOnTheServersOnly() {
        server(11, ClusterSecrets.certificates(cluster), "-node=a");

        awaitDoctor(client(21, Map.of()), "the servers (a) have TLS, and this client has none");
    }

    @Test
    void takesNoOutageForAFirstStartThoughTheSurvivorsApiIsClosed() {
        Map<String, String> three = Map.of("BOOTSTRAP_EXPECT", "3");
        LocalAgent survivor = server(11, three, "-http-port=8599");
        List<LocalAgent> lost = List.of(server(12, three), server(13, three));
        LocalAgent client = client(21, Map.of("CONSUL_LAUNCHER_MODE", "exec"));
        LocalCluster.until(survivor::logTail, () -> client.leader().isPresent() && hasHeardOfALeader(client));
        lost.forEach(LocalAgent::kill);
        LocalAgent replacement = server(14, three);
        replacement.awaitStatus(survivor.spec().id(), "alive");

        for (LocalAgent agent : List.of(replacement, client)) {
            String said = awaitDoctor(agent, "leader      problem");

            assertFalse(said.matches("(?s).*(expected servers|advertise|never had).*"), said);
        }
    }

    @Test
    void doesNotBlameTheCertificateOfAClientWhoseApiIsElsewhere() {
        Map<String, String> tls = ClusterSecrets.certificates(cluster);
        server(11, tls);
        String elsewhere = subnet.address(21) + ":8599";
        Map<String, String> variables = Map.of(
                "CONSUL_TLS_CA",
                tls.get("CONSUL_TLS_CA"),
                "CONSUL_LAUNCHER_MODE",
                "exec",
                "CONSUL_HTTP_ADDR",
                elsewhere);
        LocalAgent client = client(21, variables);
        cluster.awaitFormed();

        String said = cluster.ask(client, "doctor").exits(1).stdout();

        assertTrue(said.contains("is set to http://" + elsewhere + ", but the agent listens at"), said);
    }

    @Test
    void warnsOfACriticalCheckAndOfMaintenanceMode() {
        LocalAgent server = server(11, Map.of());
        cluster.awaitFormed();
        String check = "{\"HTTP\": \"http://" + subnet.address(99) + ":1/s3cret?token=s3cret\", \"Interval\": \"1s\"}";
        server.put("/v1/agent/service/register", "{\"Name\": \"web\", \"Check\": " + check + "}");
        server.put("/v1/agent/service/register", "{\"Name\": \"api\"}");
        server.put("/v1/agent/service/maintenance/api?enable=true&reason=s3cret", "");

        awaitDoctor(server, "lookups miss the service web, since its check service:web is critical");
        String said = cluster.ask(server, "doctor").exits(0).stdout();

        assertTrue(said.contains("connection refused"), said);
        assertTrue(said.contains("service api, since its maintenance mode is on"), said);
        assertFalse(said.contains("s3cret"), said);
    }

    @Test
    void theVerdictNamesWhatAClientWithoutATokenCouldNotCheck() {
        Map<String, String> acls = new TreeMap<>(ClusterSecrets.tokens());
        acls.put("CONSUL_ACL_POLICY", "deny");
        ClusterSecrets.startServer(cluster, spec(LocalAgent.Role.SERVER, 11), acls);

        LocalAgent client = client(21, Map.of(), "-hcl=acl{enabled=true, default_policy=\"deny\"}");

        awaitDoctor(client, "verdict: passed; not checked: writes, catalog, checks, dns");
    }

    private LocalAgent server(int number, Map<String, String> variables, String... arguments) {
        return start(spec(LocalAgent.Role.SERVER, number), variables, arguments);
    }

    private LocalAgent client(int number, Map<String, String> variables, String... arguments) {
        return start(spec(LocalAgent.Role.CLIENT, number), variables, arguments);
    }

    private LocalAgent.Spec spec(LocalAgent.Role role, int number) {
        String id = "i-0af000000000000" + number;
        String address = subnet.address(number);
        return role == LocalAgent.Role.SERVER
                ? LocalAgent.Spec.server(id, address)
                : LocalAgent.Spec.client(id, address);
    }

    private LocalAgent start(LocalAgent.Spec spec, Map<String, String> variables, String... arguments) {
        LocalAgent agent = cluster.start(spec, variables, arguments);
        // Until its Consul runs, a command would ask another agent of this machine.
        LocalCluster.until(
                agent::logTail,
                () -> !agent.processes("consul").isEmpty() && agent.log().contains("==> "));
        return agent;
    }

    /// The gossip event of the first leader comes after its election, and is lost if that leader is killed at once.
    private static boolean hasHeardOfALeader(LocalAgent agent) throws IOException {
        JsonNode self = new ObjectMapper().readTree(agent.get("/v1/agent/self").orElse("{}"));
        return self.at("/Stats/serf_lan/event_time").asInt() > 1;
    }

    private String awaitDoctor(LocalAgent agent, String text) {
        return await(agent, text, "doctor");
    }

    private String await(LocalAgent agent, String text, String... command) {
        var last = new AtomicReference<>("");
        return LocalCluster.value(() -> "'" + text + "' in " + last.get(), () -> {
            last.set(cluster.ask(agent, command).stdout());
            return Optional.of(last.get()).filter(said -> said.contains(text));
        });
    }
}
