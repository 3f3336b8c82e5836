package consul.launcher.start.launch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.cli.CommandLine;
import consul.launcher.common.protocol.Duty;
import consul.launcher.common.settings.ContainerSettings.Mode;
import consul.launcher.common.variable.Origin;
import consul.launcher.common.variable.Sourced;
import consul.launcher.host.metadata.Identity;
import consul.launcher.host.metadata.IdentityLookup;
import consul.launcher.host.metadata.NetworkMode;
import consul.launcher.start.context.LauncherContext;
import consul.launcher.start.plan.LaunchPlan;
import consul.launcher.start.plan.LaunchPlanner;
import consul.launcher.testkit.RecordedControl;
import consul.launcher.testkit.Unchecked;
import consul.launcher.watch.context.WatchedAgent;
import consul.launcher.watch.protection.Protection;
import consul.launcher.watch.protection.Safeguard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Each way of starting against each thing that the launcher does by itself. Either the agent's watch is set up to do
/// it, or `plan` says that it is missing. The safeguards' cells are those of the reference's table.
final class WaysOfStartingTest {

    private static final String SERVER = "-server -bootstrap-expect=3";
    private static final String CLIENT = "-hcl=auto_encrypt{tls=true}";
    private static final String BY_TAG = "-retry-join=provider=aws tag_key=Role tag_value=consul";
    private static final String TOKENS = "CONSUL_ACL_MANAGEMENT_TOKEN=6f1c8a52-3b7d-4e90-a1c4-5d2e7f8b9a03"
            + " CONSUL_ACL_AGENT_TOKEN=0b9d4c1e-7a52-4f38-9e60-2c8f5a3d7b14";
    private static final int ROOMY = 1024;

    /// A column of the table.
    enum Column {
        AGENT("`agent`", "", ROOMY),
        CONSUL_AGENT("`consul agent`", "", ROOMY),
        EXEC("exec mode", "CONSUL_LAUNCHER_MODE=exec", ROOMY),
        TINY("100 MiB", "", 100),
        SMALL("160 MiB", "", 160),
        SMALL_WITH_GROUP("160 MiB, with `CONSUL_AUTOSCALING_GROUP`", "CONSUL_AUTOSCALING_GROUP=servers", 160),
        STANDBY("a standby", "CONSUL_STANDBY=true", ROOMY),
        AWSVPC("awsvpc", "AWS_EXECUTION_ENV=AWS_ECS_EC2", ROOMY),
        FARGATE("Fargate", "AWS_EXECUTION_ENV=AWS_ECS_FARGATE", ROOMY);

        private final String heading;
        private final String variable;
        private final int mebibytes;

        Column(String heading, String variable, int mebibytes) {
            this.heading = heading;
            this.variable = variable;
            this.mebibytes = mebibytes;
        }
    }

    /// An agent that has a use for a duty, and the protection by which `plan` reports on that duty.
    record Use(String flags, String variables, Protection protection) {}

    @TempDir
    private Path home;

    private final CommandLine line = new CommandLine();
    private final List<String> command = new ArrayList<>();

    @Test
    void hasAColumnForEachWayAndARowForEachSafeguard() {
        List<List<String>> table = table();

        assertEquals(
                Stream.of(Column.values()).map(way -> way.heading).toList(),
                table.getFirst().subList(1, table.getFirst().size()));
        assertEquals(
                Stream.of(Safeguard.values()).map(Safeguard::label).toList(),
                table.stream().skip(2).map(List::getFirst).toList());
        assertEquals(List.of(Mode.SUPERVISE, Mode.EXEC), List.of(Mode.values()), "a new mode needs its column");
    }

    @ParameterizedTest
    @MethodSource("safeguards")
    void aSafeguardWorksOrPlanSaysThatItIsMissing(Column way, Safeguard safeguard) throws IOException {
        String cell = cell(way, safeguard);

        LaunchPlan plan = plan(way, flagsFor(safeguard));

        assertEquals(!cell.equals("off"), isWatched(plan, agent -> isSetUp(safeguard, plan, agent)));
        String said = printedPlan()
                .filter(text -> text.startsWith(safeguard.label() + " "))
                .map(text -> text.substring(safeguard.label().length() + 1, text.indexOf(':')))
                .findFirst()
                .orElse("on");
        assertEquals(cell, said);
    }

