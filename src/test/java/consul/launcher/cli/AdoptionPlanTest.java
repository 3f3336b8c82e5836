package consul.launcher.cli;

import static consul.launcher.testkit.Unchecked.io;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.common.variable.Origin;
import consul.launcher.common.variable.Sourced;
import consul.launcher.host.metadata.Identity;
import consul.launcher.host.metadata.IdentityLookup;
import consul.launcher.host.metadata.NetworkMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The plan for an agent of a cluster that exists already.
final class AdoptionPlanTest {

    private static final String INSTANCE = "i-0123456789abcdef0";
    private static final String BY_TAG = "provider=aws tag_key=Role tag_value=consul";

    private final CommandLine launcher = new CommandLine();

    @TempDir
    private Path home;

    @BeforeEach
    void setUp() {
        Identity instance = CommandLine.instance(INSTANCE, "eu-west-1", NetworkMode.HOST)
                .withNodeMeta("instance-id", new Sourced<>(INSTANCE, Origin.metadata("EC2 instance-id")));
        launcher.identity = (_, wanted) -> new IdentityLookup.Found(wanted.isEmpty() ? Identity.unknown() : instance);
        launcher.variables.put("CONSUL_DATA_DIR", home.resolve("data").toString());
        launcher.variables.put("CONSUL_CONFIG_DIR", home.resolve("config").toString());
        launcher.variables.put("CONSUL_DISABLE_PERM_MGMT", "1");
        write("proc/self/status", io(() -> Files.readString(Path.of("/proc/self/status"))));
        write("proc/sys/kernel/hostname", "host\n");
    }

    private void write(String name, String text) {
        Path file = home.resolve(name);
        io(() -> Files.createDirectories(file.getParent()));
        io(() -> Files.writeString(file, text));
    }

    /// @param lines of serf's file, with `;` for a line's end and `COMPACTED` for the clocks that a compaction writes
    private void serverData(String lines) {
        write("data/raft/raft.db", "");
        write(
                "data/serf/local.snapshot",
                lines.replace("COMPACTED", "clock: 9;event-clock: 1;query-clock: 0")
                        .replace(';', '\n'));
    }

    private String plan(String... arguments) {
        assertEquals(0, launcher.run(home, "", "plan", arguments), launcher.err::toString);
        return launcher.out.toString();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            alive: a 10.0.0.9:8301;alive: b 10.0.0.2:8301;clock: 3;         | a
            alive: a 10.0.0.9:8301;alive: b 10.0.0.2:8301;leave;            | a
            alive: a 10.0.0.1:8301;alive: b 10.0.0.2:8301;                  | a
            alive: a [fd00::1]:8301;alive: b [fd00::2]:8301;                | a
            alive: a 10.0.0.9:8301;alive: torn 10.0.0.9:83                  | a
            alive: a 10.0.0.9:8301;clock: 3;alive: renamed 10.0.0.9:8301;   | renamed
            alive: a 10.0.0.9:8301;alive: b 10.0.0.9:8301;not-alive: b;     | a
            alive: b 10.0.0.2:8301;alive: a.example 10.0.0.9:8301;COMPACTED; | a.example
            """)
    void keepsTheNameOfAServerAndSaysWhereItIsFrom(String serf, String name) {
        serverData(serf);

        String plan = plan("agent", "-server").replaceAll(" +", " ");

        assertTrue(plan.contains("-node=" + name + " data in " + home + "/data/serf/local.snapshot"), plan);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ;                                                        | can't be read
            alive: a 10.0.                                           | can't be read
            alive: b 10.0.0.2:8301;alive: a 10.0.0.1:8301;COMPACTED; | can't be read
            alive: b 10.0.0.9:8301;alive: a 10.0.0.9:8301;COMPACTED; | may be a or b
            alive: a 10.0.0.1:8301;alive: b 10.0.0.9:8301;           | may be a or b
            """)
    void warnsWhereTheNameOfAServerIsNotKnown(String serf, String finding) {
        serverData(serf);

        plan("agent", "-server");

        launcher.out.assertHas("its node name " + finding);
        launcher.out.assertHas("It starts as " + INSTANCE);
    }

    @Test
    void warnsWhereTheUserRenamesAServer() {
        serverData("alive: a 10.0.0.9:8301;");

        plan("agent", "-server", "-node=b");

        launcher.out.assertHas("the argument -node renames this server from a");
    }

