package consul.launcher.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.contract.Needs;
import consul.launcher.testkit.Laptop;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// `doctor` beside a task of the official script, in set-ups like those of public task definitions and compose files.
/// Each is then moved twice, to see that Consul changes what `doctor` has named, and nothing otherwise.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
@Needs(Needs.NAMESPACES)
final class MoveConsulIT {

    private static final String IN_BRIDGE = Laptop.SETUP;
    private static final String ON_HOST = Laptop.SETUP + " && mkdir -p /sys/class/net/eth0/device";

    /// The flags that a patched script takes from the metadata service.
    private static final String BY_CURL = " -node=" + MoveSetup.INSTANCE + " -advertise=" + Laptop.ADDRESS;

    private static final String KEY = "TW92ZUNvbnN1bElUIGdvc3NpcCBrZXkgb2YgMzIgYi4=";
    private static final String ACLS = "{\"acl\": {\"enabled\": true, \"default_policy\": \"deny\","
            + " \"tokens\": {\"agent_master\": \"" + MoveSetup.TOKEN + "\"}}}";

    @TempDir
    private Path directory;

    /// @param network shell commands that make it
    /// @param file the configuration in the volume `$CONFIG`
    /// @param task the old one. The new one is the same, without the flags from `curl`
    /// @param forgotten the words that the wrong task lacks
    /// @param row a part of what `doctor` says of that task
    /// @param field of `/v1/agent/self`, which that task changes
    record Move(String network, String file, String task, String forgotten, String row, String field) {
        @Override
        public String toString() {
            return "without " + forgotten;
        }
    }

