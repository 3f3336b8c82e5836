package consul.launcher.cli.doctor;

import static consul.launcher.testkit.MockServers.reply;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.cli.CommandLine;
import consul.launcher.common.settings.MetadataSettings;
import consul.launcher.common.variable.Environment;
import consul.launcher.host.metadata.Identity;
import consul.launcher.host.metadata.IdentityField;
import consul.launcher.host.metadata.IdentityLookup;
import consul.launcher.host.metadata.IdentityResolver;
import consul.launcher.host.metadata.NetworkMode;
import consul.launcher.mockec2.Api;
import consul.launcher.mockec2.Ec2Mock;
import consul.launcher.mockec2.Options;
import consul.launcher.start.context.LauncherContext;
import consul.launcher.start.context.TargetAgent;
import consul.launcher.testkit.MockServers;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// One problem each, in surroundings that are sound otherwise.
final class DoctorTest {

    /// An address that no other test uses.
    private static final String ADDRESS = "127.0.5.9";

    @TempDir
    Path home;

    @AutoClose
    private final Ec2Mock ec2 =
            Ec2Mock.start(Options.loopback("id=i-0aa00000000000001,address=127.0.5.9,tag:Role=consul"));

    private final Map<String, MockResponse> answers = new ConcurrentHashMap<>();

    @AutoClose
    private final MockWebServer agent =
            MockServers.start(request -> answers.getOrDefault(request.getTarget(), reply(404, "")));

    private final CommandLine line = new CommandLine();
    private final Map<String, String> variables = line.variables;

    @BeforeEach
    void sound() throws IOException {
        line.identity = (_, _) -> new IdentityLookup.Found(known());
        answer("\"10.0.0.1:8300\"");
        for (String directory : List.of("data", "config", "proc/self", "etc")) {
            Files.createDirectories(home.resolve(directory));
        }
        Files.writeString(
                home.resolve("proc/self/status"), "Uid:\t1234\t1234\t1234\t1234\nCapEff:\t0000000000000000\n");
        variables.put("CONSUL_DATA_DIR", home.resolve("data").toString());
        variables.put("CONSUL_CONFIG_DIR", home.resolve("config").toString());
        variables.put("CONSUL_BIND", ADDRESS);
        variables.put("CONSUL_CLIENT", ADDRESS);
        variables.put("CONSUL_HTTP_ADDR", agent.getHostName() + ":" + agent.getPort());
        variables.put("TAG_KEY", "Role");
        variables.put("TAG_VALUE", "consul");
        variables.put("AWS_ENDPOINT_URL_EC2", "http://127.0.0.1:" + ec2.port());
        variables.put("AWS_ACCESS_KEY_ID", "AKIAMOCKMOCKMOCKMOCK");
        variables.put("AWS_SECRET_ACCESS_KEY", "mock/secret/of/nobody");
    }

    @Test
    void findsNoProblemWhereThereIsNone() {
        assertEquals(0, doctor(), this::said);
        for (String thing :
                List.of("metadata", "directories", "settings", "EC2 API", "tag", "ports", "agent", "leader")) {
            assertTrue(line(thing).startsWith("ok"), this::said);
        }
        assertEquals("", line.err.toString());
    }

