package consul.launcher.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.common.settings.MetadataSettings;
import consul.launcher.common.variable.Sourced;
import consul.launcher.host.metadata.Identity;
import consul.launcher.host.metadata.IdentityLookup;
import consul.launcher.host.metadata.IdentityResolver;
import consul.launcher.mockec2.Ec2Mock;
import consul.launcher.mockec2.Options;
import consul.launcher.testkit.Unchecked;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Which agents on an EC2 instance get that instance's name and address.
final class IdentityPlanTest {
    private static final String INSTANCE = "i-0123456789abcdef0";
    private static final String TASK = "0f9e8d7c6b5a49382716051423324150";

    /// An IPv6 address that is on an interface here.
    private static final String IPV6 = "::1";

    private static final String POD = "KUBERNETES_SERVICE_HOST=10.100.0.1";

    /// An instance's address that is on no interface here.
    private static final String ELSEWHERE = "198.51.100.9";

    private final CommandLine launcher = new CommandLine();

    @AutoClose
    private final Ec2Mock mock = Ec2Mock.start(Options.loopback());

    /// Short only where the token is known to be lost, so that a busy machine loses no answer.
    private Duration timeout = Duration.ofSeconds(30);

    @TempDir
    private Path home;

    @BeforeEach
    void beOnAnInstance() {
        launcher.unset.add("AWS_EC2_METADATA_SERVICE_ENDPOINT");
        launcher.identity = (settings, wanted) -> IdentityResolver.resolve(atMock(settings), wanted);
        set("CONSUL_DATA_DIR=" + home.resolve("data"), "CONSUL_CONFIG_DIR=" + home.resolve("config"));
        set("CONSUL_DISABLE_PERM_MGMT=1", "CONSUL_HTTP_ADDR=127.0.0.1:1");
        write("proc/self/status", Unchecked.read(Path.of("/proc/self/status")));
        write("proc/sys/kernel/hostname", "consul-0");
        write("sys/class/dmi/id/sys_vendor", "Amazon EC2");
    }

    /// The variable for the endpoint would be a sign of AWS.
    private MetadataSettings atMock(MetadataSettings given) {
        var endpoint =
                new Sourced<>(mock.endpoint("127.0.0.1"), given.ec2Endpoint().origin());
        return new MetadataSettings(
                given.mode(),
                endpoint,
                given.ec2Disabled(),
                given.v1Disabled(),
                timeout,
                given.attempts(),
                given.ecsEndpoint(),
                given.region(),
                given.probesFirst());
    }

    private void launch(String address, String imds) {
        mock.command("launch", "id=%s,caller=*,address=%s,imds=%s".formatted(INSTANCE, address, imds));
    }

    private void launchWithHopLimit() {
        launch(ELSEWHERE, "v2");
        mock.command("fault", "api=token,hang=true,times=-1");
        timeout = Duration.ofSeconds(2);
        set("AWS_METADATA_SERVICE_NUM_ATTEMPTS=1");
    }

    private void beATaskInAwsvpcMode() {
        mock.command("task", "id=" + TASK + ",network=awsvpc,address=10.0.2.61,ipv6=" + IPV6);
        set("ECS_CONTAINER_METADATA_URI_V4=" + mock.endpoint("127.0.0.1") + "/ecs/" + TASK);
    }

    private void write(String name, String lines) {
        Path file = home.resolve(name);
        Unchecked.io(() -> Files.createDirectories(file.getParent()));
        Unchecked.io(() -> Files.writeString(file, lines + "\n"));
    }

    /// @param members each as `NAME ADDRESS`, the agent itself first
    private void writeMembers(String... members) {
        List<String> lines =
                Stream.of(members).map(member -> "alive: " + member + ":8301").toList();
        write("data/serf/local.snapshot", String.join("\n", lines));
    }

    private void set(String... assignments) {
        for (String assignment : assignments) {
            String[] parts = assignment.split("=", 2);
            launcher.variables.put(parts[0], parts[1]);
        }
    }

    private String plan(int exitCode, String command) {
        assertEquals(exitCode, launcher.run(home, "", "plan", command.split(" ", -1)), launcher.err::toString);
        return launcher.out.toString();
    }