    static Stream<Move> moves() {
        return Stream.of(
                new Move(
                        ON_HOST,
                        "",
                        "$DATA $AGENT -client=0.0.0.0 -retry-join=10.0.0.9" + BY_CURL,
                        "-client=0.0.0.0",
                        "warning the HTTP API is at 0.0.0.0:8500 now, and would be at 127.0.0.1:8500: to keep it, give:"
                                + " -client=0.0.0.0",
                        "HTTPAddrs"),
                new Move(
                        ON_HOST,
                        "",
                        "$DATA $AGENT -server -bootstrap-expect=1 -ui -client=0.0.0.0" + BY_CURL,
                        "$DATA",
                        "doesn't have the running agent's data",
                        "NodeID"),
                new Move(
                        ON_HOST,
                        "",
                        "$DATA CONSUL_BIND_INTERFACE=eth0 CONSUL_CLIENT_INTERFACE=lo $AGENT -dns-port=53"
                                + " -recursor=10.0.0.2 -retry-join=10.0.0.9",
                        "-dns-port=53",
                        "warning DNS is at 127.0.0.1:53 now, and would be at 127.0.0.1:8600: to keep it, give:"
                                + " -dns-port=53",
                        "DNSAddrs"),
                new Move(
                        ON_HOST,
                        "",
                        "$DATA CONSUL_BIND_INTERFACE=eth0 CONSUL_CLIENT_INTERFACE=eth0 $AGENT -datacenter=prod"
                                + " -retry-join=10.0.0.9",
                        "-datacenter=prod",
                        "problem the datacenter is prod now, and would be dc1: to keep it, give: -datacenter=prod",
                        "Datacenter"),
                new Move(
                        ON_HOST,
                        "",
                        "$DATA CONSUL_BIND_INTERFACE=eth0 CONSUL_CLIENT_INTERFACE=eth0 $AGENT -retry-join=10.0.0.9",
                        "CONSUL_CLIENT_INTERFACE=eth0",
                        "warning the HTTP API is at 10.0.0.5:8500 now, and would be at 127.0.0.1:8500",
                        "HTTPAddrs"),
                new Move(
                        IN_BRIDGE,
                        "",
                        "$DATA CONSUL_METADATA=none CONSUL_HTTP_TOKEN=" + MoveSetup.TOKEN + " CONSUL_LOCAL_CONFIG='"
                                + ACLS + "' $AGENT -server -bootstrap -client=0.0.0.0",
                        "CONSUL_LOCAL_CONFIG='" + ACLS + "'",
                        "problem ACLs are on with the default policy deny now, and would be off",
                        "ACLsEnabled"),
                new Move(
                        IN_BRIDGE,
                        """
                        ca_file = "$CERTS/consul-agent-ca.pem"
                        cert_file = "$CERTS/dc1-server-consul-0.pem"
                        key_file = "$CERTS/dc1-server-consul-0-key.pem"
                        verify_incoming = true
                        verify_outgoing = true
                        verify_server_hostname = true
                        ports { https = 8501 }
                        """,
                        "$DATA $CONFIG CONSUL_METADATA=none $AGENT -server -bootstrap-expect=3 -client=0.0.0.0",
                        "$CONFIG",
                        "problem TLS is on with verify_incoming now, and would be off",
                        "VerifyOutgoing"),
                new Move(
                        IN_BRIDGE,
                        """
                        node_name = "api-1"
                        client_addr = "0.0.0.0"
                        bind_addr = "{{GetPrivateIP}}"
                        advertise_addr = "{{GetPrivateIP}}"
                        leave_on_terminate = true
                        retry_join = ["10.0.0.9"]
                        """,
                        "$DATA $CONFIG $AGENT",
                        "$CONFIG",
                        "problem the node name is api-1 now, and would be " + MoveSetup.INSTANCE
                                + ": to keep it, give: -node=api-1",
                        "NodeName"),
                new Move(
                        ON_HOST,
                        "",
                        "$DATA $AGENT -server -bootstrap-expect=3 -client=0.0.0.0 -advertise=192.168.1.100",
                        "-advertise=192.168.1.100",
                        "problem the advertised address is 192.168.1.100 now, and would be 10.0.0.5",
                        "Addr"),
                new Move(
                        ON_HOST,
                        "",
                        "$DATA $AGENT -server -client=0.0.0.0 -retry-join=10.0.0.9",
                        "-server",
                        "problem the agent is a server now, and would be a client: to keep it, give: -server",
                        "Server"),
                new Move(
                        ON_HOST,
                        "",
                        "$DATA $AGENT -encrypt=" + KEY + " -disable-keyring-file -client=0.0.0.0"
                                + " -hcl='addresses = { http = \"127.0.0.1\" }' -retry-join=10.0.0.9" + BY_CURL,
                        "-encrypt=" + KEY,
                        "problem gossip encryption is on now, and would be off",
                        "encrypted"),
                new Move(
                        ON_HOST,
                        "",
                        "$DATA $AGENT -node-id=0e100000-0000-4000-8000-000000000005 -node= -retry-join=10.0.0.9",
                        "-node-id=0e100000-0000-4000-8000-000000000005",
                        "problem the node id is 0e100000-0000-4000-8000-000000000005 now, and would be a new one",
                        "NodeID"),
                new Move(
                        IN_BRIDGE + " && ip addr add 2600:1f18::5/64 dev eth0 nodad",
                        "",
                        "$DATA CONSUL_METADATA=none $AGENT -server -bind=:: -client=0.0.0.0",
                        "-bind=::",
                        "problem the advertised address is 2600:1f18::5 now, and would be 10.0.0.5",
                        "Addr"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("moves")
    void namesWhatAForgottenSettingChangesAndNothingInTheCorrectMove(Move move) {
        String right = move.task().replace(BY_CURL, "");
        String wrong = right.replace(move.forgotten(), "");
        String machine = move.network() + " && set -- unshare --uts sh -c 'hostname " + MoveSetup.HOST_NAME
                + " && exec \"$@\"' - \"$@\"";

        List<String> printed =
                OwnNetwork.run(machine, MoveSetup.class, directory, move.file(), move.task(), right, wrong);

        assertHas(printed, "right exits with 0", "");
        assertHas(printed, "right: move ok no difference", "");
        assertHas(printed, "right changes []", "");
        assertHas(printed, "wrong exits with " + (move.row().startsWith("warning") ? 0 : 1), "");
        assertHas(printed, "wrong: move", move.row());
        assertHas(printed, "wrong changes", move.field());
    }

    private static void assertHas(List<String> printed, String beginning, String part) {
        assertTrue(
                printed.stream().anyMatch(line -> line.startsWith(beginning) && line.contains(part)),
                () -> beginning + " … " + part + " is missing in:\n" + String.join("\n", printed));
    }
}
