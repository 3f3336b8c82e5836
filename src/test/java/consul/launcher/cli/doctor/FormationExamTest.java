package consul.launcher.cli.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.agent.api.AgentLog;
import consul.launcher.watch.formation.Facts;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FormationExamTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            tag    | "number_of_nodes": 0, "error": "Failed to join 10.0.0.1: wrong datacenter"      | true
            tag    | "number_of_nodes": 0, "@message": "(WAN) couldn't join"                         | false
            server | "@module": "agent.client.memberlist.lan", "@message": "No installed keys"       | true
            server | "@module": "agent.server.memberlist.wan", "@message": "No installed keys"       | false
            server | "@module": "agent.server.raft", "error": "dial tcp 10.0.0.2:8300: i/o timeout"  | true
            server | "server": "s2", "error": "x509: certificate is valid for server.dc1.consul"     | true
            server | "server": "s2", "error": "context deadline exceeded"                            | false
            server | "server": "10.0.0.2:8300", "error": "rpc error making call: No cluster leader"  | false
            server | "server": "10.0.0.2:8300", "error": "rpc error making call: i/o deadline reached" | false
            server | "@module": "agent.http", "error": "no session pw at 10.0.0.2:8300"              | false
            server | "method": "KVS.Apply", "server": "10.0.0.2:8300", "error": "invalid value pw"   | false
            server | "method": "Status.Leader", "server": "10.0.0.2:8300", "error": "EOF"            | true
            server | "check": "web", "error": "dial tcp 10.0.0.2:8300: connection refused"           | false
            server | "@module": "agent.anti_entropy", "error": "No known Consul servers"             | false
            server | "error": "lookup checkpoint on 127.0.0.11:53: no such host"                     | false
            server | "cluster": "LAN", "address": "provider=asw", "error": "unknown provider asw"    | true
            tag    | "cluster": "LAN", "address": "provider=aws", "error": "NoCredentialProviders"   | false
            """)
    void passesOnOnlyWarningsAboutTheWayToOtherAgents(String join, String fields, boolean concerns) {
        var entry = AgentLog.Entry.of("{" + fields + "}");

        assertEquals(concerns, FormationExam.concerns(entry, Facts.of("s1 s2", join, "-")));
    }
}
