package consul.launcher.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.host.metadata.IdentityLookup;
import consul.launcher.host.metadata.NetworkMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What `plan` and `doctor` say of an agent that would fail, be open to all, or use an old token.
final class StartAdviceTest {

    private static final String OPEN = "open on every interface of the instance";
    private static final String PERSISTENCE = "-hcl=acl { enable_token_persistence = true }";

    @TempDir
    private Path home;

    private final CommandLine line = new CommandLine();

    /// The launcher believes that it is root, and that Consul runs as a user who owns none of the files.
    @BeforeEach
    void container() throws IOException {
        write("proc/self/status", "Uid:\t0\t0\t0\t0\nCapEff:\t00000000a80425fb\n");
        write("etc/passwd", "consul:x:54321:54321::/home/consul:/bin/sh\n");
        write("etc/group", "consul:x:54321:\n");
        write("bin/su-exec", "");
        line.variables.put("PATH", home.resolve("bin").toString());
        line.variables.put(
                "CONSUL_DATA_DIR", Files.createDirectory(home.resolve("data")).toString());
        line.variables.put(
                "CONSUL_CONFIG_DIR",
                Files.createDirectory(home.resolve("config")).toString());
        line.variables.put("CONSUL_RETRY_JOIN", "127.0.0.2");
        line.variables.put("CONSUL_HTTP_ADDR", "unix://" + home.resolve("nobody.sock"));
        network(NetworkMode.HOST);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # where the data is | variable                      | servers | warning
            container           | -                             | 1       | lies beside the volume /consul/data
            container           | -                             | 3       | lies beside the volume /consul/data
            host                | -                             | 1       |
            named volume        | ECS_CONTAINER_METADATA_URI_V4 | 1       |
            anonymous volume    | -                             | 1       |
            anonymous volume    | ECS_CONTAINER_METADATA_URI_V4 | 1       | each deployment starts empty
            anonymous volume    | ECS_CONTAINER_METADATA_URI_V4 | 3       |
            task's volume       | ECS_CONTAINER_METADATA_URI_V4 | 1       | mount a volume with a sourcePath
            named volume        | AWS_EXECUTION_ENV             | 1       | mount an EFS volume
            efs                 | AWS_EXECUTION_ENV             | 1       |
            """)
    void warnsOfAServersDataThatEndsWithTheContainer(String place, String variable, int servers, String warning)
            throws IOException {
        Path data = home.toRealPath().resolve("data");
        String mount = switch (place) {
            case "named volume" -> "/volumes/consul/_data " + data + " rw - ext4";
            case "anonymous volume" -> "/volumes/" + "0f".repeat(32) + "/_data " + data + " rw shared:1 - ext4";
            case "task's volume" -> "/volumes/ecs-consul-7-data-" + "0f".repeat(10) + "/_data " + data + " rw - ext4";
            case "efs" -> "/ " + data + " rw - nfs4";
            default -> "/ /proc rw - proc";
        };
        write("proc/self/mountinfo", """
                1 0 0:1 / / rw - %s root rw
                2 1 8:1 /volumes/other/_data /consul/data rw - ext4 /dev/sda1 rw
                3 1 8:1 %s /dev/sda1 rw
                """.formatted(place.equals("host") ? "ext4" : "overlay", mount));
        line.variables.put(variable, variable.startsWith("ECS") ? "http://127.0.0.1:9/v4" : "AWS_ECS_FARGATE");
        line.variables.put("CONSUL_LEAVE", "always");

        String said = plan("agent", "-server", "-bootstrap-expect=" + servers);

        assertEquals(warning != null, said.contains("ends with the container"), said);
        assertHas(said, warning == null ? "-bootstrap-expect" : warning);
    }

    @Test
    void saysThatAVariableWithPemTextTakesAPath() {
        line.variables.put("CONSUL_CACERT", "-----BEGIN CERTIFICATE-----\nMIIC\n-----END CERTIFICATE-----");

        assertHas(plan("agent"), "CONSUL_CACERT has PEM text, but takes a path");
    }

    @Test
    void doctorDoesNotSayThatARunningConsulWillNotStart() throws IOException {
        Files.writeString(writePrivate("data/node-id"), "id");
        write("proc/7/cmdline", "consul\0agent\0-data-dir=" + home.resolve("data") + "\0");

        line.run(home, "", "doctor");

        line.out.assertHas("can't be read by uid 54321, which matters only once the launcher starts this Consul");
    }

    /// As with `user: 1234:1234` and `docker exec -u root`, where root may lack all capabilities.
    @ParameterizedTest
    @CsvSource({"00000000a80425fb", "0000000000000000"})
    void doctorJudgesTheDataByTheUserOfTheRunningAgent(String capabilities) throws IOException {
        write("proc/self/status", "Uid:\t0\t0\t0\t0\nCapEff:\t" + capabilities + "\n");
        Path file = Files.writeString(writePrivate("data/node-id"), "id");
        Files.setAttribute(file, "unix:mode", 0640);
        runAgentAs(1234, Files.getAttribute(file, "unix:gid"));

        line.run(home, "", "doctor");

        assertFalse(line.out.has("54321") || line.out.has("chown"), line.out::toString);
    }

    @Test
    void doctorNamesDataThatTheUserOfTheRunningAgentCannotRead() throws IOException {
        Files.writeString(writePrivate("data/node-id"), "id");
        runAgentAs(1234, 1234);

        line.run(home, "", "doctor");

        line.out.assertHas("can't be read by uid 1234, so Consul won't start");
    }

    private void runAgentAs(int uid, Object otherGroup) throws IOException {
        write("proc/6/cmdline", "java\0consul.launcher.cli.Main\0run\0");
        write("proc/7/cmdline", "consul\0agent\0-data-dir=" + home.resolve("data") + "\0");
        String ids = ("\t" + uid).repeat(4);
        write("proc/7/status", "PPid:\t6\nUid:" + ids + "\nGid:" + ids + "\nGroups:\t" + otherGroup + " \n");
    }

    @Test
    void saysThatAServerOnTheHostsNetworkListensOnTheInstance() {
        assertHas(plan("agent", "-server"), "default: every interface of the instance");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            HOST   | -server         | ui = true                                        | true
            HOST   | -client=0.0.0.0 | ui = true                                        | true
            HOST   | -ui             | addresses { http = "::" }                        | true
            HOST   | -server         | acl { enabled = true }                           | true
            HOST   | -server         | acl { enabled = true, default_policy = "deny" }  | false
            HOST   | -server         | client_addr = "127.0.0.1"                        | false
            HOST   | -server         | addresses { http = "127.0.0.1" }                 | false
            HOST   | -server         | ports { http = -1 }                              | false
            HOST   | -ui             | ui = true                                        | false
            AWSVPC | -server         | ui = true                                        | false
            """)
    void warnsOfAnUnprotectedApiOnTheHostsNetwork(NetworkMode mode, String flag, String hcl, boolean warns) {
        network(mode);

        String said = plan("agent", flag, "-hcl=" + hcl);

        assertEquals(warns, said.contains(OPEN), said);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            enable_script_checks = true                                                           | true
            enable_script_checks = true, addresses { http = "10.0.0.9" }, ports { https = 8501 }  | false
            addresses { http = "127.0.0.1" } ports { https = 8501 }                               | true
            """)
    void saysWhenOtherServersCannotAskAServerThatStaysOnLoopback(String hcl, boolean isClosed) {
        String tag = "-retry-join=provider=aws tag_key=Role tag_value=consul";

        String said = plan("agent", "-server", tag, "-hcl=" + hcl);

        assertHas(said, "stays on 127.0.0.1");
        assertEquals(isClosed, said.contains("other servers can't ask this one"), said);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ui = true                                                                | true
            client_addr = "10.0.0.9"                                                 | true
            acl { enabled = true }                                                   | true
            acl { enabled = true, default_policy = "deny", tokens { default = "t" }} | true
            ports { http = -1, https = 8501 }                                        | true
            ports { http = -1, https = 8501 } verify_incoming = true                 | false
            acl { enabled = true, default_policy = "deny" }                          | false
            client_addr = "127.0.0.1"                                                | false
            enable_script_checks = true                                              | false
            """)
    void warnsOfASidecarThatIsOpenToItsNetwork(String hcl, boolean warns) {
        network(NetworkMode.AWSVPC);

        String said = plan("agent", "-hcl=" + hcl);

        assertEquals(warns, said.contains("open at the task's address"), said);
    }