    /// The flags for name, address and instance, derived or given.
    private List<String> identity(String command) {
        return Pattern.compile("(?m)^ +(-(?:node=|advertise=|node-meta=instance-id:)\\S+)")
                .matcher(plan(0, command))
                .results()
                .map(flag -> flag.group(1))
                .toList();
    }

    private static List<String> ofInstance(String address) {
        return List.of("-node=" + INSTANCE, "-advertise=" + address, "-node-meta=instance-id:" + INSTANCE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "agent",
                "agent -server -bootstrap-expect=3",
                "agent -server -advertise=10.0.7.1",
                "agent -server -node=consul-0"
            })
    void leavesNameAndAddressToConsulInAPodWithAnAddressOfItsOwn(String command) {
        launch(ELSEWHERE, "v2");
        set(POD);

        List<String> given = Stream.of(command.split(" ", -1))
                .filter(word -> word.matches("-(node|advertise)=.*"))
                .toList();
        assertEquals(given, identity(command));
    }

    @ParameterizedTest
    @ValueSource(strings = {"agent -server", "agent -server -node=one -advertise=10.0.7.1", "consul agent -server"})
    void holdsNoBootstrapBackInAPodWithATag(String command) {
        launch(ELSEWHERE, "v2");
        set(POD, "TAG_KEY=Role", "TAG_VALUE=consul");

        String plan = plan(0, command + " -bootstrap-expect=3");

        assertFalse(plan.contains("bootstrap_expect=0") || plan.contains(INSTANCE), plan);
    }

    @Test
    void joinsByTagInTheRegionOfAPodsNode() {
        launch(ELSEWHERE, "v2");
        set(POD, "TAG_KEY=Role", "TAG_VALUE=consul");

        String plan = plan(0, "agent");

        assertTrue(plan.contains("region=eu-central-1"), plan);
    }

    @Test
    void startsAPodWithATagThatGetsNoMetadata() {
        launchWithHopLimit();
        set(POD, "TAG_KEY=Role", "TAG_VALUE=consul");

        assertEquals(List.of(), identity("agent -server"));
    }

    @Test
    void namesAPodWithItsNodesAddressAfterTheInstance() {
        launch("127.0.0.1", "v2");
        set(POD);

        assertEquals(ofInstance("127.0.0.1"), identity("agent -server"));
    }

    @Test
    void namesAPodThatAdvertisesItsNodesAddressAfterTheInstance() {
        launch(ELSEWHERE, "v2");
        set(POD);

        assertEquals(
                "-node=" + INSTANCE, identity("agent -advertise=" + ELSEWHERE).getFirst());
    }

    @Test
    void asksAgainInAPodIfARequestFails() {
        launch(ELSEWHERE, "v2");
        mock.command("fault", "api=token,status=503");
        set(POD);

        assertEquals(
                "-node=" + INSTANCE, identity("agent -advertise=" + ELSEWHERE).getFirst());
    }

    @Test
    void keepsTheInstancesNameOfAPodWhoseDataTheScriptHasCreated() {
        launch(ELSEWHERE, "v2");
        writeMembers("earlier-pod 10.0.7.1", INSTANCE + " 10.0.7.2");
        set(POD);

        assertEquals("-node=" + INSTANCE, identity("agent -advertise=10.0.7.3").getFirst());
    }

    @Test
    void doesNotTakeAServerOnEc2ForOneOnFargateIfARequestFails() {
        launch(ELSEWHERE, "v2");
        mock.command("fault", "api=token,status=503");
        beATaskInAwsvpcMode();
        set("AWS_EXECUTION_ENV=AWS_ECS_EC2");

        String plan = plan(0, "agent -server -bootstrap-expect=3");

        assertFalse(plan.contains("Fargate"), plan);
    }

    @Test
    void insistsOnMetadataInAPodWithItsNodesNetwork() {
        launch("127.0.0.1", "v2");
        mock.command("fault", "api=imds,status=500,times=-1");
        write("sys/class/net/eth0/device", "");
        set(POD);

        plan(69, "agent -server");
    }

    @Test
    void givesAPodTheInstancesIdentityOnRequest() {
        launch(ELSEWHERE, "v2");
        set(POD, "CONSUL_METADATA=ec2");

        assertEquals(ofInstance(ELSEWHERE), identity("agent -server"));
    }

