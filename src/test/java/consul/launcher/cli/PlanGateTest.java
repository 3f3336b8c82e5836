package consul.launcher.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import consul.launcher.host.metadata.Identity;
import consul.launcher.host.metadata.IdentityLookup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `plan` as the gate before a deployment.
final class PlanGateTest {

    @TempDir
    private Path home;

    private final CommandLine line = new CommandLine();

    @Test
    void warnsThatConsulWillRefuseInvalidJsonAndLeavesTheRefusalToConsul() throws IOException {
        Files.writeString(home.resolve("own.json"), "{\"datacenter\":\"mine\",}");

        PlannedAgent agent = PlannedAgent.of(home, Map.of()).starts();

        agent.says("own.json is not valid JSON, so Consul will refuse it");
        assertFalse(agent.messages().toString().contains("give those flags"), agent.messages()::toString);
        assertEquals(List.of(), agent.result().faults());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SERVER CONSUL_SNAPSHOT_URL=/backups",
                "SERVER CONSUL_SNAPSHOT_URL=file:///backups CONSUL_SNAPSHOT_INTERVAL=often",
                "SERVER CONSUL_QUORUM_RECOVERY=atuo",
                "SERVER CONSUL_QUORUM_RECOVERY_CONFIRM=soon",
                "SERVER CONSUL_STOP_TIMEOUT=soon",
                "SERVER CONSUL_LEAVE=sometimes",
                "SERVER CONSUL_RAFT_MULTIPLIER=0",
                "SERVER CONSUL_DISK_STALL_TIMEOUT=14s",
                "SERVER CONSUL_LAUNCH_HOOK=a.b",
                "SERVER CONSUL_LAUNCH_HOOK=hook AWS_ENDPOINT_URL_AUTO_SCALING=nowhere",
                "SERVER CONSUL_SNAPSHOT_URL=s3://bucket AWS_USE_FIPS_ENDPOINT=maybe",
                "CONSUL_RECONNECT_TIMEOUT=soon",
                "CONSUL_RPC_CLIENT_TIMEOUT=7ms",
                "TAG_KEY=cluster"
            })
    void failsForAWrongValueThatTurnsAWantedFeatureOff(String variables) {
        assertEquals(78, plan(variables), line.err::toString);

        line.err.assertHas(lastName(variables));
        PlannedAgent.of(home, line.variables).starts().says(lastName(variables));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CONSUL_SERVER=consul.example.com:8500",
                "BOOTSTRAP_EXPECT=3",
                "BOOTSTRAP_EXPECT=three",
                "CONSUL_RAFT_MULTIPLIER=0",
                "CONSUL_QUORUM_RECOVERY=atuo",
                "CONSUL_SNAPSHOT_URL=/backups",
                "CONSUL_LAUNCH_HOOK=a.b",
                "CONSUL_ACL_DEFAULT_KV_READ=/config",
                "CONSUL_ACL_DEFAULT_ON_SERVERS=maybe",
                "SERVER CONSUL_RECONNECT_TIMEOUT=soon",
                "SERVER CONSUL_SNAPSHOT_RETAIN=all",
                "SERVER CONSUL_QUORUM_RECOVERY=off CONSUL_QUORUM_RECOVERY_CONFIRM=soon",
                "SERVER AWS_ENDPOINT_URL_AUTO_SCALING=nowhere",
                "SERVER CONSUL_LAUNCH_HOOK=hook HTTPS_PROXY=http://user:a/b@proxy:1",
                "SERVER AWS_USE_FIPS_ENDPOINT=maybe"
            })
    void printsThePlanAndAWarningForAWrongValueThatTurnsNothingOff(String variables) throws IOException {
        assertEquals(0, plan(variables), line.err::toString);

        String warnings =
                new ObjectMapper().readTree(line.out.toString()).get("warnings").toString();
        assertTrue(warnings.contains(lastName(variables) + " "), warnings);
    }

    @Test
    void saysThatConsulMayUseAProxyThatTheLauncherCannot() {
        assertEquals(0, plan("SERVER HTTPS_PROXY=socks5://proxy:1"), line.err::toString);

        line.out.assertHas("Consul may still use it");
    }

    @ParameterizedTest
    @ValueSource(strings = {"CONSUL_LEAVE=sometimes", "BOOTSTRAP_EXPECT=many"})
    void namesAMisspeltVariableBesideAnInvalidOne(String invalid) {
        assertEquals(78, plan("SERVER CONSUL_SNAPSHOT_ULR=file:///backups " + invalid), line.err::toString);

        line.err.assertHas(lastName(invalid));
        line.err.assertHas("did you mean CONSUL_SNAPSHOT_URL");
        PlannedAgent.of(home, line.variables).says(lastName(invalid)).says("did you mean CONSUL_SNAPSHOT_URL");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            SERVER                           | as the leader, this server may be killed if its disk stalls for 20 s
            SERVER CONSUL_LAUNCHER_MODE=exec | CONSUL_DISK_STALL_TIMEOUT not used: with CONSUL_LAUNCHER_MODE=exec
            CONSUL_SERVER=false              | CONSUL_DISK_STALL_TIMEOUT not used: it is for servers
            """)
    void saysWhetherAStalledLeaderIsKilled(String variables, String note) {
        assertEquals(0, plan(variables + " CONSUL_DISK_STALL_TIMEOUT=20s"), line.err::toString);

        line.out.assertHas(note);
    }

    /// @param variables `NAME=VALUE`, or `SERVER` for those of a server
    private int plan(String variables) {
        for (String variable : variables
                .replaceFirst("^SERVER", "CONSUL_SERVER=true BOOTSTRAP_EXPECT=1")
                .split(" ")) {
            line.variables.put(variable.split("=")[0], variable.split("=")[1]);
        }
        line.identity = (_, _) -> new IdentityLookup.Found(Identity.unknown());
        line.variables.put("CONSUL_DATA_DIR", home.toString());
        line.variables.put("CONSUL_CONFIG_DIR", home.toString());
        line.variables.put("CONSUL_DISABLE_PERM_MGMT", "true");
        return new Launcher(line.context(Path.of("/proc"), home, "")).run(List.of("plan", "agent", "--json"));
    }

    private static String lastName(String variables) {
        return variables.substring(variables.lastIndexOf(' ') + 1, variables.lastIndexOf('='));
    }
}