    @ParameterizedTest
    @MethodSource("duties")
    void aDutyIsDoneOrPlanSaysThatItsProtectionIsMissing(Column way, Duty duty, Use use) throws IOException {
        Stream.of(use.variables().split(" ", -1)).forEach(this::set);

        LaunchPlan plan = plan(way, use.flags());

        boolean isSaidToBeOn =
                printedPlan().anyMatch(text -> text.startsWith(use.protection().label() + " on: "));
        assertTrue(!isSaidToBeOn || isWatched(plan, agent -> agent.profile().has(duty)));
        assertTrue(isSaidToBeOn || way != Column.AGENT, line.out::toString);
    }

    private static String flagsFor(Safeguard safeguard) {
        return switch (safeguard) {
            case BOOTSTRAP_WAIT, EMPTY_CLUSTER_CHECK, CUT_OFF_CHECK, RAFT_LOG_CHECK -> SERVER;
            case STEPS_BEFORE_STOP, TERMINATION_NOTICE -> SERVER;
            case CATALOG_CHECK, HANG_RESTART, CERTIFICATE_RESTART, CHECK_HANDOVER -> CLIENT;
        };
    }

    private static boolean isSetUp(Safeguard safeguard, LaunchPlan plan, WatchedAgent agent) {
        return switch (safeguard) {
            case BOOTSTRAP_WAIT ->
                agent.serverStart().defersBootstrap() && agent.profile().has(Duty.QUORUM);
            case CUT_OFF_CHECK -> agent.profile().has(Duty.REJOIN);
            case RAFT_LOG_CHECK -> agent.profile().comparesLogs();
            case STEPS_BEFORE_STOP -> agent.profile().isServer();
            case TERMINATION_NOTICE -> agent.stopping().notices().isPresent();
            case CATALOG_CHECK -> agent.reporting().catalog().isPresent();
            case HANG_RESTART -> !agent.profile().isServer();
            case CERTIFICATE_RESTART -> agent.startPoll() instanceof CertificateWait;
            // These come before Consul starts, and ask the plan themselves.
            case EMPTY_CLUSTER_CHECK, CHECK_HANDOVER -> plan.has(safeguard);
        };
    }

    private static List<Use> usesOf(Duty duty) {
        return switch (duty) {
            case REJOIN -> List.of(new Use(SERVER, "", Protection.REJOIN), new Use(CLIENT, "", Protection.REJOIN));
            case REJOIN_BY_NAME -> List.of(new Use("-retry-join=consul.internal", "", Protection.REJOIN));
            case QUORUM -> List.of(new Use(SERVER, "", Protection.RECOVERY));
            case BOOTSTRAP ->
                List.of(new Use(
                        SERVER,
                        "CONSUL_SNAPSHOT_URL=file:///snapshots CONSUL_QUORUM_RECOVERY=off",
                        Protection.RESTORE));
            case SNAPSHOT -> List.of(new Use(SERVER, "CONSUL_SNAPSHOT_URL=file:///snapshots", Protection.SNAPSHOTS));
            case LAUNCH_HOOK -> List.of(new Use(SERVER, "CONSUL_LAUNCH_HOOK=in", Protection.HOOKS));
            case TERMINATION_HOOK -> List.of(new Use(SERVER, "CONSUL_TERMINATION_HOOK=out", Protection.HOOKS));
            case TOKENS -> List.of(new Use(SERVER, TOKENS, Protection.ACLS));
            // These guard nothing: they speed a start up, or report on other duties.
            case FIND_SERVERS, FIRST_JOIN, TAG_CHECK -> List.of();
        };
    }

    static Stream<Arguments> safeguards() {
        return Stream.of(Column.values())
                .flatMap(way -> Stream.of(Safeguard.values()).map(safeguard -> Arguments.of(way, safeguard)));
    }