    @ParameterizedTest
    @ValueSource(strings = {"-dns-port=53", "-hcl=ports { dns = 53 }", "-http-port=80", "-hcl=ports { https = 443 }"})
    void namesTheVariableThatAllowsAPrivilegedPort(String flag) {
        assertHas(plan("agent", flag), "set CONSUL_ALLOW_PRIVILEGED_PORTS");
        assertHas(plan("consul", "agent", flag), "set CONSUL_ALLOW_PRIVILEGED_PORTS");
    }

    @Test
    void saysNothingOfAPortThatIsOffOrAllowed() throws IOException {
        assertFalse(plan("agent", "-dns-port=-1").contains("is privileged"));

        line.variables.put("CONSUL_ALLOW_PRIVILEGED_PORTS", "1");
        assertFalse(plan("agent", "-dns-port=53").contains("is privileged"));

        line.variables.remove("CONSUL_ALLOW_PRIVILEGED_PORTS");
        write("proc/sys/net/ipv4/ip_unprivileged_port_start", "0\n");
        assertFalse(plan("agent", "-dns-port=53").contains("is privileged"));
    }

    @Test
    void saysThatOnlyRootCanAllowAPrivilegedPort() throws IOException {
        write("proc/self/status", "Uid:\t100\t100\t100\t100\nCapEff:\t0000000000000000\n");
        line.variables.put("CONSUL_ALLOW_PRIVILEGED_PORTS", "1");

        assertHas(plan("agent", "-dns-port=53"), "start the container as root");
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft/peers.json", "raft/raft.db", "serf/local.keyring"})
    void namesDataThatConsulsUserCannotRead(String name) throws IOException {
        Path file = writePrivate("data/" + name);

        assertHas(plan("agent", "-server"), file + " (owner");
        assertHas(plan("consul", "agent", "-server", "-data-dir=" + home.resolve("data")), file + " (owner");
    }

    @Test
    void namesAKeyThatConsulsUserCannotRead() throws IOException {
        Path file = writePrivate("tls/key.pem");

        assertHas(plan("agent", "-hcl=key_file = \"" + file + "\""), file + " (owner");
    }

    @ParameterizedTest
    @CsvSource({
        "plan, agent, CONSUL_ACL_AGENT_TOKEN",
        "doctor, agent, CONSUL_ACL_AGENT_TOKEN",
        "plan, default, CONSUL_ACL_DEFAULT_TOKEN"
    })
    void namesAPersistedTokenThatBeatsTheConfiguredOne(String command, String kind, String variable)
            throws IOException {
        Path file = write("data/acl-tokens.json", "{\"" + kind + "\": \"old-s3cret\"}");
        line.variables.put(variable, "new-s3cret");

        line.run(home, "", command, "agent", "-bind=127.0.5.77", "-client=127.0.5.77", PERSISTENCE);

        assertHas(said(), "persisted in " + file + ", not that of " + variable);
        assertFalse(said().contains("s3cret"), this::said);
    }

    @Test
    void doesNotWarnOfAPersistedTokenThatIsEqualOrUnused() throws IOException {
        write("data/acl-tokens.json", "{\"agent\": \"old\"}");
        line.variables.put("CONSUL_ACL_AGENT_TOKEN", "old");
        assertFalse(plan("agent", PERSISTENCE).contains("not that of"));

        line.variables.put("CONSUL_ACL_AGENT_TOKEN", "new");
        assertFalse(plan("agent").contains("acl-tokens.json"));
    }

    private void network(NetworkMode mode) {
        line.identity =
                (_, _) -> new IdentityLookup.Found(CommandLine.instance("i-0123456789abcdef0", "eu-west-1", mode));
    }

    private String plan(String... words) {
        line.out.clear();
        line.err.clear();
        assertEquals(0, line.run(home, "", "plan", words), this::said);
        return said();
    }

    private String said() {
        return line.out + "\n" + line.err;
    }

    private Path write(String name, String text) throws IOException {
        Path file = home.resolve(name);
        var open = PosixFilePermissions.fromString("rwxr-xr-x");
        Files.setPosixFilePermissions(
                Files.createDirectories(file.resolveSibling(".").normalize()), open);
        return Files.setPosixFilePermissions(Files.writeString(file, text), open);
    }

    private Path writePrivate(String name) throws IOException {
        return Files.setPosixFilePermissions(write(name, ""), PosixFilePermissions.fromString("rw-------"));
    }

    private static void assertHas(String text, String part) {
        assertTrue(text.contains(part), text);
    }
}
