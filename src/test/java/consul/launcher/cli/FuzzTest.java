package consul.launcher.cli;

import static consul.launcher.testkit.Unchecked.io;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import consul.launcher.host.container.CommandRunner;
import consul.launcher.host.metadata.Identity;
import consul.launcher.host.metadata.IdentityLookup;
import consul.launcher.host.metadata.NetworkMode;
import consul.launcher.start.context.LauncherContext;
import consul.launcher.start.plan.LaunchPlanner;
import consul.launcher.testkit.Unchecked;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Thousands of arguments and environments, from plausible to absurd, through everything that decides. The first seed
/// is always the same; `-Dfuzz.seed=N` and `-Dfuzz.cases=N` try others. None asks a metadata service but one on a
/// closed port of the loopback interface.
final class FuzzTest {

    private static final long SEED = Long.getLong("fuzz.seed", 1);
    private static final int CASES = Integer.getInteger("fuzz.cases", 2_000);

    /// What DESIGN and the contract name, without Consul's own: it never runs here.
    private static final Set<Integer> EXIT_CODES = Set.of(0, 1, 64, 69, 78, 126, 127);

    private static final Pattern LOG_LINE = Pattern.compile("\\[(INFO|WARN|ERROR)] {1,2}launcher: .+", Pattern.DOTALL);

    private static final ObjectMapper JSON = new ObjectMapper();

    private static final List<String> COMMANDS =
            split("agent|agent|agent|agent|agent|consul|version|kv|members|-dev|--version||sh|frobnicate|"
                    + "/bin/no-such-program|*|agent |Agent|-|--");

    /// Flags that the launcher looks at, and some that it must not.
    private static final List<String> FLAGS =
            split("node|advertise|bind|client|server|ui|dev|bootstrap-expect|bootstrap|retry-join|join|node-meta|"
                    + "data-dir|config-dir|config-file|encrypt|datacenter|log-level|hcl|config-format|domain|recursor|"
                    + "dns-port|no-such-flag|h|help|");

    private static final List<String> VALUES =
            split("|1|3|0|-1|true|false|TRUE|node_name = \"x\"|json|hcl|::1|[::1]:8301|10.0.0.1|fd00::1|[::1]|"
                    + "0.0.0.0|i-0123456789abcdef0|a b|  |\t|a\nb|*|"
                    + "?|$HOME|$(id)|`id`|\\|'|\"|'a b'|\"a b\"|'a|\"|{{ GetPrivateIP }}|"
                    + "{{ GetInterfaceIP \"eth0\" }}|{{|}}|{\"a\":1}|{|[]|[1,|null|provider=aws tag_key=k tag_value=v|"
                    + "\"provider=aws tag_key=k tag_value=v\" 10.0.0.2|provider=|=|==|--|-|-x|%s%n%d|"
                    + "99999999999999999999|1e9|0x10|NaN|ü|日本|\ud83d\ude00|\u0001|\u007f|\u00a0|\u2028|\ufeff|../..|/|"
                    + ".|/dev/null|/proc/self/mem|-node=x|--node=x|agent|consul|root|consul:consul|-1:-1|auto|ec2|ecs|"
                    + "none|exec|supervise|always|never|lo|no0|5s|1h|-5s|5|http://127.0.0.1:1|http://[|://|a=b|a=b=c"
                    + "|" + "x".repeat(5000));

