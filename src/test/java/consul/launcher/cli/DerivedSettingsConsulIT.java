package consul.launcher.cli;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import consul.launcher.contract.Needs;
import consul.launcher.host.container.SetupStep;
import consul.launcher.host.metadata.IdentityLookup;
import consul.launcher.host.metadata.NetworkMode;
import consul.launcher.start.plan.LaunchPlan;
import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.Generated;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.ServerCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// What the launcher derives, against the user's own value for it and for its neighbours. A real Consul runs each row.
@Needs({"curl", Needs.NAMESPACES})
final class DerivedSettingsConsulIT {

    /// The columns:
    /// 1. the role, and the groups of variables in [#variables];
    /// 2. the user's keys and flags; `node_meta` has a number of keys, and `AUTHORITIES` is a directory of
    ///    certificates;
    /// 3. what Consul then runs with, by the names in `/v1/agent/self`; `log:` and `warns:` stand before a part of
    ///    Consul's output and of a warning;
    /// 4. `old` or `new` for a row that holds only before or since Consul 1.14.
    private static final String ROWS = """
            server         | enable_script_checks=true | HTTPAddrs=tcp://127.0.0.1:8500; warns:stays on 127.0.0.1 |
            sidecar        | -enable-script-checks | HTTPAddrs=tcp://127.0.0.1:8500; warns:stays on 127.0.0.1 |
            server tls acl | enable_script_checks=true acl.default_policy="allow" | HTTPSAddrs=tcp://127.0.0.1:8501 |
            sidecar acl    | enable_script_checks=true | HTTPAddrs=tcp://127.0.0.1:8500; warns:default token |
            server acl     | enable_script_checks=true | HTTPAddrs=tcp://0.0.0.0:8500 |
            server         | enable_local_script_checks=true | HTTPAddrs=tcp://0.0.0.0:8500 |
            server         | enable_script_checks=true client_addr="0.0.0.0" | HTTPAddrs=tcp://0.0.0.0:8500; warns:run commands |
            server         | enable_script_checks=true addresses.http="127.0.0.1" | DNSAddrs=tcp://0.0.0.0:8600,udp://0.0.0.0:8600 |
            server tls     | addresses.http="127.0.0.1" | HTTPSAddrs=tcp://127.0.0.1:8501 |
            server tls     | addresses.http="127.0.0.1" -client=0.0.0.0 | HTTPSAddrs=tcp://127.0.0.1:8501 |
            sidecar        | addresses.http="127.0.0.1" ports.grpc=8502 | GRPCAddrs=tcp://127.0.0.1:8502 |
            server acl tls | addresses.http="127.0.0.1" | HTTPSAddrs=tcp://0.0.0.0:8501 |
            server acl tls strict | acl_default_policy="allow" | HTTPAddrs=tcp://127.0.0.1:8500; HTTPSAddrs=tcp://0.0.0.0:8501 |
            server         | bind_addr="127.0.0.1" | AdvertiseAddrLAN=127.0.0.1 |
            server         | node_meta=64 | warns:only 64 keys |

            server tls     | ports.grpc=8502 | GRPCAddrs=tcp://0.0.0.0:8502; GRPCTLSPort=8503 | new
            server tls     | -grpc-port=8502 -grpc-tls-port=9503 | GRPCPort=8502; GRPCTLSPort=9503 | new
            server tls     | ports.grpc=8502 | GRPCPort=8502; warns:speaks TLS | old
            client tls     | ports.grpc=8502 | log:Auto-Encrypt-TLS: true |
            client tls     | ports.grpc=8502 tls.grpc.use_auto_cert=true | log:Auto-Encrypt-TLS: true | new
            server tls     | ports.http=8501 | HTTPPort=8501; HTTPSPort=-1; warns:ports.https |
            server tls     | -dns-port=8501 | DNSPort=8501; HTTPSPort=-1 |
            server tls     | ports.grpc_tls=8501 | GRPCTLSPort=8501; HTTPSPort=-1 | new
            server tls     | ports.https=8443 ports.server=9300 ports.serf_lan=9301 | HTTPSPort=8443; ServerPort=9300 |

            server tls     | verify_outgoing=false verify_incoming=false | VerifyOutgoing=false |
            server tls     | tls.defaults.verify_outgoing=false | VerifyOutgoing=true; warns:takes only TLS | new
            server tls     | verify_server_hostname=false | VerifyOutgoing=true; VerifyServerHostname=false |
            server tls     | tls.https.ca_path=AUTHORITIES tls.grpc.ca_path=AUTHORITIES | TLS/HTTPS/CAFile=; TLS/GRPC/CAFile= | new
            server tls     | connect.enabled=false | ConnectEnabled=true; warns:connect.enabled |
            server tls     | connect.enabled=false auto_encrypt.allow_tls=false | ConnectEnabled=false |
            client tls     | auto_config.enabled=false | log:Auto-Encrypt-TLS: true |
            client tls acl | auto_config.enabled=true auto_config.intro_token="t" auto_config.server_addresses=["127.0.0.1:1"] | log:Auto-Encrypt-TLS: false |
            server acl     | acl_datacenter="dc1" acl_default_policy="allow" acl_down_policy="deny" | ACLDefaultPolicy=allow; ACLDownPolicy=deny |

            client tuned   | dns_config.use_cache=true | DNSUseCache=true |
            client tuned   | dns_config.max_stale="5s" limits.rpc_max_burst=7 | DNSUseCache=false; DNSMaxStale=5s; HTTPMaxConnsPerClient=300; RPCMaxBurst=7 |
            server tuned   | autopilot.cleanup_dead_servers=false performance.rpc_hold_timeout="1s" skip_leave_on_interrupt=false -ui-dir=/ | AutopilotMinQuorum=3; AutopilotCleanupDeadServers=false; RPCHoldTimeout=1s; SkipLeaveOnInt=false; LeaveOnTerm=true |
            server tuned   | bootstrap=true autopilot.min_quorum=0 performance.raft_multiplier=2 limits.http_max_conns_per_client=9 discovery_max_stale="1s" leave_on_terminate=false | Bootstrap=true; AutopilotMinQuorum=0; ConsulRaftElectionTimeout=2s; HTTPMaxConnsPerClient=9; DiscoveryMaxStale=1s; LeaveOnTerm=false |
            client tuned   | node_name="own" advertise_addr="127.0.0.1" retry_join=["127.0.0.3"] retry_max=9 | NodeName=own; AdvertiseAddrLAN=127.0.0.1; RetryJoinLAN=127.0.0.3; RetryJoinIntervalLAN=30s |
            client tuned   | use_streaming_backend=true advertise_reconnect_timeout="20s" ui_config.dir="/" | UseStreamingBackend=true; AdvertiseReconnectTimeout=20s | new
            client tuned   | limits.rpc_max_burst=7 | RPCClientTimeout=7s; HTTPMaxConnsPerClient=300 | new
            server tuned   | limits.rpc_client_timeout="30s" | RPCClientTimeout=30s | new
            server acl tls tuned | -dev | HTTPAddrs=tcp://127.0.0.1:8500; ACLsEnabled=false; HTTPSPort=-1 |
            """;

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final ServerCertificate CERTIFICATE = ServerCertificate.valid();
    private static final Map<String, String> TOKENS = ClusterSecrets.tokens();