    @ParameterizedTest
    @CsvSource({
        "data/launcher/owner, " + INSTANCE,
        "data/serf/local.snapshot, alive: " + INSTANCE + " " + ELSEWHERE + ":8301"
    })
    void keepsTheInstancesIdentityOfAPodWhoseDataHasIt(String file, String line) {
        launch(ELSEWHERE, "v2");
        write(file, line);
        set(POD);

        assertEquals(ofInstance(ELSEWHERE), identity("agent"));
    }

    @Test
    void keepsTheNodesAddressOfAPodThatHasAdvertisedIt() {
        launch(ELSEWHERE, "v2");
        writeMembers("web " + ELSEWHERE);
        set(POD);

        assertTrue(identity("agent -node=web").contains("-advertise=" + ELSEWHERE), launcher.out::toString);
    }

    /// The node has an agent of its own, which is among the members.
    @ParameterizedTest
    @CsvSource({"consul-0, agent", "web, agent -node=web"})
    void doesNotTakeAnotherMemberForThePodsFormerSelf(String formerName, String command) {
        launch(ELSEWHERE, "v2");
        writeMembers(formerName + " 10.0.7.1", INSTANCE + " " + ELSEWHERE);
        set(POD);

        assertFalse(identity(command).contains("-advertise=" + ELSEWHERE), launcher.out::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"hop limit", "turned off", "forbidden by a variable"})
    void startsAndWarnsOnceIfMetadataIsClosedAndOnlyTheDmiDataShowsAws(String how) {
        switch (how) {
            case "hop limit" -> launchWithHopLimit();
            case "turned off" -> launch(ELSEWHERE, "off");
            default -> set("AWS_EC2_METADATA_DISABLED=true");
        }

        assertEquals(List.of(), identity("agent -server -bootstrap-expect=1"));

        String plan = launcher.out.toString();
        String warnings = plan.substring(plan.indexOf("\nwarnings"));
        assertEquals(1, warnings.lines().filter(line -> line.contains("closed")).count(), plan);
    }

    @Test
    void keepsTheApiOnLoopbackInTheNetworkOfAHostWhoseMetadataIsClosed() {
        launch(ELSEWHERE, "off");
        write("sys/class/net/eth0/device", "");

        String plan = plan(0, "agent -server");

        assertFalse(plan.contains("-client=0.0.0.0"), plan);
    }

    @Test
    void insistsOnClosedMetadataIfATagShowsAws() {
        launch(ELSEWHERE, "off");
        set("TAG_KEY=Role", "TAG_VALUE=consul");

        plan(69, "agent -server");
    }

    @Test
    void insistsOnClosedMetadataIfTheDataIsAnInstances() {
        launch(ELSEWHERE, "off");
        writeMembers(INSTANCE + " " + ELSEWHERE);

        plan(69, "agent");
    }

    @Test
    void insistsOnMetadataThatIsOnlyBroken() {
        launch(ELSEWHERE, "v2");
        mock.command("fault", "api=token,status=503,times=-1");

        plan(69, "agent");
    }

