package consul.launcher.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.host.metadata.Identity;
import consul.launcher.host.metadata.IdentityLookup;
import consul.launcher.host.metadata.NetworkMode;
import consul.launcher.start.plan.LaunchPlan;
import consul.launcher.start.plan.LaunchPlanner;
import consul.launcher.testkit.MockServers;
import consul.launcher.watch.protection.Protection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The plan of an agent with a tag under a memory limit. The cgroups are files in the test's directory.
final class MemoryLimitPlanTest {

    private static final String SERVER = "agent -server -bootstrap-expect=3";

    @TempDir
    private Path home;

    @AutoClose
    private final MockWebServer ecs = MockServers.start("127.0.0.1");

    private final CommandLine line = new CommandLine();

    @BeforeEach
    void describeInstance() throws IOException {
        Identity instance = CommandLine.instance("i-0123456789abcdef0", "eu-west-1", NetworkMode.HOST);
        line.identity = (_, _) -> new IdentityLookup.Found(instance);
        set("CONSUL_DISABLE_PERM_MGMT=true TAG_KEY=Role TAG_VALUE=consul");
        write("proc/self/status", Files.readString(Path.of("/proc/self/status")));
        for (String name : List.of("CONSUL_DATA_DIR", "CONSUL_CONFIG_DIR")) {
            line.variables.put(name, Files.createDirectory(home.resolve(name)).toString());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {SERVER, "consul " + SERVER})
    void bootstrapsAServerAsTheScriptDoesAndWarnsOnceOfWhatIsOff(String command) throws IOException {
        List<String> usualWarnings = plan(command).warnings();
        limitTo(128);

        LaunchPlan plan = plan(command);

        assertFalse(plan.defersBootstrap());
        assertEquals(usualWarnings.size() + 1, plan.warnings().size(), plan.warnings()::toString);
        assertWarns(plan, "limit is 128 MiB", "rejoin and recovery are off", "192 MiB");
        assertState("off: the memory limit is 128 MiB", plan, Protection.REJOIN);
        assertState("off: the memory limit is 128 MiB", plan, Protection.RECOVERY);
    }

    @ParameterizedTest
    @ValueSource(strings = {"TAG_KEY=Role", "TAG_KEY= TAG_VALUE= CONSUL_RETRY_JOIN=consul.internal"})
    void keepsAClientsRejoinOnlyWhereOneSearchFits(String variables) throws IOException {
        set(variables);

        limitTo(128);
        LaunchPlan withSearch = plan("agent");
        limitTo(127);
        LaunchPlan without = plan("agent");

        assertWarns(withSearch, "limit is 128 MiB", "about once a minute", "192 MiB");
        assertState("on: ", withSearch, Protection.REJOIN);
        assertWarns(without, "limit is 127 MiB", "rejoin is off", "192 MiB");
        assertState("off: the memory limit is 127 MiB", without, Protection.REJOIN);
    }

    @ParameterizedTest
    @CsvSource({
        "192, TAG_KEY=Role, " + SERVER,
        "256, TAG_KEY=Role, " + SERVER,
        "256, TAG_KEY=Role, agent",
        "64, CONSUL_LAUNCHER_MODE=exec, " + SERVER,
        "128, TAG_KEY= TAG_VALUE=, agent",
        "128, TAG_KEY=Role, agent -dev"
    })
    void changesNothingWhereTheOperatorFitsOrNeverRuns(int mebibytes, String variables, String command)
            throws IOException {
        set(variables);
        LaunchPlan unlimited = plan(command);
        limitTo(mebibytes);

        LaunchPlan limited = plan(command);

        assertEquals(unlimited.invocation().execution(), limited.invocation().execution());
        assertEquals(unlimited.warnings(), limited.warnings());
        assertEquals(unlimited.protections(), limited.protections());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CONSUL_LAUNCHER_MODE=supervise",
                "CONSUL_QUORUM_RECOVERY=advise",
                "CONSUL_QUORUM_RECOVERY_MAX_LOSS=any",
                "CONSUL_SNAPSHOT_URL=file:///snapshots",
                "CONSUL_AUTOSCALING_GROUP=servers",
                "CONSUL_LAUNCH_HOOK=in",
                "CONSUL_TERMINATION_HOOK=out",
                "CONSUL_ACL_MANAGEMENT_TOKEN=6f1c8a52-3b7d-4e90-a1c4-5d2e7f8b9a03 CONSUL_ACL_POLICY=deny"
            })
    void keepsTheOperatorForAVariableThatAsksForItAndWarns(String variables) throws IOException {
        set(variables);
        LaunchPlan unlimited = plan(SERVER);
        limitTo(128);

        LaunchPlan plan = plan(SERVER);

        assertTrue(plan.defersBootstrap());
        assertEquals(unlimited.protections(), plan.protections());
        assertWarns(
                plan,
                "limit is 128 MiB",
                "runs for " + variables.split("=", 2)[0],
                variables.contains("ACL") ? "224 MiB" : "192 MiB");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-hcl=acl{enabled=true}", "-hcl=tls{defaults{cert_file=\"/server.pem\"}}"})
    void warnsAServerWithAclsOrTlsOfALimitThatSuitsOthersAndKeepsItsRecovery(String flag) throws IOException {
        LaunchPlan unlimited = plan(SERVER + " " + flag);
        limitTo(223);
        LaunchPlan tooSmall = plan(SERVER + " " + flag);
        limitTo(224);
        LaunchPlan enough = plan(SERVER + " " + flag);

        assertWarns(tooSmall, "limit is 223 MiB", "ACLs or TLS", "224 MiB");
        assertEquals(unlimited.protections(), tooSmall.protections());
        assertEquals(unlimited.warnings(), enough.warnings());
    }

    @ParameterizedTest
    @CsvSource({
        "CONSUL_QUORUM_RECOVERY=off, " + SERVER,
        "CONSUL_STATUS_LOG=mark, " + SERVER,
        "CONSUL_STANDBY=true CONSUL_LEAVE=never, agent",
        "CONSUL_SNAPSHOT_URL=file:///snapshots CONSUL_QUORUM_RECOVERY=auto, agent"
    })
    void keepsNoOperatorForAVariableThatNeedsNone(String variables, String command) throws IOException {
        set(variables);
        limitTo(128);

        LaunchPlan plan = plan(command);

        assertFalse(plan.hasRoomForOperator());
        assertEquals(List.of(), plan.protections().orElseThrow().notWorking());
    }

    @ParameterizedTest
    @ValueSource(strings = {"TAG_KEY=Role", "TAG_KEY= TAG_VALUE=", "CONSUL_LAUNCHER_MODE=supervise"})
    void advisesExecModeWhereTheLauncherItselfDoesNotFit(String variables) throws IOException {
        set(variables);
        limitTo(80);

        assertWarns(plan("agent"), "limit is 80 MiB", "CONSUL_LAUNCHER_MODE=exec");
    }

    /// The limit of 128 MiB is in the last file. The first row of each version is what a container sees.
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0::/                       | memory.max=134217728
            0::/task/own               | task/own/memory.max=max;task/memory.max=134217728
            0::/task/own               | task/memory.max=1073741824;task/own/memory.max=134217728
            0::/task/own               | task/own/memory.max=nonsense;task/memory.max=134217728
            0::/../../other            | ../memory.max=1048576;memory.max=134217728
            4:memory:/docker/own;0::/  | memory/memory.limit_in_bytes=134217728
            4:cpu,memory:/own          | memory/own/memory.limit_in_bytes=134217728
            4:memory:/ecs/task/own     | memory/memory.limit_in_bytes=9223372036854771712;memory/memory.stat=hierarchical_memory_limit 134217728
            """)
    void findsTheSmallestLimitOfItsCgroupAndTheirAncestors(String cgroups, String files) throws IOException {
        write("proc/self/cgroup", cgroups.replace(';', '\n'));
        Path last = home;
        for (String file : files.split(";", -1)) {
            String[] nameAndText = file.split("=", 2);
            Files.createDirectories(home.resolve("sys/fs/cgroup"));
            last = write("sys/fs/cgroup/" + nameAndText[0], nameAndText[1]);
        }

        assertWarns(plan(SERVER), "limit is 128 MiB (" + last + ")");
    }

    @Test
    void asksEcsForTheLimitOfATaskWhoseCgroupIsHidden() throws IOException {
        runInTask(200, "{\"Limits\": {\"CPU\": 0.25, \"Memory\": 128}}");

        assertWarns(plan(SERVER), "limit is 128 MiB (ECS task metadata Limits.Memory)", "are off");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            200 | {"Limits": {"Memory": 512}}
            200 | {"Limits": {"Memory": 0}}
            200 | {"Containers": [{"Limits": {"Memory": 64}}]}
            200 | no JSON
            500 | {"Limits": {"Memory": 128}}
            """)
    void keepsTheOperatorUnlessEcsNamesASmallLimitOfTheTask(int status, String answer) throws IOException {
        runInTask(status, answer);

        assertTrue(plan(SERVER).defersBootstrap());
        assertEquals(1, ecs.getRequestCount());
    }

