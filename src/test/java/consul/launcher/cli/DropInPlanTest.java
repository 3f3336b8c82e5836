package consul.launcher.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.host.metadata.Identity;
import consul.launcher.host.metadata.IdentityLookup;
import consul.launcher.testkit.Unchecked;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What `plan` and `doctor` make of set-ups that were written for the official script or 0.12.0.
final class DropInPlanTest {
    private static final String ECS = "ECS_CONTAINER_METADATA_URI_V4=http://127.0.0.1:1";

    private final CommandLine launcher = new CommandLine();

    @TempDir
    private Path home;

    @BeforeEach
    void beALaptop() {
        launcher.unset.add("AWS_EC2_METADATA_SERVICE_ENDPOINT");
        launcher.variables.put("CONSUL_DATA_DIR", home.resolve("data").toString());
        launcher.variables.put("CONSUL_CONFIG_DIR", home.resolve("config").toString());
        set("CONSUL_DISABLE_PERM_MGMT=1 AWS_REGION=eu-west-1 CONSUL_HTTP_ADDR=127.0.0.1:1");
        write("proc/self/status", Unchecked.read(Path.of("/proc/self/status")));
        write("sys/class/dmi/id/sys_vendor", "LENOVO");
    }

    private void write(String name, String line) {
        Path file = home.resolve(name);
        Unchecked.io(() -> Files.createDirectories(file.getParent()));
        Unchecked.io(() -> Files.writeString(file, line + "\n"));
    }

    private void set(String assignments) {
        for (String assignment : assignments.split(" ", -1)) {
            String[] parts = assignment.split("=", 2);
            launcher.variables.put(parts[0], parts[1]);
            launcher.unset.remove(parts[0]);
        }
    }

    private String plan(int exitCode, String... arguments) {
        assertEquals(exitCode, launcher.run(home, "", "plan", arguments), launcher.err::toString);
        return launcher.out.toString() + launcher.err;
    }

    private static void assertWarns(String text, String plan) {
        assertTrue(
                Stream.of(plan.split("\n\n", -1)).anyMatch(part -> part.startsWith("warnings") && part.contains(text)),
                plan);
    }

    @Test
    void leavesNameAndAddressToConsulWithoutASignOfAwsAndSaysSoInOneLine() {
        String plan = plan(0, "agent", "-server", "-bootstrap-expect=1");

        List<String> lines = plan.lines()
                .filter(line -> line.matches(".*(-node|-advertise|metadata).*"))
                .toList();
        assertEquals(1, lines.size(), plan);
        assertTrue(lines.getFirst().contains("no sign of AWS"), plan);
    }

    /// A host's network has a network device, or Docker's bridge.
    @ParameterizedTest
    @CsvSource({
        "device, agent -retry-join=192.0.2.1",
        "device, agent -server -bootstrap-expect=1",
        "device, agent -server -node=one -advertise=192.0.2.7",
        "device, agent -node=one -advertise=192.0.2.7 -retry-join=provider=aws",
        "bridge, agent -retry-join=192.0.2.1"
    })
    void keepsTheApiOnLoopbackInTheNetworkOfAHostOutsideAws(String sign, String command) {
        answerWhatNeedsNoRequest();
        write("sys/class/net/eth0/" + sign, "");

        String plan = plan(0, command.split(" ", -1));

        assertFalse(plan.contains("-client=0.0.0.0"), plan);
        assertTrue(plan.contains("the API stays on 127.0.0.1"), plan);
    }

    @Test
    void opensTheApiOfAContainerOnABridgeOutsideAws() {
        write("sys/class/net/eth0/address", "02:42:ac:11:00:02");

        String plan = plan(0, "agent", "-server", "-bootstrap-expect=1");

        assertTrue(plan.contains("-client=0.0.0.0"), plan);
        assertFalse(plan.contains("API is open"), plan);
    }

    @Test
    void opensTheApiOfAServerOnEc2ThatNeedsNoMetadata() {
        answerWhatNeedsNoRequest();
        write("sys/class/net/eth0/device", "");
        write("sys/class/dmi/id/sys_vendor", "Amazon EC2");

        String plan = plan(0, "agent", "-server", "-node=one", "-advertise=192.0.2.7");

        assertTrue(plan.contains("-client=0.0.0.0"), plan);
    }

    @ParameterizedTest
    @ValueSource(strings = {"-server", "-retry-join=192.0.2.1"})
    void warnsOfTheOpenApiInAHostsNetworkIfMetadataIsTurnedOff(String flag) {
        launcher.identity = (_, _) -> new IdentityLookup.Found(Identity.unknown());
        set("CONSUL_METADATA=none");
        write("sys/class/net/eth0/device", "");

        String plan = plan(0, "agent", flag);

        assertTrue(plan.contains("-client=0.0.0.0"), plan);
        assertWarns("the HTTP API is open on every interface", plan);
    }