    /// As on the way back from an upgrade. A copy of another server's disk has that server's address.
    @ParameterizedTest
    @CsvSource({"10.0.0.9, a", "10.0.0.1, " + INSTANCE})
    void keepsTheNameOfAServerWhoseRaftDataWasSetAside(String address, String name) {
        write("data/node-id", "0a0a0a0a-0000-4000-8000-000000000001");
        write("data/serf/local.snapshot", "alive: a " + address + ":8301\nalive: b 10.0.0.2:8301\n");

        plan("agent", "-server");

        launcher.out.assertHas("-node=" + name + " ");
    }

    @Test
    void namesAServerWithoutRaftDataAfterItsInstance() {
        write("data/serf/local.snapshot", "alive: a 10.0.0.9:8301\n");

        plan("agent", "-server");

        launcher.out.assertHas("-node=" + INSTANCE);
    }

    @ParameterizedTest
    @CsvSource({"host, host", "another-task, " + INSTANCE})
    void keepsTheNameOfAClientOnlyIfItIsTheHostName(String before, String after) {
        write("data/serf/local.snapshot", "alive: " + before + " 10.0.0.9:8301\nleave\n");

        plan("agent");

        launcher.out.assertHas("-node=" + after + " ");
    }

    @ParameterizedTest
    @CsvSource({"-ui, true", "-datacenter=other, true", "-datacenter=PROD, false"})
    void warnsOfDataOfAnotherDatacenter(String flag, boolean warns) {
        serverData("alive: a 10.0.0.9:8301;");
        write("data/serf/remote.snapshot", "alive: a.prod 10.0.0.9:8302\nalive: a.other 10.1.0.9:8302\n");

        String plan = plan("agent", "-server", flag);

        assertEquals(warns, plan.contains("is of datacenter prod, but this server starts in"), plan);
    }

    @Test
    void takesTheTagFromAnArgument() {
        launcher.variables.put("CONSUL_QUORUM_RECOVERY", "auto");

        String plan = plan("agent", "-server", "-retry-join", BY_TAG, "-retry-join=10.0.0.1");

        launcher.out.assertHas("the servers' tag is Role=consul, from the argument -retry-join");
        assertFalse(plan.contains("recovers nothing"), plan);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a.json | {"retry_join": ["provider=aws tag_key=\\"my role\\" tag_value = consul", "10.0.0.1"]}
            a.hcl  | retry_join = ["tag_value=consul tag_key=\\"my role\\" provider=aws", "10.0.0.1"]
            """)
    void takesTheTagFromAFile(String name, String text) {
        write("config/" + name, text);

        plan("agent");

        launcher.out.assertHas("the servers' tag is my role=consul, from retry_join in " + home + "/config/" + name);
    }

    @ParameterizedTest
    @ValueSource(strings = {"tag_value=con*", "tag_value=other", "tag_value=consul region=us-east-1"})
    void takesNoTagThatCoversOnlyAPartOfTheServers(String second) {
        plan("agent", "-retry-join", BY_TAG, "-retry-join", "provider=aws tag_key=Role " + second);

        launcher.out.assertHas("can't take the servers' tag");
    }

    @Test
    void takesNoTagOfEcsTasks() {
        assertFalse(plan("agent", "-retry-join", BY_TAG + " service=ecs").contains("servers' tag"));
    }

    @Test
    void tellsTheInstanceOfAServerWhoseNameAndAddressAreGiven() {
        plan("agent", "-server", "-node=a", "-advertise=10.0.0.9", "-retry-join", BY_TAG);

        launcher.out.assertHas("-node-meta=instance-id:" + INSTANCE);
    }

    @Test
    void passesAPatternInTheTagToConsul() {
        launcher.variables.putAll(Map.of("TAG_KEY", "Role", "TAG_VALUE", "prod*"));

        plan("agent");

        launcher.out.assertHas("tag_value=prod* ");
    }

    @Test
    void namesTheServiceAndAddressTypeThatConsulWouldComplainOf() {
        launcher.variables.putAll(Map.of("TAG_KEY", "Role", "TAG_VALUE", "consul"));

        plan("agent");

        launcher.out.assertHas(BY_TAG + " service=ec2 addr_type=private_v4");
    }

    @ParameterizedTest
    @CsvSource({
        "-ui, true",
        "-retry-max=5, false",
        "-hcl=retry_interval=\"9s\", false",
        "-retry-join=" + BY_TAG + ", false"
    })
    void retriesAJoinSoonUnlessThatAsksEc2OrTheUserSetsThePace(String flag, boolean soon) {
        String plan = plan("agent", "-retry-join=10.0.0.1", flag);

        assertEquals(soon, plan.contains("-retry-interval=2s"), plan);
    }
}