    @ParameterizedTest
    @CsvSource({
        "0::/, memory.max, 268435456, auto",
        "4:memory:/own, memory/memory.limit_in_bytes, 9223372036854771712, auto",
        "0::/, memory.max, max, none",
        "0::/, memory.max, max, ec2"
    })
    void doesNotAskEcsIfTheCgroupHasTheAnswerOrEcsMayNotBeAsked(String cgroup, String file, String limit, String mode)
            throws IOException {
        runInTask(200, "{\"Limits\": {\"Memory\": 128}}");
        write("proc/self/cgroup", cgroup);
        write("sys/fs/cgroup/" + file, limit);
        set("CONSUL_METADATA=" + mode);

        plan(SERVER);

        assertEquals(0, ecs.getRequestCount());
    }

    /// Under cgroup v2, in a container without a limit of its own.
    private void runInTask(int status, String metadata) throws IOException {
        write("proc/self/cgroup", "0::/");
        write("sys/fs/cgroup/memory.max", "max");
        ecs.enqueue(new MockResponse.Builder().code(status).body(metadata).build());
        set("ECS_CONTAINER_METADATA_URI_V4=http://127.0.0.1:" + ecs.getPort() + "/v4/0");
    }

    private void limitTo(int mebibytes) throws IOException {
        write("proc/self/cgroup", "0::/");
        write("sys/fs/cgroup/memory.max", Long.toString((long) mebibytes << 20));
    }