    /// Where a setting may be in `DebugConfig`, by the version of Consul.
    private static final List<String> SECTIONS = List.of("/", "/TLS/InternalRPC/", "/ACLResolverSettings/");

    @TempDir
    private Path home;

    record Row(List<String> groups, List<String> given, List<String> expected) {}

    static List<Row> rows() {
        String age = PlannedConsul.VERSION.matches("Consul v1\\.([0-9]|1[0-3])\\..*") ? "old" : "new";
        return ROWS.lines()
                .filter(line -> !line.isEmpty())
                .map(line -> line.split(" *\\| *", -1))
                .filter(cells -> cells[3].isEmpty() || cells[3].equals(age))
                .map(cells -> new Row(
                        List.of(cells[0].split(" ")), List.of(cells[1].split(" ")), List.of(cells[2].split("; "))))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("rows")
    void fitsTheUsersOwnSettings(Row row) throws IOException {
        String keys = configuration(row).toString();
        List<String> byVariable = outcome(plan(row, Map.of("CONSUL_LOCAL_CONFIG", keys), List.of()));
        List<String> byHcl = outcome(plan(row, Map.of(), List.of("-hcl=" + keys)));
        Files.writeString(home.resolve("own.json"), keys);

        LaunchPlan plan = plan(row, Map.of(), List.of());

        check(row, plan);
        assertEquals(outcome(plan), byVariable, row + " by CONSUL_LOCAL_CONFIG");
        assertEquals(outcome(plan), byHcl, row + " by -hcl");
    }

    private void check(Row row, LaunchPlan plan) throws IOException {
        try (Running consul = PlannedConsul.start(plan)) {
            // A client that waits for its certificate has no API.
            boolean hasApi = row.expected().stream().noneMatch(expected -> expected.startsWith("log:"));
            JsonNode config = hasApi ? running(row, consul) : JSON.missingNode();
            for (String expected : row.expected()) {
                String[] parts = expected.split("[:=]", 2);
                switch (parts[0]) {
                    case "warns" ->
                        assertTrue(plan.warnings().toString().contains(parts[1]), row + ": " + plan.warnings());
                    case "log" -> PlannedConsul.awaitOutput(row, consul, parts[1]);
                    default -> assertEquals(parts[1], text(config, parts[0]), row + ": " + parts[0]);
                }
            }
        }
    }

    private ObjectNode configuration(Row row) throws IOException {
        ObjectNode root = JSON.createObjectNode();
        Path authorities = Files.createDirectories(home.resolve("authorities"));
        Files.writeString(authorities.resolve("ca.pem"), CERTIFICATE.authority().certificatePem());
        for (String setting : row.given()) {
            String[] parts = setting.replace("AUTHORITIES", '"' + authorities.toString() + '"')
                    .split("=", 2);
            if (parts[0].equals("node_meta")) {
                for (int i = 0; i < Integer.parseInt(parts[1]); i++) {
                    root.withObjectProperty("node_meta").put("key" + i, "value");
                }
            } else if (!setting.startsWith("-")) {
                List<String> path = List.of(parts[0].split("[.]"));
                ObjectNode parent = root;
                for (String name : path.subList(0, path.size() - 1)) {
                    parent = parent.withObjectProperty(name);
                }
                parent.set(path.getLast(), JSON.readTree(parts[1]));
            }
        }
        return root;
    }

    private static Map<String, String> variables(String group) {
        return switch (group) {
            case "server" -> Map.of("CONSUL_SERVER", "true", "BOOTSTRAP_EXPECT", "1", "CONSUL_RAFT_MULTIPLIER", "1");
            case "client", "sidecar" -> Map.of("CONSUL_RETRY_JOIN", "127.0.0.2");
            case "acl" -> TOKENS;
            case "tls" -> CERTIFICATE.variables();
            case "strict" -> Map.of("CONSUL_SERVER_ACCESS", "strict");
            case "tuned" ->
                Map.of(
                        "BOOTSTRAP_EXPECT", "3",
                        "CONSUL_STALE_LOOKUPS", "true",
                        "CONSUL_MAX_CONNS_PER_CLIENT", "300",
                        "CONSUL_RECONNECT_TIMEOUT", "15m",
                        "CONSUL_RPC_CLIENT_TIMEOUT", "7s",
                        "CONSUL_LEAVE", "always",
                        "CONSUL_UI", "true");
            default -> throw new IllegalArgumentException(group);
        };
    }

    private LaunchPlan plan(Row row, Map<String, String> more, List<String> arguments) {
        CommandLine line = new CommandLine();
        NetworkMode mode = row.groups().contains("sidecar") ? NetworkMode.AWSVPC : NetworkMode.HOST;
        line.identity =
                (_, _) -> new IdentityLookup.Found(CommandLine.instance("i-0123456789abcdef0", "eu-west-1", mode));
        line.clock = InstantSource.fixed(Instant.EPOCH);
        line.variables.put("CONSUL_DISABLE_PERM_MGMT", "true");
        line.variables.put("CONSUL_DATA_DIR", home.resolve("data").toString());
        line.variables.put("CONSUL_CONFIG_DIR", home.toString());
        row.groups().forEach(group -> line.variables.putAll(variables(group)));
        line.variables.putAll(more);

        List<String> words = new ArrayList<>(List.of("agent"));
        row.given().stream().filter(setting -> setting.startsWith("-")).forEach(words::add);
        words.addAll(arguments);
        return PlannedConsul.plan(line, home, words);
    }

    @AfterEach
    void removeSecrets() {
        new Generated(home.resolve("data")).remove();
    }

    /// The derived flags, and the list of generated keys.
    private static List<String> outcome(LaunchPlan plan) {
        Stream<String> flags = plan.agentArguments().stream().filter(word -> !word.startsWith("-hcl={"));
        Stream<String> generated = plan.invocation().steps().stream()
                .filter(step -> step.path().endsWith("secrets.json"))
                .map(SetupStep::description);
        return Stream.concat(flags, generated).toList();
    }

    /// The configuration that Consul runs with.
    private JsonNode running(Row row, Running consul) throws IOException {
        PlannedConsul.awaitOutput(row, consul, PlannedConsul.RUNNING);
        int port = row.given().contains("ports.http=8501") ? 8501 : 8500;
        Running.Finished self = Command.of(
                        List.of("nsenter", "--target", consul.pid(), "--user", "--net", "--preserve-credentials"),
                        List.of("curl", "-fsS", "-H", "X-Consul-Token: " + recoveryToken()),
                        "http://127.0.0.1:" + port + "/v1/agent/self")
                .run();
        return JSON.readTree(self.exits(0).stdout()).get("DebugConfig");
    }

    /// The token that needs no leader; empty without ACLs.
    private String recoveryToken() throws IOException {
        var generated = new Generated(home.resolve("data"));
        if (generated.directories().isEmpty()) {
            return "";
        }
        JsonNode tokens = JSON.readTree(generated.file("secrets.json").toFile()).at("/acl/tokens");
        return tokens.path("agent_recovery").asText(tokens.path("agent_master").asText());
    }

    /// A setting's value; a list's elements with commas between them.
    private static String text(JsonNode config, String name) {
        JsonNode value = SECTIONS.stream()
                .map(section -> config.at(section + name))
                .filter(found -> !found.isMissingNode())
                .findFirst()
                .orElseThrow(() -> new AssertionError(name + " is not in " + config));
        return value.isArray() ? value.valueStream().map(JsonNode::asText).collect(joining(",")) : value.asText();
    }
}
