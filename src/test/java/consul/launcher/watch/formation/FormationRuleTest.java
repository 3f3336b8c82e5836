package consul.launcher.watch.formation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.common.variable.Problem;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FormationRuleTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            s1:expect=3                         | -      | -                | 1 of the 3 expected servers has joined (s1), and this one has nobody | give -retry-join
            s1:expect=3                         | s2     | -                | 1 of the 3 expected servers has joined (s1); it is in datacenter dc1 | start the servers
            s1 s2                               | tag    | size=3           | 2 of the 3 expected servers have joined (s1, s2)                     | start the missing servers
            s1:expect=3 s2:expect=3 s3:failed   | s2     | -                | failed in gossip, at the advertised address: s3 at 10.0.0.3          | start the missing servers
            c9 s1:expect=3                      | s1     | -                | 1 of the 3 expected servers has joined (s1)                          | start the missing servers
            c9                                  | -      | -                | this client knows no server, and has nobody to join                  | give -retry-join
            c9                                  | -      | aws              | nobody to join                                                       | TAG_KEY and TAG_VALUE
            c9                                  | sevrer | -                | it is in datacenter dc1, and looks for servers at sevrer             | Consul's log here or there
            c9                                  | tag    | -                | looks for servers by their tag                                       | in the security group
            c9 c1 c2                            | c1     | -                | none of the 3 agents in this client's gossip pool is a server        | -server
            s1:expect=3 s2:expect=2 s3:expect=3 | s2     | -                | s1 has 3, s2 has 2, s3 has 3                                         | the same -bootstrap-expect
            s1 s2:expect=5                      | tag    | size=3           | s1 has 3, s2 has 5                                                   | the same -bootstrap-expect
            s1 s2 s3                            | s2     | -                | none of the known servers (s1, s2, s3) advertises -bootstrap-expect  | for a new cluster
            s1                                  | s2     | -                | this server has joined no other                                      | start the servers
            c9 s1:use_tls                       | s1     | refused          | the servers (s1) have TLS, and this client has none                  | CONSUL_TLS_CA
            c9 s1                               | s1     | refused ca       | this client has TLS, and its servers (s1) have none                  | at the servers
            s1:expect=3 s2:use_tls s3:use_tls   | s2     | led              | TLS is on at s2, s3, and off at s1                                   | the same CONSUL_TLS_
            c9 s1:use_tls                       | s1     | refused no-route | it advertises: s1 at 10.0.0.1:8300 (No route to host)                | -advertise
            c9 s1:failed                        | s1     | -                | s1 at 10.0.0.1:8300 (failed in gossip)                               | UDP 8301
            """)
    void givesTheFactAndThenTheStep(String agents, String join, String more, String fact, String step) {
        FormationFacts facts = Facts.of(agents, join, more);

        Problem found = new FormationRule(facts).cause().orElseThrow().problem();

        assertTrue(found.what().contains(fact), found::line);
        assertTrue(found.remedy().contains(step), found::line);
        assertFalse(found.line().matches(".*\\b(delete|remove|empty|terminate|peers\\.json)\\b.*"), found::line);
        assertFalse(!facts.isOnAws() && found.line().matches("(?i).*(\\btag|security group).*"), found::line);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            s1:expect=3 s2:expect=3 s3:expect=3 | s2  | -          | all have joined, and are about to elect
            s1 s2 s3                            | tag | size=3     | the bootstrap is deferred
            s1 s2                               | tag | size=?     | a deferred server advertises no size
            c9 s1 s2                            | tag | -          | likewise, seen from a client
            s1:expect=5 s2:expect=3             | s2  | led        | a cluster with a leader takes any server
            c9 s1:use_tls:bootstrap             | s1  | -          | the server accepts plain RPC
            c9 s1:use_tls:expect=3              | s1  | refused ca | both have TLS, so only Consul knows the reason
            """)
    void guessesNoCause(String agents, String join, String more, String why) {
        assertEquals(Optional.empty(), new FormationRule(Facts.of(agents, join, more)).cause(), why);
    }

    @Test
    void advisesASingleServerOnlyWhereThereIsNobodyToJoin() {
        assertTrue(stepOf("-").contains("-bootstrap-expect=1"));
        assertFalse(stepOf("tag").contains("-bootstrap-expect=1"));
    }

    @Test
    void pointsAServerThatMayBeAReplacementToTheRunbook() {
        assertTrue(stepOf("tag").endsWith("runbook.md#no-leader"));
        assertTrue(stepOf("-").endsWith("runbook.md#no-leader"));
    }

    private static String stepOf(String join) {
        var rule = new FormationRule(Facts.of("s1:expect=3", join, "-"));
        return rule.cause().orElseThrow().problem().remedy();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            s1:bootstrap s2:bootstrap s3:bootstrap | 10.0.0.1:8300               | true
            s1:bootstrap s2:bootstrap              | 10.0.0.1:8300 10.0.0.2:8300 | false
            s1:bootstrap s2 s3                     | 10.0.0.1:8300               | false
            s1:bootstrap s2:bootstrap:failed       | 10.0.0.1:8300               | false
            s1:bootstrap s2:bootstrap              |                             | false
            """)
    void namesServersInBootstrapModeOnlyIfTheyAreNoPeers(String servers, String peers, boolean names) {
        ApiAnswer<List<String>> known =
                peers == null ? new ApiAnswer.Refused<>(500, "") : new ApiAnswer.Ok<>(List.of(peers.split(" ")));

        Optional<Problem> found = FormationRule.separateBootstraps(Facts.members(servers), () -> known);

        assertEquals(names, found.isPresent());
    }
}