    @ParameterizedTest
    @CsvSource({"node-id, troubleshooting.md#damaged-data", "serf/local.keyring, delete it"})
    void namesAFileOfConsulThatAPowerLossHasEmptied(String name, String remedy) throws IOException {
        Files.createDirectory(home.resolve("data/serf"));
        Files.createFile(home.resolve("data").resolve(name));

        assertProblem("data", name + " is empty", remedy);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"datacenter":"mine",}             | own.json is not valid JSON | correct line 1, column 22
            {"client_addr":"127.0.5.9", "addresses":{"dns":"127.0.5.9,127.0.5.10"}} | has a comma | put spaces
            """)
    void callsAFileThatConsulWillRefuseAProblem(String text, String seen, String todo) throws IOException {
        Files.writeString(home.resolve("config/own.json"), text);

        assertProblem("settings", seen, todo);
        assertEquals(1, said().lines().filter(each -> each.contains(seen)).count(), this::said);
    }

    @Test
    void namesAMisspeltVariableBesideInvalidOnes() {
        variables.put("BOOTSTRAP_EXPECT", "many");
        variables.put("CONSUL_LEAVE", "sometimes");
        variables.put("CONSUL_SNAPSHOT_ULR", "file:///backups");

        assertEquals(1, doctor("agent", "-server"), this::said);

        for (String seen : List.of("'many'", "'sometimes'", "did you mean CONSUL_SNAPSHOT_URL")) {
            assertEquals(1, said().lines().filter(each -> each.contains(seen)).count(), this::said);
        }
    }

    @Test
    void endsWithAVerdictThatNoSearchForAStateFinds() {
        assertEquals(0, doctor(), this::said);

        String last = said().lines().toList().getLast();
        assertTrue(last.startsWith("verdict: passed"), last);
        assertFalse(last.matches(".*(ok|warning|problem).*"), last);
    }

    @Test
    void foldsWhatIsMerelyOffOnATerminalButKeepsAnUnusualReason() throws IOException {
        line.useTerminal(home, 120);
        variables.put("CONSUL_LAUNCHER_MODE", "exec");

        doctor();

        assertTrue(said().contains("not configured: gossip key, ACLs, TLS\n"), this::said);
        assertTrue(said().contains("only for servers: recovery, snapshots, restore, hooks, alarms\n"), this::said);
        assertTrue(line("rejoin").contains("off: with CONSUL_LAUNCHER_MODE=exec"), this::said);
    }

    @Test
    void callsABindAddressThatConsulWillRefuseAProblem() {
        assertEquals(1, doctor("agent", "-bind=eth0"), this::said);
        assertTrue(line("settings").matches("(?s)problem .*CONSUL_BIND_INTERFACE.*"), this::said);
    }

    @Test
    void onlyWarnsOfAnAddressThatAnUnreadFileMayOverride() throws IOException {
        Files.writeString(home.resolve("config/a.json"), "{\"addresses\":{\"dns\":\"127.0.5.9,127.0.5.10\"}}");
        Files.writeString(home.resolve("config/z.hcl"), "addresses {dns=\"127.0.5.9\"} x=");

        doctor();

        assertTrue(line("settings").startsWith("ok"), this::said);
        assertTrue(said().contains("has a comma"), this::said);
    }

    @Test
    void onlyWarnsOfInvalidJsonThatItFindsFromItsOwnWorkingDirectory() throws IOException {
        Path file = Files.writeString(home.resolve("etc/other.json"), "{");
        runAgent("-config-file=" + Path.of("").toAbsolutePath().relativize(file));

        assertEquals(0, doctor(), this::said);
        assertTrue(said().contains("other.json"), this::said);
    }

    /// A wrapper may fill a template in, and give Consul another directory.
    @ParameterizedTest
    @CsvSource({"config, 1", "etc, 0"})
    void countsInvalidJsonOnlyIfTheRunningAgentReadsIt(String directory, int exitCode) throws IOException {
        Files.writeString(home.resolve("config/own.json"), "{\"server\": ${SERVER}}");
        runAgent("-config-dir=" + home.resolve(directory));

        assertEquals(exitCode, doctor(), this::said);
    }

    /// `HOME` is the test's directory, and `-` unsets a variable.
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            CONSUL_DATA_DIR=HOME/proc/self/status     | directories | HOME/proc/self/status is not a directory | CONSUL_DATA_DIR
            CONSUL_SERVER=true BOOTSTRAP_EXPECT=many  | settings    | BOOTSTRAP_EXPECT is 'many' | 3 or 5
            AWS_ACCESS_KEY_ID=- AWS_EC2_METADATA_DISABLED=true | EC2 API | no credentials | task role
            HTTPS_PROXY=socks5://proxy.example:1080   | EC2 API     | HTTPS_PROXY is no proxy that can be used | or unset it
            TAG_VALUE=Consul                          | tag         | no running instance carries Role=Consul | PropagateAtLaunch
            CONSUL_HTTP_ADDR=ftp://10.0.0.1           | settings    | CONSUL_HTTP_ADDR is 'ftp://10.0.0.1' | : give host:port
            AWS_ENDPOINT_URL_EC2=ec2.amazonaws.com    | settings    | AWS_ENDPOINT_URL_EC2 is 'ec2.amazonaws.com' | : set it to a URL
            CONSUL_HTTP_TOKEN_FILE=/missing           | agent       | CONSUL_HTTP_TOKEN_FILE: can't read /missing | ``
            CONSUL_ACL_AGENT_TOKEN={"a":"b"}          | settings    | CONSUL_ACL_AGENT_TOKEN holds no ACL token | SecretID
            CONSUL_HTTP_ADDR=consul.invalid:8500      | agent       | consul.invalid:8500: unknown host | set CONSUL_HTTP_ADDR
            CONSUL_HTTP_SSL=true CONSUL_CAPATH=HOME/x | agent       | can't read certificates from HOME/x: no such file or directory; correct CONSUL_CAPATH | : correct the CONSUL_…
            CONSUL_HTTP_SSL=true CONSUL_CACERT=HOME/x | agent       | can't read certificates from HOME/x: no such file or directory; correct CONSUL_CACERT | : correct the CONSUL_…
            TAG_VALUE=-                               | settings    | TAG_KEY is set without TAG_VALUE | ``
            """)
    void tellsWhatIsWrongWithAVariable(String changes, String thing, String seen, String todo) {
        change(changes);
        assertProblem(thing, seen.replace("HOME", home.toString()), todo);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            TAG_VALUE=-                            | EC2 API | not asked until TAG_KEY and TAG_VALUE are both set
            TAG_VALUE=- TAG_KEY=-                  | EC2 API | not needed: TAG_KEY is not set
            AWS_ENDPOINT_URL_EC2=ec2.amazonaws.com | EC2 API | not asked until the settings are right
            CONSUL_HTTP_ADDR=ftp://10.0.0.1        | agent   | not asked until the settings are right
            CONSUL_SERVER=yes                      | ports   | not checked until the settings are right
            """)
    void leavesOutWhatItCannotLookAt(String changes, String thing, String why) {
        change(changes);
        doctor();
        assertEquals("-        " + why, line(thing), this::said);
    }

    @ParameterizedTest
    @CsvSource({
        "CONSUL_QUORUM_RECOVERY=advise CONSUL_LAUNCHER_MODE=exec, recovery, 0",
        "CONSUL_QUORUM_RECOVERY=advise TAG_KEY=- TAG_VALUE=-, recovery, 0",
        "CONSUL_SNAPSHOT_RESTORE=advise CONSUL_LAUNCHER_MODE=exec, restore, 0",
        "CONSUL_QUORUM_RECOVERY=auto CONSUL_LAUNCHER_MODE=exec, recovery, 1"
    })
    void onlyWarnsOfAProtectionWhoseVariableAsksOnlyForAdvice(String changes, String thing, int exitCode) {
        change("CONSUL_SERVER=true BOOTSTRAP_EXPECT=1 " + changes);

        assertEquals(exitCode, doctor(), this::said);
        assertTrue(line(thing).contains("not working"), this::said);
    }

    private void change(String changes) {
        for (String change : changes.split(" ")) {
            String[] parts = change.split("=", 2);
            variables.put(parts[0], parts[1].replace("HOME", home.toString()));
            variables.remove(parts[0], "-");
        }
    }

    @Test
    void tellsOfARecoveryThatKeepsConsulFromStarting() throws IOException {
        Path data = home.resolve("data");
        Files.createDirectories(data.resolve("launcher"));
        Files.createDirectories(data.resolve("raft"));
        Files.write(data.resolve("launcher/journal"), new byte[2]);
        Files.writeString(data.resolve("raft/peers.json"), "[]");
        assertProblem("data", "journal is damaged", "delete the journal if you wrote that file");
    }

    /// A Consul that can't use its data may linger before it ends. `;` separates files, and `=` a file from its text.
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            launcher/journal=x;raft/peers.json=[]                                 | journal is damaged
            server_metadata.json={                                                | server_metadata.json is damaged
            server_metadata.json={"last_seen_unix":1700000000}                    | refuses to rejoin
            node-id=                                                              | node-id is empty
            launcher/owner=i-0aa00000000000002                                    | is that of i-0aa00000000000002
            launcher/diverged=                                                    | has followed the leader of another cluster
            launcher/other-cluster=id-x;launcher/caught-up=2020-01-01T00:00:00Z 9 | the servers with the raft ids id-x lacked
            """)
    void namesACauseOnTheDiskWhetherConsulRunsOrNot(String files, String seen) throws IOException {
        change("CONSUL_SERVER=true BOOTSTRAP_EXPECT=3 CONSUL_QUORUM_RECOVERY=off");
        writeData("raft/peers.info=;" + files);
        assertProblem("data", seen, "");

        line.out.clear();
        Files.createDirectory(home.resolve("proc/7"));
        Files.writeString(home.resolve("proc/7/cmdline"), "consul\0agent\0-server\0-bootstrap-expect=3\0");
        assertProblem("data", seen, "");
    }

    @Test
    void namesACauseOnTheDiskBesideAWrongSetting() throws IOException {
        change("CONSUL_SERVER=true BOOTSTRAP_EXPECT=many");
        writeData("launcher/journal=x;raft/peers.json=[]");
        doctor();
        assertTrue(line("data").contains("journal is damaged"), this::said);
    }

    /// The first server's raft data is gone, and the second has had a leader since.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "launcher/diverged=",
                "raft/peers.info=;launcher/other-cluster=id-x;launcher/caught-up=2999-01-01T00:00:00Z 9"
            })
    void ignoresAMarkThatNoLongerHolds(String files) throws IOException {
        writeData(files);
        assertEquals(0, doctor(), this::said);
    }

    private void writeData(String files) throws IOException {
        for (String file : files.split(";")) {
            String[] nameAndText = file.split("=", 2);
            Path path = home.resolve("data").resolve(nameAndText[0]);
            Files.createDirectories(path.getParent());
            Files.writeString(path, nameAndText[1]);
        }
    }

    /// With the host's process ids, another container's agent is seen too.
    @Test
    void takesTheAgentWithTheConfiguredDataDirectoryForItsOwn() throws IOException {
        for (String name : List.of("other", "data")) {
            Path process = Files.createDirectories(home.resolve("proc/" + name.length()));
            Files.createSymbolicLink(process.resolve("root"), Path.of("/"));
            Files.createDirectories(home.resolve(name));
            Files.writeString(
                    process.resolve("cmdline"),
                    "consul\0agent\0-data-dir=" + home.resolve(name) + "\0-node=" + name + "\0");
        }
        LauncherContext context = line.context(home.resolve("proc"), home.resolve("etc"), "");
        assertEquals(
                List.of(List.of("-data-dir=" + home.resolve("data"), "-node=data")),
                TargetAgent.find(context).arguments());
    }

    @ParameterizedTest
    @CsvSource({
        "0.0.0.0,  '',             0",
        "0.0.0.0,  localhost:8500, 0",
        "0.0.0.0,  10.9.0.2:8500,  1",
        "10.9.0.2, '',             1"
    })
    void findsAnAgentInAnotherNetworkOnlyIfItIsNotAskedAtLoopback(String client, String address, int found)
            throws IOException {
        Files.writeString(Files.createDirectories(home.resolve("proc/self/net")).resolve("fib_trie"), "10.9.0.1");
        Files.writeString(Files.createDirectories(home.resolve("proc/7/net")).resolve("fib_trie"), "10.9.0.2");
        Files.writeString(home.resolve("proc/7/cmdline"), "consul\0agent\0-client=" + client + "\0");
        variables.put("CONSUL_HTTP_ADDR", address);

        LauncherContext context = line.context(home.resolve("proc"), home.resolve("etc"), "");

        assertEquals(found, TargetAgent.find(context).arguments().size());
    }

    /// The launcher's `-data-dir` beats `data_dir` in a file.
    @Test
    void checksTheServerMetadataInTheDirectoryThatConsulWillUse() throws IOException {
        change("CONSUL_SERVER=true BOOTSTRAP_EXPECT=3");
        Files.writeString(home.resolve("config/data.json"), "{\"data_dir\": \"/unused\"}");
        Files.writeString(home.resolve("data/server_metadata.json"), "{");
        doctor();
        assertTrue(said().contains("server_metadata.json is damaged"), this::said);
    }

    @Test
    void takesNoWarningForAProblemBecauseOfAFileNameInIt() throws IOException {
        Files.writeString(home.resolve("config/server_metadata.json.txt"), "{");
        assertEquals(0, doctor(), this::said);
        assertTrue(said().contains("server_metadata.json.txt"), this::said);
    }

    @Test
    void looksAtTheDataDirectoryOfTheArguments() {
        change("CONSUL_DATA_DIR=HOME/proc/self/status");
        doctor("agent", "-data-dir=" + home.resolve("data"));
        assertTrue(
                line("directories").startsWith("ok       the permissions of " + home.resolve("data") + " and "),
                this::said);
    }

    @Test
    void tellsThatTheHopLimitIsTooLow() throws IOException {
        Map<String, String> impatient = Map.of(
                "CONSUL_METADATA", "ec2",
                "AWS_EC2_METADATA_SERVICE_ENDPOINT", ec2.endpoint("127.0.0.1"),
                "AWS_METADATA_SERVICE_TIMEOUT", "0.2",
                "AWS_METADATA_SERVICE_NUM_ATTEMPTS", "1");
        MetadataSettings settings = MetadataSettings.from(new Environment(impatient));
        line.identity = (_, wanted) -> IdentityResolver.resolve(settings, wanted);
        // What a hop limit of 1 looks like behind a bridge.
        ec2.command("fault", "api=token,hang=true,times=-1");
        ec2.command("fault", "api=imds,status=401,times=-1");
        variables.put("AWS_REGION", "eu-central-1");
        assertProblem("metadata", "/latest/api/token", "--http-put-response-hop-limit 2");

        line.out.clear();
        line.useTerminal(home, 80);
        doctor();
        line.out.assertHas(
                "aws ec2 modify-instance-metadata-options --instance-id i-… --http-put-response-hop-limit 2");
    }

    @Test
    void asksNoMetadataThatIsSwitchedOff() {
        variables.put("CONSUL_METADATA", "none");
        variables.put("AWS_REGION", "eu-central-1");
        line.identity = (_, _) -> {
            throw new AssertionError("asked");
        };
        assertEquals(0, doctor(), this::said);
        assertTrue(line("metadata").startsWith("-"), this::said);
    }

    @Test
    void tellsWhatALaunchWarnsOf() {
        line.identity = (_, _) -> new IdentityLookup.Found(known("eu-central-1", NetworkMode.AWSVPC));
        variables.put("CONSUL_SERVER", "true");
        variables.put("BOOTSTRAP_EXPECT", "3");
        assertEquals(0, doctor(), this::said);
        assertTrue(
                said().contains("settings    warning  in awsvpc mode a server has an address of its own"), this::said);
    }

    /// A client in host mode keeps its API on loopback, so only there a port must be free.
    @Test
    void asksHowTheTaskIsAttachedToTheNetwork() {
        Set<IdentityField> asked = EnumSet.noneOf(IdentityField.class);
        line.identity = (_, wanted) -> {
            asked.addAll(wanted);
            return new IdentityLookup.Found(known());
        };
        assertEquals(0, doctor(), this::said);
        assertTrue(asked.contains(IdentityField.NETWORK_MODE), asked::toString);
    }

    @Test
    void tellsHowOldTheNewestSnapshotIs() throws IOException {
        change("CONSUL_SNAPSHOT_URL=file://HOME/etc");
        assertProblem("snapshots", "there is none in file://" + home + "/etc", "consul-launcher snapshot save");
        line.out.clear();

        DateTimeFormatter name = DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z_dc1_1_1.8.7_0123456789abcdef.snap'")
                .withZone(ZoneOffset.UTC);
        Files.createFile(home.resolve("etc").resolve(name.format(Instant.now().minusSeconds(3 * 3600))));
        assertProblem("snapshots", "the newest is 3 h old", "look at the log of the leader's launcher");
        line.out.clear();

        Path report = Path.of(variables.get("CONSUL_DATA_DIR"), "launcher", "snapshots");
        Files.createDirectories(report.getParent());
        Files.writeString(report, "soon\nthe bucket denies it");
        assertProblem("snapshots", "the newest is 3 h old", "the bucket denies it");
        line.out.clear();

        Files.createFile(home.resolve("etc").resolve(name.format(Instant.now().minusSeconds(600))));
        assertEquals(0, doctor(), this::said);
        assertTrue(line("snapshots").startsWith("ok       on: the newest is 10 min old"), this::said);
    }

    @Test
    void tellsThatThePermissionIsMissing() {
        ec2.command("fault", "api=ec2,code=UnauthorizedOperation,times=-1");
        assertProblem("EC2 API", "denies ec2:DescribeInstances", "task role");
    }

    @Test
    void tellsThatTheRegionIsNone() {
        variables.remove("AWS_ENDPOINT_URL_EC2");
        line.identity = (_, _) -> new IdentityLookup.Found(known("no region", NetworkMode.UNKNOWN));
        assertProblem("EC2 API", "no region", ": correct AWS_REGION");
    }

    @Test
    void tellsThatTheRegionIsUnknown() {
        line.identity = (_, _) -> new IdentityLookup.Found(Identity.unknown());
        assertProblem("EC2 API", "the region isn't known", "AWS_REGION");
    }

    @ParameterizedTest
    @CsvSource({"500, false", "501, true"})
    void warnsOfMoreTaggedInstancesThanARecoveryMayHaveTimeToList(int count, boolean warns) {
        for (int i = 1; i < count; i++) {
            ec2.command("launch", "id=i-%017d,address=127.0.5.10,tag:Role=consul".formatted(i));
        }

        doctor();

        assertEquals(warns, said().contains("warning  " + count + " instances carry Role=consul"), this::said);
    }

    @Test
    void asksTheEc2ApiOnlyForATag() {
        variables.remove("TAG_KEY");
        variables.remove("TAG_VALUE");
        assertEquals(0, doctor(), this::said);
        assertEquals(0, ec2.calls(Api.EC2));
    }

    /// A machine image that was made of a running server.
    private void hooks(String launch) {
        ec2.command("group", "name=g,launch=in,termination=out");
        ec2.command(
                "launch", "id=i-0aa00000000000001,address=127.0.5.9,tag:Role=consul,tag:aws:autoscaling:groupName=g");
        variables.putAll(Map.of(
                "CONSUL_SERVER", "true",
                "BOOTSTRAP_EXPECT", "3",
                "CONSUL_LAUNCH_HOOK", launch,
                "CONSUL_TERMINATION_HOOK", "out",
                "AWS_ENDPOINT_URL_AUTO_SCALING", "http://127.0.0.1:" + ec2.port()));
    }

    @Test
    void triesToCompleteLifecycleHooksWithoutHarm() {
        hooks("in");

        assertEquals(0, doctor(), this::said);

        assertTrue(line("hooks").startsWith("ok"), this::said);
        assertTrue(ec2.groupWaitsFor("i-0aa00000000000001"), "the launch is not completed");
    }

    @Test
    void tellsThatALifecycleHookDoesNotExist() {
        hooks("inn");

        assertProblem(
                "hooks",
                "no hook inn for autoscaling:EC2_INSTANCE_LAUNCHING, only [in, out]",
                "correct CONSUL_LAUNCH_HOOK");
    }

    @Test
    void tellsThatLifecycleHooksMayNotBeCompleted() {
        hooks("in");
        ec2.command("fault", "api=autoscaling,code=AccessDenied,times=-1");

        assertEquals(1, doctor(), this::said);
        assertTrue(said().contains("denies autoscaling:CompleteLifecycleAction"), this::said);
        assertTrue(said().contains("denies autoscaling:RecordLifecycleActionHeartbeat"), this::said);
    }

    @Test
    void tellsThatTheDataIsAnotherInstances() throws IOException {
        Path owner = Files.createDirectory(home.resolve("data/launcher")).resolve("owner");
        Files.writeString(owner, "i-0aa00000000000002\n");
        assertProblem(
                "data",
                "the data in " + home.resolve("data") + " is that of i-0aa00000000000002, and this is"
                        + " i-0aa00000000000001",
                ": stop this agent, empty " + home.resolve("data"));
        Files.writeString(owner, "i-0aa00000000000001\n");
        line.out.clear();
        assertEquals(0, doctor(), this::said);
    }

    /// Consul's user may write there, and root reads it.
    @Test
    void showsNothingOfAnOwnerThatIsALinkOrNoInstanceId() throws IOException {
        Path secret = Files.writeString(home.resolve("secret"), "i-0aa00000000000002");
        Path owner = Files.createDirectory(home.resolve("data/launcher")).resolve("owner");
        Files.createSymbolicLink(owner, secret);
        assertEquals(0, doctor(), this::said);
        Files.delete(owner);
        Files.writeString(owner, "root:x:0:0");
        assertEquals(0, doctor(), this::said);
    }

    /// E: servers have a port for gRPC with TLS.
    @ParameterizedTest
    @CsvSource({
        "8301, 127.0.5.9, agent, true",
        "8500, 127.0.5.10, agent -client 127.0.5.10, true",
        "8503, 127.0.5.9, agent -server -bootstrap-expect=3, true",
        "8503, 127.0.5.9, agent, false",
        "9301, 127.0.5.9, agent -serf-lan-port=9301, true",
        "8301, 127.0.5.9, agent -serf-lan-port=9301, false",
        "8503, 127.0.5.9, agent -server -bootstrap-expect=3 -grpc-tls-port=-1, false",
        "8502, 127.0.5.9, agent -grpc-port=8502, true",
        "8501, 127.0.5.9, agent -https-port=8501, true",
        "8600, 127.0.5.10, agent -hcl=addresses{dns=\"127.0.5.10\"}, true",
        "8600, 127.0.5.9, agent -hcl=addresses{dns=\"127.0.5.10\"}, false"
    })
    void tellsWhichPortIsTaken(int port, String address, String command, boolean told) throws IOException {
        try (ServerSocket other = new ServerSocket(port, 1, InetAddress.ofLiteral(address))) {
            doctor(command.split(" "));
            String ports = line("ports");
            boolean named = ports.contains("in use: " + other.getLocalPort() + "/tcp on " + address);
            assertEquals(told, named && ports.contains("stop it"), this::said);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            127.0.5.9 127.0.5.10      | problem .*in use: 9600/tcp on 127.0.5.10.*
            {{ GetInterfaceIP "lo" }} | - .*not checked: 9600/tcp.*
            192.0.2.1                 | problem .*192.0.2.1 is no address of this host.*
            """)
    void callsAPortTakenOnlyAtAnAddressWhereConsulWillListen(String addresses, String row) throws IOException {
        variables.put("CONSUL_CLIENT", addresses);
        try (var _ = new ServerSocket(9600, 1, InetAddress.ofLiteral("127.0.5.10"))) {
            doctor("agent", "-dns-port=9600", "-http-port=-1");
        }

        assertTrue(line("ports").matches("(?s)" + row), this::said);
    }

    @Test
    void advisesToTerminateAStoppedServerOnlyIfItsDataIsNotNeeded() {
        ec2.command("launch", "id=i-0aa00000000000002,address=127.0.5.10,tag:Role=consul");
        ec2.command("stop", "id=i-0aa00000000000002");

        assertEquals(0, doctor(), this::said);

        line.out.assertHas("i-0aa00000000000002: start it. Only if you don't need its data, terminate it");
    }

    private void runAgent(String... arguments) throws IOException {
        Files.createDirectory(home.resolve("proc/7"));
        Files.writeString(home.resolve("proc/7/cmdline"), "consul\0agent\0" + String.join("\0", arguments) + "\0");
        Files.writeString(home.resolve("proc/7/status"), "PPid:\t6\n");
        Files.createDirectory(home.resolve("proc/6"));
        Files.writeString(home.resolve("proc/6/cmdline"), "java\0consul.launcher.cli.Main\0run\0");
    }

    @Test
    void takesTheArgumentsOfTheAgentThatRuns() throws IOException {
        runAgent("-server", "-bootstrap-expect=3");
        variables.put("BOOTSTRAP_EXPECT", "3");
        assertEquals(0, doctor(), this::said);
        assertTrue(line("settings").contains("for a server"), this::said);
        assertTrue(line("ports").startsWith("-"), this::said);
    }

    @Test
    void tellsThatNoAgentAnswersAndLeavesTheLeaderOut() {
        agent.close();
        assertProblem("agent", "no answer from http://", "CONSUL_HTTP_ADDR");
        assertTrue(line("leader").startsWith("-        not known without the agent"), this::said);
    }

    @Test
    void namesBothAddressesIfTheVariableLeadsPastTheRunningAgent() throws IOException {
        runAgent("-client=127.0.0.1", "-http-port=" + agent.getPort());
        variables.put("CONSUL_HTTP_ADDR", ADDRESS + ":18500");

        assertProblem(
                "agent",
                "CONSUL_HTTP_ADDR is set to http://" + ADDRESS + ":18500, but the agent listens at http://127.0.0.1:"
                        + agent.getPort(),
                "unset it");
    }

    /// Not the one that runs here, which another agent may be.
    @Test
    void asksTheAgentWhereTheGivenArgumentsSayThatItListens() throws IOException {
        variables.remove("CONSUL_HTTP_ADDR");
        variables.remove("CONSUL_CLIENT");
        Files.createDirectory(home.resolve("proc/7"));
        Files.writeString(home.resolve("proc/7/cmdline"), "consul\0agent\0-client=127.0.5.10\0-http-port=1\0");

        doctor("agent", "-client=" + agent.getHostName(), "-http-port", Integer.toString(agent.getPort()));

        assertTrue(line("agent").startsWith("ok       answers at http://" + agent.getHostName()), this::said);
    }

    @Test
    void tellsThatTheAgentKnowsNoLeader() {
        answer("\"\"");
        assertProblem("leader", "the agent knows no leader", "consul-launcher status");
    }

    @Test
    void namesTheGossipKeyIfTheAgentHasNotJoined() {
        answer("\"\"");

        assertProblem("leader", "hasn't joined", "gossip key (CONSUL_ENCRYPT)");
    }

    @Test
    void tellsThatConsulWillNotLetTheServerRejoin() throws IOException {
        answer("\"10.0.0.9:8300\"");
        variables.put("CONSUL_SERVER", "true");
        variables.put("BOOTSTRAP_EXPECT", "3");
        Files.writeString(home.resolve("data/server_metadata.json"), "{\"last_seen_unix\":1700000000}");
        assertProblem("data", "refuses to rejoin: delete that file", "empty " + home.resolve("data"));
    }

    @Test
    void takesNoOtherWords() {
        assertEquals(64, doctor("version"));
    }

    private void answer(String leader) {
        answers.put("/v1/status/leader", reply(200, leader));
    }

    /// E: a server stays one where its directory is wrong.
    @ParameterizedTest
    @ValueSource(strings = {"argument", "variable", "file"})
    void knowsAServerWhoseDirectoryIsWrong(String by) throws IOException {
        variables.put("CONSUL_DATA_DIR", Files.createFile(home.resolve("file")).toString());
        variables.put("BOOTSTRAP_EXPECT", "3");
        switch (by) {
            case "variable" -> variables.put("CONSUL_SERVER", "true");
            case "file" -> Files.writeString(home.resolve("config/server.json"), "{\"server\": true}");
            default -> Files.writeString(home.resolve("etc/none"), "");
        }
        assertEquals(1, by.equals("argument") ? doctor("agent", "-server") : doctor("agent"), this::said);
        assertTrue(line("settings").contains("for a server"), this::said);
    }

    @ParameterizedTest
    @CsvSource({
        "200, '[{\"Allow\":true},{\"Allow\":false},{\"Allow\":true}]', problem, 'finding lost servers by their tag needs agent_prefix \"\" { policy = \"write\" }'",
        "200, '[{\"Allow\":true},{\"Allow\":true},{\"Allow\":true}]', ok, has the ACL rules",
        "401, ACL support disabled, ok, or there are no ACLs",
        "403, ACL not found, problem, Consul doesn't know the launcher's token",
        "404, '', -, can't be checked: HTTP 404"
    })
    void tellsWhichFeatureLacksWhichRule(int status, String body, String state, String seen) {
        answers.put("/v1/internal/acl/authorize", reply(status, body));
        assertEquals(state.equals("problem") ? 1 : 0, doctor(), this::said);
        assertTrue(line("token").startsWith(state) && line("token").contains(seen), this::said);
        assertEquals(state.equals("problem"), line("token").contains("CONSUL_HTTP_TOKEN_FILE"), this::said);
    }

    @Test
    void namesTheSettingThatForbidsTheLaunchersWrites() {
        answers.put("/v1/internal/acl/authorize", reply(403, "Access is restricted"));
        assertProblem("http_config", "can't work: http_config.allow_write_http_from forbids", "127.0.0.0/8");
    }

    private int doctor(String... words) {
        return line.run(home, "", "doctor", words);
    }

    private void assertProblem(String thing, String seen, String todo) {
        assertEquals(1, doctor(), this::said);
        String line = line(thing);
        assertTrue(line.startsWith("problem"), this::said);
        assertTrue(line.contains(seen) && line.contains(todo), this::said);
        // The line of each protection that depends on the thing repeats its cause.
        long others = said().lines()
                .filter(each -> each.contains(" problem ") && !each.startsWith(thing + " "))
                .filter(each -> !each.contains(" not working: "))
                .count();
        assertEquals(0, others, this::said);
        assertTrue(line("verdict:").startsWith("failed") && line("verdict:").contains(thing), this::said);
    }

    /// What is said of a thing, with what to do.
    private String line(String thing) {
        return said().lines()
                .filter(each -> each.startsWith(thing + " "))
                .map(each -> each.substring(thing.length()).strip())
                .findFirst()
                .orElse("");
    }

    private String said() {
        return line.out.toString();
    }

    private static Identity known() {
        return known("eu-central-1", NetworkMode.UNKNOWN);
    }

    private static Identity known(String region, NetworkMode networkMode) {
        return CommandLine.instance("i-0aa00000000000001", region, networkMode);
    }
}