    static List<Arguments> duties() {
        List<Arguments> cells = new ArrayList<>();
        for (Column way : Column.values()) {
            for (Duty duty : Duty.values()) {
                usesOf(duty).forEach(use -> cells.add(Arguments.of(way, duty, use)));
            }
        }
        return cells;
    }

    private LaunchPlan plan(Column way, String flags) throws IOException {
        Path data = Files.createDirectory(home.resolve("data"));
        set("CONSUL_DATA_DIR=" + data);
        set("CONSUL_CONFIG_DIR=" + Files.createDirectory(home.resolve("config")));
        set("CONSUL_DISABLE_PERM_MGMT=true");
        set("CONSUL_LEAVE=with-instance");
        set(way.variable);
        write("proc/self/status", Files.readString(Path.of("/proc/self/status")));
        write("proc/self/cgroup", "0::/");
        write("sys/fs/cgroup/memory.max", Long.toString((long) way.mebibytes << 20));
        line.identity = (_, _) -> new IdentityLookup.Found(identity(way));

        command.addAll(way == Column.CONSUL_AGENT ? List.of("consul", "agent", "-data-dir=" + data) : List.of("agent"));
        command.addAll(List.of(flags.split(" ", -1)));
        if (!flags.contains("-retry-join")) {
            command.add(BY_TAG);
        }
        return new LaunchPlanner(context()).plan(command).orThrow();
    }

    private static Identity identity(Column way) {
        if (way != Column.FARGATE) {
            NetworkMode network = way == Column.AWSVPC ? NetworkMode.AWSVPC : NetworkMode.HOST;
            return CommandLine.instance("i-0123456789abcdef0", "eu-west-1", network);
        }
        var task = new Sourced<>("0123456789abcdef0123456789abcdef", Origin.metadata("ECS"));
        Optional<Sourced<String>> address = Optional.of(new Sourced<>("10.0.0.9", task.origin()));
        return new Identity(Optional.of(task), address, Optional.empty(), Map.of("ecs-task", task), NetworkMode.AWSVPC);
    }

    /// Whether a launcher stays beside Consul, and its watch is so.
    private boolean isWatched(LaunchPlan plan, Predicate<WatchedAgent> isSo) {
        var factory = new AgentWatchFactory(plan, new JoinRenewal(plan, context()), context());
        return plan.invocation().mode() == Mode.SUPERVISE
                && isSo.test(factory.open(new RecordedControl(), Optional.empty()));
    }

    private Stream<String> printedPlan() {
        assertEquals(0, line.run(home, "", "plan", command.toArray(String[]::new)));
        return line.out.toString().lines().map(String::strip);
    }

    private LauncherContext context() {
        return line.context(home.resolve("proc"), home.resolve("etc"), "");
    }

    private void set(String variable) {
        if (!variable.isEmpty()) {
            String[] nameAndValue = variable.split("=", 2);
            line.variables.put(nameAndValue[0], nameAndValue[1]);
        }
    }

    private void write(String name, String text) throws IOException {
        Path file = home.resolve(name);
        Files.createDirectories(file.resolveSibling(""));
        Files.writeString(file, text + "\n");
    }

    private static String cell(Column way, Safeguard safeguard) {
        int row = List.of(Safeguard.values()).indexOf(safeguard) + 2;
        int column = List.of(Column.values()).indexOf(way) + 1;
        return table().get(row).get(column);
    }

    /// The texts of the cells, without links and emphasis.
    private static List<List<String>> table() {
        return Unchecked.read(Path.of("docs/reference.md"))
                .lines()
                .dropWhile(row -> !row.startsWith("| safeguard |"))
                .takeWhile(row -> row.startsWith("|"))
                .map(row -> row.replaceAll("\\]\\([^)]*+\\)|[\\[*]", ""))
                .map(row -> Stream.of(row.substring(1).split("\\|"))
                        .map(String::strip)
                        .toList())
                .toList();
    }
}
