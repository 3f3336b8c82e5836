package consul.launcher.watch.protection;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.agent.command.AgentRole;
import consul.launcher.agent.command.Discovery;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.variable.Environment;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SecurityRulesTest {

    @Test
    void doesNotJudgeAclsWhoseGeneratedFileIsInAnotherContainer(@TempDir Path data) {
        var running = ExplicitSettings.of(List.of("-config-file=/dev/shm/consul-launcher-1-2-3/secrets.json"));
        Settings variables = Settings.read(new Environment(Map.of("CONSUL_ACL_POLICY", "deny")));
        var agent = ProtectionSetup.of(
                variables, ProtectionSetup.Start.SUPERVISED, running, AgentRole.SERVER, Discovery.NONE, data);

        assertEquals(
                ProtectionState.unknown("Consul's configuration can't be read from here"),
                new SecurityRules(agent, Observations.NONE).acls());
    }
}