    /// As the real lookup does for an agent with its own name and address.
    private void answerWhatNeedsNoRequest() {
        IdentityLookup silent = launcher.identity;
        launcher.identity = (settings, wanted) ->
                wanted.isEmpty() ? new IdentityLookup.Found(Identity.unknown()) : silent.find(settings, wanted);
    }

    @Test
    void doctorMissesNoMetadataWithoutASignOfAws() {
        launcher.run(home, "", "doctor", "agent", "-server");

        assertTrue(
                launcher.out.toString().lines().anyMatch(line -> line.matches(".*- .*no sign of AWS.*")),
                launcher.out::toString);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CONSUL_METADATA=ec2",
                "CONSUL_METADATA=ecs",
                ECS,
                "AWS_EXECUTION_ENV=AWS_ECS_EC2",
                "TAG_KEY=Role TAG_VALUE=consul",
                "CONSUL_LAUNCH_HOOK=launch",
                "AWS_EC2_METADATA_SERVICE_ENDPOINT=http://127.0.0.1:1",
                "AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE=IPv6"
            })
    void insistsOnMetadataIfAVariableIsASignOfAws(String variables) {
        set(variables);

        plan(69, "agent", "-server");
    }

    @Test
    void insistsOnMetadataIfConsulSearchesEc2() {
        plan(69, "agent", "-retry-join", "provider=aws tag_key=Role tag_value=consul-?");
    }

    @ParameterizedTest
    @CsvSource({
        "sys/class/dmi/id/sys_vendor, Amazon EC2",
        "sys/class/dmi/id/bios_version, 4.11.amazon",
        "data/launcher/owner, i-0123456789abcdef0",
        "data/serf/local.snapshot, alive: i-0123456789abcdef0 10.0.0.9:8301"
    })
    void insistsOnMetadataIfAFileIsASignOfAws(String file, String line) {
        write(file, line);

        plan(69, "agent");
    }

    @Test
    void namesBothTagsIfConsulJoinsAnotherThanTheLaunchers() {
        launcher.identity = (_, _) -> new IdentityLookup.Found(Identity.unknown());
        set("TAG_KEY=team TAG_VALUE=consul");

        String plan = plan(0, "agent", "-server", "-retry-join", "provider=aws tag_key=team-ecs tag_value=consul");

        assertWarns("Consul joins the tag team-ecs=consul", plan);
        assertWarns("the launcher watches team=consul", plan);
    }

    @Test
    void acceptsTheLaunchersTagBesideSeveralOfConsul() {
        launcher.identity = (_, _) -> new IdentityLookup.Found(Identity.unknown());
        set("TAG_KEY=team TAG_VALUE=consul");
        String join = "-retry-join=provider=aws tag_key=zone tag_value=";

        String plan = plan(0, "agent", "-server", join + "a", join + "b");

        assertFalse(plan.contains("Consul joins the tag"), plan);
    }

    @Test
    void refusesTheImagesOwnCommandForAClustersServerInEcs() {
        launcher.identity = (_, _) -> new IdentityLookup.Found(Identity.unknown());
        set(ECS + " CONSUL_SERVER=true BOOTSTRAP_EXPECT=3");

        String said = plan(78, "agent", "-dev", "-client", "0.0.0.0");

        assertTrue(said.contains("\"command\": [\"agent\"]"), said);
    }

    @ParameterizedTest
    @CsvSource({
        "CONSUL_SERVER=true BOOTSTRAP_EXPECT=3, agent -dev -client 0.0.0.0",
        ECS + " CONSUL_SERVER=true BOOTSTRAP_EXPECT=3, agent -dev",
        ECS + " CONSUL_SERVER=true BOOTSTRAP_EXPECT=1, agent -dev -client 0.0.0.0",
        ECS + " TAG_KEY=Role TAG_VALUE=consul, agent -dev -client 0.0.0.0"
    })
    void runsAnyOtherDevAgentAndWarnsOfAClustersVariables(String variables, String command) {
        launcher.identity = (_, _) -> new IdentityLookup.Found(Identity.unknown());
        set(variables);

        assertWarns("-dev keeps no data", plan(0, command.split(" ", -1)));
    }

    @Test
    void onlyWarnsOfAnEmptyTokenInTheUsersFile() {
        launcher.identity = (_, _) -> new IdentityLookup.Found(Identity.unknown());
        set("CONSUL_ACL_AGENT_TOKEN=" + UUID.randomUUID());
        write("config/tokens.json", "{\"acl\": {\"tokens\": {\"agent\": \"\"}}}");

        assertWarns("is empty, which undoes", plan(0, "agent"));
    }
}