    @Test
    void namesAContainerThatGetsMetadataAfterTheInstance() {
        launch(ELSEWHERE, "v2");

        assertEquals(ofInstance(ELSEWHERE), identity("agent -server"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"v2", "off"})
    void namesANewServerInAwsvpcModeAfterItsTask(String imds) {
        launch(ELSEWHERE, imds);
        beATaskInAwsvpcMode();

        assertEquals(
                List.of("-node=" + TASK, "-advertise=10.0.2.61"),
                identity("agent -server").subList(0, 2));
    }

    @ParameterizedTest
    @ValueSource(strings = {"TAG_KEY=Role TAG_VALUE=consul", "CONSUL_TERMINATION_HOOK=leave"})
    void namesAServerInAwsvpcModeAfterItsInstanceIfItHasATagOrAHook(String variables) {
        launch(ELSEWHERE, "v2");
        beATaskInAwsvpcMode();
        set(variables.split(" ", -1));

        assertEquals("-node=" + INSTANCE, identity("agent -server").getFirst());
    }

    @ParameterizedTest
    @CsvSource({"v2, " + INSTANCE, "off, " + INSTANCE, "v2, 5a4b3c2d", "off, 5a4b3c2d"})
    void keepsTheNameOfAServerWithDataInAwsvpcMode(String imds, String name) {
        launch(ELSEWHERE, imds);
        beATaskInAwsvpcMode();
        write("data/raft/peers.info", "");
        writeMembers(name + " 10.0.2.17", "i-0aaaaaaaaaaaaaaa1 10.0.2.18");

        assertEquals("-node=" + name, identity("agent -server").getFirst());
    }

    @Test
    void namesAServerInAwsvpcModeAfterItsInstanceIfItsDataHasLostTheName() {
        launch(ELSEWHERE, "v2");
        beATaskInAwsvpcMode();
        write("data/raft/peers.info", "");

        assertEquals("-node=" + INSTANCE, identity("agent -server").getFirst());
    }

    @Test
    void namesAnAgentAfterASlowInstanceWhoseDmiDataIsHidden() {
        write("sys/class/dmi/id/sys_vendor", "");
        launch(ELSEWHERE, "v2");
        mock.command("fault", "delay=600,times=-1");

        assertEquals(ofInstance(ELSEWHERE), identity("agent -server"));
    }

    @ParameterizedTest
    @CsvSource({
        "etc/resolv.conf, search lan, true",
        "etc/resolv.conf, search eu-west-1.compute.internal, false",
        "etc/resolv.conf, search ec2.internal, false",
        "sys/class/dmi/id/bios_version, 4.11.amazon, false",
        "data/launcher/owner, " + INSTANCE + ", false"
    })
    void probesTheServiceFirstOnlyIfNothingSpeaksOfAws(String file, String line, boolean probes) {
        write("sys/class/dmi/id/sys_vendor", "LENOVO");
        write(file, line);
        launcher.identity = (settings, _) -> {
            assertEquals(probes, settings.probesFirst());
            return new IdentityLookup.Found(Identity.unknown());
        };

        plan(0, "agent");
    }

    @ParameterizedTest
    @CsvSource({
        "-advertise=" + ELSEWHERE + ", 1",
        "-advertise=127.0.0.1, 0",
        "-node=web -advertise=" + ELSEWHERE + ", 0"
    })
    void warnsIfAPodWithHostPortsGetsNoMetadataForItsName(String flags, int warnings) {
        launch(ELSEWHERE, "v2");
        mock.command("fault", "api=token,status=503,times=-1");
        set(POD);

        String plan = plan(0, "agent " + flags);

        assertEquals(
                warnings,
                plan.lines()
                        .filter(line -> line.contains("CONSUL_METADATA=ec2"))
                        .count(),
                plan);
    }

    @ParameterizedTest
    @CsvSource({
        IPV6 + ", -bind=::, " + IPV6,
        IPV6 + ", -bind=[::], " + IPV6,
        IPV6 + ", -bind=0.0.0.0, " + ELSEWHERE,
        IPV6 + ", -bind=:: -serf-lan-bind=0.0.0.0, " + ELSEWHERE,
        "'', -bind=::, " + ELSEWHERE,
        "2001:db8::61, -bind=::, " + ELSEWHERE
    })
    void advertisesTheInstancesIpv6IfTheAgentListensThere(String ipv6, String flags, String expected) {
        mock.command("launch", "id=%s,caller=*,address=%s,ipv6=%s".formatted(INSTANCE, ELSEWHERE, ipv6));

        assertEquals(ofInstance(expected), identity("agent " + flags));
    }

    /// Bound to `::`, it answers at that address too, and would take itself for the cluster.
    @ParameterizedTest
    @ValueSource(strings = {"agent", "agent -server", "agent -server -node=one"})
    void leavesOutItsOwnIpv4FromTheJoinIfItAdvertisesIpv6(String command) {
        mock.command("launch", "id=%s,caller=*,address=%s,ipv6=%s".formatted(INSTANCE, ELSEWHERE, IPV6));
        set("CONSUL_RETRY_JOIN=" + ELSEWHERE + " 127.0.0.9", "TAG_KEY=consul", "TAG_VALUE=main");

        String plan = plan(0, command + " -bind=::");

        assertTrue(plan.contains("-advertise=" + IPV6), plan);
        assertTrue(plan.contains("-retry-join " + ELSEWHERE + " not passed: it is this agent's own address"), plan);
        assertFalse(plan.contains("127.0.0.9 not passed"), plan);
    }

    @ParameterizedTest
    @CsvSource({"Address, 10.0.2.61, 10.0.2.61", "Address, " + IPV6 + ", " + IPV6, "Other, none, 10.0.2.61"})
    void keepsTheAddressOfAServerThatHasLostSerfsFile(String key, String registered, String expected)
            throws IOException {
        launch(ELSEWHERE, "off");
        beATaskInAwsvpcMode();
        write("data/node-id", "own");
        write("data/raft/raft.db", "");
        // A registration in the catalog, as MessagePack's short strings.
        String registration = Stream.of(key, registered, "Datacenter", "dc1", "ID", "own", "Node", "one")
                .map(text -> (char) (0xa0 + text.length()) + text)
                .collect(Collectors.joining());
        Files.writeString(home.resolve("data/raft/raft.db"), registration, StandardCharsets.ISO_8859_1);

        assertEquals(List.of("-node=one", "-advertise=" + expected), identity("agent -server -bind=::"));
    }

    @ParameterizedTest
    @CsvSource({"10.0.2.61, 10.0.2.61, true", "10.0.2.17, " + IPV6 + ", false", "[" + IPV6 + "], " + IPV6 + ", false"})
    void advertisesATasksIpv6UnlessTheServersDataHasItsIpv4(String stored, String expected, boolean warns) {
        launch(ELSEWHERE, "off");
        beATaskInAwsvpcMode();
        write("data/raft/peers.info", "");
        writeMembers("one " + stored);

        assertEquals(List.of("-node=one", "-advertise=" + expected), identity("agent -server -bind=::"));
        assertEquals(warns, launcher.out.has("give -advertise=" + IPV6), launcher.out::toString);
    }

    /// Under the same name at another address it would lose serf's name conflict, and its gossip would end.
    @ParameterizedTest
    @CsvSource({
        "'',        alive: " + INSTANCE + " V4:8301,                           true",
        "-node=one, alive: one V4:8301,                                        true",
        "-node=one, alive: one V4:8301;leave;alive: one V4:8301,               true",
        "-node=one, alive: one V4:8301;leave,                                  false",
        "-node=one, alive: one [V6]:8301;alive: " + INSTANCE + " V4:8311,      false"
    })
    void keepsTheIpv4OfAClientThatIsStillAMemberThere(String flags, String serfLines, boolean keeps) {
        mock.command("launch", "id=%s,caller=*,address=%s,ipv6=%s".formatted(INSTANCE, ELSEWHERE, IPV6));
        String members = serfLines.replace("V4", ELSEWHERE).replace("V6", IPV6);
        write("data/serf/local.snapshot", members.replace(';', '\n'));

        String plan = plan(0, "agent -bind=:: " + flags);

        assertTrue(plan.contains("-advertise=" + (keeps ? ELSEWHERE : IPV6) + " "), plan);
        assertEquals(keeps, plan.contains("give -advertise=" + IPV6), plan);
    }

    @ParameterizedTest
    @CsvSource({
        "with-instance, agent,         other 10.0.2.17,        " + ELSEWHERE,
        "never,         agent,         other 10.0.2.17,        " + ELSEWHERE,
        "with-instance, agent,         one [" + IPV6 + "],     " + IPV6,
        "always,        agent,         other 10.0.2.17,        " + IPV6,
        "with-instance, agent -server, other 10.0.2.17,        " + IPV6
    })
    void advertisesIpv4ForANewClientThatStaysAMemberWhenItStops(
            String leave, String command, String member, String expected) {
        mock.command("launch", "id=%s,caller=*,address=%s,ipv6=%s".formatted(INSTANCE, ELSEWHERE, IPV6));
        set("CONSUL_LEAVE=" + leave);
        writeMembers(member);

        String plan = plan(0, command + " -bind=:: -node=one");

        assertTrue(plan.contains("-advertise=" + expected + " "), plan);
    }

    @ParameterizedTest
    @ValueSource(strings = {"pod", "container", "task"})
    void doctorMissesNoMetadataThatTheAgentDoesWithout(String place) {
        launch(ELSEWHERE, "off");
        switch (place) {
            case "pod" -> set(POD);
            case "task" -> beATaskInAwsvpcMode();
            default -> {}
        }

        launcher.run(home, "", "doctor", "agent", "-server");

        assertFalse(launcher.out.toString().contains("came back: 403"), launcher.out::toString);
    }
}