    private Path write(String name, String text) throws IOException {
        Path file = home.resolve(name);
        Files.createDirectories(file.resolveSibling(""));
        return Files.writeString(file, text + "\n");
    }

    private void set(String variables) {
        for (String variable : variables.split(" ", -1)) {
            String[] nameAndValue = variable.split("=", 2);
            line.variables.put(nameAndValue[0], nameAndValue[1]);
        }
    }

    private LaunchPlan plan(String command) {
        return new LaunchPlanner(line.context(home.resolve("proc"), home.resolve("etc"), ""))
                .plan(List.of(command.split(" ", -1)))
                .orThrow();
    }

    private static void assertWarns(LaunchPlan plan, String... parts) {
        List<String> warnings = plan.warnings().stream()
                .filter(it -> it.contains("memory limit"))
                .toList();
        assertEquals(1, warnings.size(), plan.warnings()::toString);
        assertTrue(List.of(parts).stream().allMatch(warnings.getFirst()::contains), warnings::getFirst);
    }

    private static void assertState(String beginning, LaunchPlan plan, Protection protection) {
        String state = plan.protections().orElseThrow().of(protection).line();
        assertTrue(state.startsWith(beginning), state);
    }

    @ParameterizedTest
    @CsvSource({"128, TIGHT", "135, TIGHT", "136, SMALL", "192, MODEST", "255, MODEST", "256, ENOUGH"})
    void expectsASearchToStallAClientOnlyUnderTheSmallestLimits(int mebibytes, LaunchPlan.Memory memory)
            throws IOException {
        limitTo(mebibytes);

        assertEquals(memory, plan("agent").membership().memory());
    }
}