    /// Each with a value that makes sense.
    private static final Map<String, String> VARIABLES = Stream.of("""
        CONSUL_BIND=10.0.0.1 CONSUL_BIND_INTERFACE=lo CONSUL_CLIENT=10.0.0.1 CONSUL_CLIENT_INTERFACE=lo
        CONSUL_LOCAL_CONFIG={"datacenter":"dc2"} CONSUL_DISABLE_PERM_MGMT=true CONSUL_UID=4711 CONSUL_GID=4711
        CONSUL_ALLOW_PRIVILEGED_PORTS=true CONSUL_LAUNCHER_MODE=exec CONSUL_SERVER=true CONSUL_UI=true
        BOOTSTRAP_EXPECT=3 TAG_KEY=consul TAG_VALUE=consul CONSUL_RETRY_JOIN=10.0.0.2 CONSUL_STOP_TIMEOUT=1
        CONSUL_LEAVE=auto AWS_EC2_METADATA_DISABLED=true AWS_EC2_METADATA_V1_DISABLED=true
        AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE=IPv6 AWS_METADATA_SERVICE_TIMEOUT=1
        AWS_METADATA_SERVICE_NUM_ATTEMPTS=2 AWS_REGION=eu-central-1 CONSUL_METADATA=auto\
        """.split("\\s+"))
            .map(variable -> variable.split("=", 2))
            .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1], (one, _) -> one, TreeMap::new));

    private record Case(long seed, List<String> arguments, Map<String, String> variables) {}

    @TempDir
    Path home;

    @BeforeEach
    void furnish() throws IOException {
        for (String directory : List.of("data", "config", "work", "bin", "etc", "root/self", "other/self")) {
            Files.createDirectories(home.resolve(directory));
        }
        Files.createFile(home.resolve("work/file"));
        for (String program : List.of("consul", "su-exec", "setcap")) {
            Files.setPosixFilePermissions(
                    Files.createFile(home.resolve("bin").resolve(program)),
                    PosixFilePermissions.fromString("rwxr-xr-x"));
        }
        Files.writeString(
                home.resolve("etc/passwd"), "root:x:0:0::/root:/bin/sh\nconsul:x:100:1000::/home/consul:/bin/sh\n");
        Files.writeString(home.resolve("etc/group"), "root:x:0:\nconsul:x:1000:\n");
        Files.writeString(home.resolve("root/self/status"), "Uid:\t0\t0\t0\t0\nCapEff:\t000001ffffffffff\n");
        Files.writeString(
                home.resolve("other/self/status"), "Uid:\t1234\t1234\t1234\t1234\nCapEff:\t0000000000000000\n");
    }

    @Test
    void keepsItsWordForEveryInput() throws IOException {
        List<String> before = tree();
        Map<Integer, Integer> exits = new TreeMap<>();
        for (long seed = SEED; seed < SEED + CASES; seed++) {
            Random random = new Random(seed);
            // Neighbouring seeds give similar first numbers.
            random.nextInt();
            Case each = new Case(seed, List.copyOf(arguments(random)), variables(random));
            try {
                exits.merge(check(each), 1, Integer::sum);
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(
                        e.getMessage() + "\n-Dfuzz.seed=" + seed + " -Dfuzz.cases=1 shows it again: " + each, e);
            }
        }
        assertEquals(before, tree(), "plan touches nothing");
        if (CASES >= 1_000) {
            // The cases are worth something only if many get through and many don't.
            assertTrue(exits.getOrDefault(0, 0) > CASES / 5, exits::toString);
            assertTrue(exits.getOrDefault(1, 0) > CASES / 50, exits::toString);
            assertTrue(exits.getOrDefault(78, 0) > CASES / 50, exits::toString);
        }
    }

    private int check(Case each) throws IOException {
        CommandLine line = line(each);
        String user = each.seed() % 5 == 0 ? "other" : "root";
        LauncherContext context = line.context(home.resolve(user), home.resolve("etc"), "");
        List<String> words = new ArrayList<>(List.of("plan", "--json"));
        words.addAll(each.arguments());

        int exitCode = new Launcher(context).run(words);

        String said = line.err.toString();
        assertTrue(EXIT_CODES.contains(exitCode), () -> "exit code " + exitCode + "\n" + said);
        assertFalse(said.contains("Exception"), said);
        for (String row : said.split("\n", -1)) {
            assertTrue(row.isEmpty() || LOG_LINE.matcher(row).matches(), () -> "not a line of the log: " + row);
        }
        if (exitCode == 0) {
            List<String> argv = new LaunchPlanner(context)
                    .plan(each.arguments())
                    .orThrow()
                    .invocation()
                    .execution()
                    .words();
            JsonNode plan = JSON.readTree(line.out.toString());
            assertEquals(argv.size(), plan.get("argv").size());
            assertKeeps(each.arguments(), argv);
        } else {
            assertEquals("", line.out.toString(), "nothing on stdout");
            assertTrue(said.contains("[ERROR]"), "a reason: " + said);
        }
        return exitCode;
    }

    /// The user's arguments are the end of the command, unchanged.
    private static void assertKeeps(List<String> arguments, List<String> argv) {
        boolean none = arguments.isEmpty() || arguments.equals(List.of(""));
        List<String> expected = none
                ? List.of("consul")
                : arguments.subList(arguments.getFirst().equals("agent") ? 1 : 0, arguments.size());
        assertEquals(expected, argv.subList(argv.size() - expected.size(), argv.size()));
    }

    private CommandLine line(Case each) {
        Random random = new Random(~each.seed());
        random.nextInt();
        CommandLine line = new CommandLine();
        line.variables.putAll(each.variables());
        line.variables.put(
                "PATH",
                random.nextInt(20) == 0 ? "/nowhere" : home.resolve("bin").toString());
        line.help = new CommandRunner.Result(127, "Usage: consul <command>\n");
        Identity identity = random.nextInt(4) == 0
                ? Identity.unknown()
                : CommandLine.instance("i-0123456789abcdef0", "eu-central-1", NetworkMode.BRIDGE);
        boolean found = random.nextInt(20) != 0;
        line.identity = (_, wanted) -> found || wanted.isEmpty()
                ? new IdentityLookup.Found(identity)
                : new IdentityLookup.NotFound(List.of("tried it"), List.of("do this"), false);
        return line;
    }

    private List<String> tree() {
        return Unchecked.tree(home).stream()
                .map(file -> file + " " + io(() -> Files.readAttributes(file, "unix:uid,gid,mode,ctime,size")))
                .toList();
    }

    private static List<String> arguments(Random random) {
        List<String> arguments = new ArrayList<>();
        if (random.nextInt(25) == 0) {
            return arguments;
        }
        arguments.add(random.nextInt(15) == 0 ? text(random) : one(COMMANDS, random));
        if (arguments.getFirst().equals("consul") && random.nextBoolean()) {
            arguments.add("agent");
        }
        for (int n = random.nextInt(6); n > 0; n--) {
            switch (random.nextInt(4)) {
                case 0 -> arguments.add(text(random));
                case 1 -> arguments.add(dash(random) + one(FLAGS, random));
                case 2 -> arguments.add(dash(random) + one(FLAGS, random) + "=" + text(random));
                default -> {
                    arguments.add(dash(random) + one(FLAGS, random));
                    arguments.add(text(random));
                }
            }
        }
        return arguments;
    }

    private Map<String, String> variables(Random random) {
        Map<String, String> variables = new TreeMap<>();
        variables.put("CONSUL_DATA_DIR", directory("data", random));
        variables.put("CONSUL_CONFIG_DIR", directory("config", random));
        // Most cases have few variables, so that they get past the first checks.
        int chance = 2 + random.nextInt(20);
        VARIABLES.forEach((name, plausible) -> {
            if (random.nextInt(chance) == 0) {
                variables.put(name, random.nextInt(3) == 0 ? plausible : text(random));
            }
        });
        variables.put("AWS_EC2_METADATA_SERVICE_ENDPOINT", "http://127.0.0.1:1");
        if (random.nextInt(10) != 0) {
            variables.put("CONSUL_METADATA", "none");
        } else {
            variables.putIfAbsent("AWS_METADATA_SERVICE_NUM_ATTEMPTS", "1");
        }
        if (random.nextInt(20) == 0) {
            variables.put("odd.name " + random.nextInt(9), text(random));
        }
        return variables;
    }

    private String directory(String name, Random random) {
        return switch (random.nextInt(12)) {
            case 0 -> home.resolve("work/file").toString();
            case 1 -> home.resolve("work/file/below").toString();
            case 2 -> home.resolve("new " + name + "/deep").toString();
            case 3 -> "";
            default -> home.resolve(name).toString();
        };
    }

    private static List<String> split(String words) {
        return List.of(words.split("\\|", -1));
    }

    private static String dash(Random random) {
        return random.nextInt(3) == 0 ? "--" : "-";
    }

    private static String text(Random random) {
        return switch (random.nextInt(8)) {
            case 0 -> noise(random);
            case 1 -> one(VALUES, random) + one(VALUES, random);
            case 2 -> one(VALUES, random) + " " + one(VALUES, random);
            default -> one(VALUES, random);
        };
    }

    /// Any characters that UTF-8 can hold, but NUL, which neither an argument nor a variable can.
    private static String noise(Random random) {
        StringBuilder noise = new StringBuilder();
        for (int n = random.nextInt(12); n > 0; n--) {
            int c = random.nextInt(3) == 0 ? 1 + random.nextInt(0xD7FF) : 1 + random.nextInt(0x7F);
            noise.append((char) c);
        }
        return noise.toString();
    }

    private static String one(List<String> list, Random random) {
        return list.get(random.nextInt(list.size()));
    }
}
