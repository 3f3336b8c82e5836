package consul.launcher.operator.acl;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.common.settings.SecuritySettings;
import consul.launcher.testkit.FakeAgent;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class ManagedTokenTest {

    /// As 0.12.0 writes them.
    private static final String FORMER_RULES = """
            node_prefix "" { policy = "read" }
            service_prefix "" { policy = "write" }
            service "consul" { policy = "read" }
            service "consul-restore" { policy = "read" }
            service "consul-snapshot" { policy = "read" }
            """;

    @AutoClose
    private final FakeAgent agent = new FakeAgent("1", 1);

    @Test
    void leavesThePolicyOfAnOlderLeaderAloneUnlessAnotherRuleDiffers() {
        SecuritySettings security = agent.open().security();

        assertTrue(ManagedToken.DEFAULT.isCurrent(FORMER_RULES, security));
        assertFalse(ManagedToken.DEFAULT.isCurrent(FORMER_RULES.replace("write", "read"), security));
    }
}
