package consul.launcher.agent.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.agent.config.AgentArguments;
import consul.launcher.common.log.SecretMasker;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class LookupFlagsTest {

    private static final String STALE = "-hcl=discovery_max_stale=\"87600h\"";
    private static final String RECONNECT = "-hcl=advertise_reconnect_timeout=\"900s\"";
    private static final String MULTIPLIER = "-hcl=performance{raft_multiplier=1}";
    private static final String IDLE_STREAMS = "-hcl=limits{rpc_handshake_timeout=\"0s\"}";
    private static final String CONNECTIONS = "-hcl=limits{http_max_conns_per_client=900}";
    private static final String RPC_TIMEOUT = "-hcl=limits{rpc_client_timeout=\"6500ms\"}";

    @Test
    void derivesNoneWithoutItsVariable() {
        assertEquals(List.of(), settings("agent"));
    }

    @Test
    void turnsStaleReadsOnButNotTheDnsCache() {
        assertEquals(List.of(STALE), settings("CONSUL_STALE_LOOKUPS=true agent"));
    }

    @Test
    void leavesEachKeyToTheUsersConfiguration() {
        Draft draft = Draft.of("CONSUL_STALE_LOOKUPS=true CONSUL_RECONNECT_TIMEOUT=15m agent")
                .set(
                        "CONSUL_LOCAL_CONFIG",
                        "{\"discovery_max_stale\": \"5s\", \"advertise_reconnect_timeout\": \"1h\"}");

        assertEquals(List.of(), settings(draft));
    }

    @Test
    void passesTheReconnectTimeoutOnlyWhereConsulStartsWithIt() {
        assertEquals(List.of(RECONNECT), settings("CONSUL_RECONNECT_TIMEOUT=15m version=1.9.0 agent"));
        assertEquals(List.of(), settings("CONSUL_RECONNECT_TIMEOUT=15m version=1.8.19 agent"));
        assertEquals(List.of(), settings("CONSUL_RECONNECT_TIMEOUT=15m agent -server"));
    }

    @Test
    void raisesTheLimitOfConnectionsUnlessTheUserSetsIt() {
        String line = "CONSUL_MAX_CONNS_PER_CLIENT=900 agent";
        String own = "{\"limits\": {\"http_max_conns_per_client\": 300}}";

        assertEquals(List.of(CONNECTIONS), settings(line));
        assertEquals(List.of(), settings(Draft.of(line).set("CONSUL_LOCAL_CONFIG", own)));
    }

    @Test
    void setsTheRaftMultiplierOfAServerUnlessTheUserDoes() {
        String server = "CONSUL_RAFT_MULTIPLIER=1 agent -server";
        String own = "{\"performance\": {\"raft_multiplier\": 3}}";

        assertEquals(List.of(MULTIPLIER), settings(server));
        assertEquals(List.of(), settings(Draft.of(server).set("CONSUL_LOCAL_CONFIG", own)));
        assertEquals(List.of(), settings("CONSUL_RAFT_MULTIPLIER=1 agent"));
    }

    @Test
    void setsTheRpcClientTimeoutOfAnyAgentUnlessTheUserDoes() {
        String client = "CONSUL_RPC_CLIENT_TIMEOUT=6.5s agent";
        String own = "{\"limits\": {\"rpc_client_timeout\": \"30s\"}}";

        assertEquals(List.of(RPC_TIMEOUT), settings(client));
        assertEquals(List.of(RPC_TIMEOUT), settings(client + " -server"));
        assertEquals(List.of(), settings(Draft.of(client).set("CONSUL_LOCAL_CONFIG", own)));
    }

    @ParameterizedTest
    @CsvSource({
        "1.10.12, false",
        "1.11.10, false",
        "1.11.11, true",
        "1.12.5, false",
        "1.12.6, true",
        "1.13.2, false",
        "1.13.3, true",
        "1.14.0, true"
    })
    void passesTheRpcClientTimeoutOnlyToAConsulThatHasIt(String version, boolean hasIt) {
        Draft draft = Draft.of("CONSUL_RPC_CLIENT_TIMEOUT=6.5s version=" + version + " agent");

        assertEquals(hasIt ? List.of(RPC_TIMEOUT) : List.of(), settings(draft));
        assertEquals(!hasIt, draft.notes().toString().contains("CONSUL_RPC_CLIENT_TIMEOUT not used"));
    }

    @Test
    void passesNoRpcClientTimeoutToAConsulOfUnknownVersion() {
        assertEquals(List.of(), settings("CONSUL_RPC_CLIENT_TIMEOUT=6.5s version=none agent"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"2.0.4", "2.0.4+ent", "1.22.12+ent", "1.21.18+ent"})
    void turnsTheHandshakeTimeoutOffOnAServerThatClosesIdleStreamsUnlessTheUserSetsIt(String version) {
        String client = "version=" + version + " agent";
        String server = client + " -server";
        String own = "{\"limits\": {\"rpc_handshake_timeout\": \"30s\"}}";

        assertEquals(List.of(IDLE_STREAMS), settings(server));
        assertEquals(List.of(), settings(Draft.of(server).set("CONSUL_LOCAL_CONFIG", own)));
        assertEquals(List.of(), settings(client));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "1.21.17+ent",
                "1.21.19+ent",
                "1.22.7",
                "2.0.0",
                "2.0.3",
                "2.0.5",
                "2.1.0",
                "2.1.1",
                "3.0.0-dev",
                "none"
            })
    void leavesTheHandshakeTimeoutOnForEveryOtherServer(String version) {
        assertEquals(List.of(), settings("version=" + version + " agent -server"));
    }

    @Test
    void showsThemUnmasked() {
        List<String> flags = List.of(
                STALE, RECONNECT, CONNECTIONS, MULTIPLIER, RPC_TIMEOUT, IDLE_STREAMS, AgentArguments.NO_BOOTSTRAP);

        assertEquals(flags, SecretMasker.wordsForPrograms(flags));
    }

    private static List<String> settings(String line) {
        return settings(Draft.of(line));
    }

    private static List<String> settings(Draft draft) {
        return Draft.words(draft.flags()).stream()
                .filter(word -> word.startsWith("-hcl"))
                .toList();
    }
}
