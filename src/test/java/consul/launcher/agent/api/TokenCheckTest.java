package consul.launcher.agent.api;

import static consul.launcher.testkit.MockServers.reply;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.testkit.FakeAgent;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TokenCheckTest {

    @AutoClose
    private final FakeAgent agent = new FakeAgent("1", 1);

    @ParameterizedTest
    @ValueSource(strings = {"No cluster leader", "rpc error making call: i/o deadline reached"})
    void namesAPrimaryThatGivesNoAnswer(String error) {
        String self = "{\"Config\": {\"Datacenter\": \"dc2\", \"PrimaryDatacenter\": \"dc1\"}}";
        agent.next.put("/v1/agent/self", reply(200, self));
        agent.next.put("/v1/acl/token/self?dc=dc1", reply(500, error));
        var check = new TokenCheck(
                agent.open(Map.of("CONSUL_ACL_AGENT_TOKEN", UUID.randomUUID().toString())));

        String found = check.problems(List.of()).describe();

        assertTrue(found.contains("the primary datacenter dc1 can't be asked"), found);
    }

    @Test
    void judgesNoTokenWhileItIsUnknownWhetherTheDatacenterIsASecondary() {
        agent.failing.add("/v1/agent/self");

        assertFalse(new TokenCheck(agent.open()).problems(List.of()) instanceof ApiAnswer.Ok);
    }

    @Test
    void doesNotCallATokenUnknownThatMayBeALocalOne() {
        String self = "{\"Config\": {\"Datacenter\": \"dc2\", \"PrimaryDatacenter\": \"dc1\"}}";
        agent.next.put("/v1/agent/self", reply(200, self));
        agent.next.put("/v1/acl/token/self?dc=dc1", reply(403, "ACL not found"));
        agent.failing.add("/v1/acl/token/self");
        var check = new TokenCheck(
                agent.open(Map.of("CONSUL_ACL_AGENT_TOKEN", UUID.randomUUID().toString())));

        String found = check.problems(List.of()).describe();

        assertFalse(found.contains("doesn't know"), found);
    }
}
