package consul.launcher.agent.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.FakeAgent;
import consul.launcher.testkit.MockServers;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// When a missing notice may still come.
final class RestoreServiceTest {

    private static final String NOTICES = "/v1/health/service/consul-restore";

    @AutoClose
    private final FakeAgent agent = new FakeAgent("1", 1);

    /// The notice is there from the second look on.
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            []                                                                      | true  | []   | true
            []                                                                      | false | []   | false
            [{"NodeMeta": null}]                                                    | true  | []   | true
            [{"NodeMeta": {"consul-network-segment": "", "raft-empty-since": "x"}}] | true  | []   | true
            [{"NodeMeta": {"consul-network-segment": "", "raft-empty-since": "x"}}] | true  | [{}] | false
            [{"NodeMeta": {"consul-network-segment": ""}}, {"NodeMeta": null}]      | true  | []   | false
            """)
    void looksAgainOnlyWhereTheClusterMayJustHaveBeenFounded(
            String servers, boolean showsMembers, String snapshotServices, boolean looksAgain) {
        agent.members = showsMembers ? List.of(agent.as(Member.Status.ALIVE)) : List.of();
        agent.keys.put("/v1/catalog/service/consul", servers);
        agent.keys.put("/v1/catalog/service/consul-snapshot", snapshotServices);
        agent.keys.put(NOTICES, "[{}]");
        agent.next.put(NOTICES + "?passing&leader", MockServers.reply(200, "[]"));

        RestoreService.Lookup lookup = new RestoreService(agent.open()).find(Duration.ZERO);

        assertEquals(looksAgain ? RestoreService.Lookup.REGISTERED : RestoreService.Lookup.NONE, lookup);
    }

    /// As after a long stop of the leader, whose launcher renews the notice at its next poll.
    @ParameterizedTest
    @CsvSource({"1970-01-01T00:00:00Z, REGISTERED", "2026-12-17T12:00:00Z, NONE"})
    void looksAgainAtALapsedNoticeUnlessTheClusterHasTakenASnapshot(String overdue, RestoreService.Lookup expected) {
        agent.keys.put(
                "/v1/catalog/service/consul-snapshot", "[{\"ServiceMeta\": {\"overdue\": \"" + overdue + "\"}}]");
        agent.keys.put("/v1/catalog/service/consul-restore", "[{}]");
        agent.keys.put(NOTICES, "[{}]");
        agent.next.put(NOTICES + "?passing&leader", MockServers.reply(200, "[]"));

        assertEquals(expected, new RestoreService(agent.open()).find(Duration.ZERO));
    }

    @Test
    void waitsForTheDefaultTokenOnlyAsLongAsItIsToldTo() {
        agent.keys.put(NOTICES, "[{}]");
        String first = "/v1/catalog/service/consul-snapshot?leader";
        RestoreService notice = new RestoreService(agent.open());

        agent.next.put(first, MockServers.reply(403, "ACL not found"));
        assertEquals(RestoreService.Lookup.TOKEN_UNKNOWN, notice.find(Duration.ZERO));

        agent.next.put(first, MockServers.reply(403, "ACL not found"));
        assertEquals(RestoreService.Lookup.REGISTERED, notice.find(Eventually.PATIENCE));
    }
}
