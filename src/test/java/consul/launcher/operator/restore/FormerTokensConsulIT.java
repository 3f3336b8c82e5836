package consul.launcher.operator.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.agent.api.AclClient;
import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.tls.TlsException;
import consul.launcher.common.variable.Environment;
import consul.launcher.operator.acl.ManagedToken;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.RealConsul;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Subnet;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The tokens in a snapshot of a real Consul.
final class FormerTokensConsulIT {
    private static final String MANAGEMENT = "CONSUL_ACL_MANAGEMENT_TOKEN";
    private static final String AGENT = "CONSUL_ACL_AGENT_TOKEN";
    private static final String DEFAULT = "CONSUL_ACL_DEFAULT_TOKEN";

    private final String address = Subnet.reserve().address(1);

    @Test
    void namesEachVariableThatHasANewSecret(@TempDir Path directory) throws IOException, TlsException {
        Map<String, String> former = newSecrets();
        Path snapshot = directory.resolve("snapshot");
        try (Running _ = start(former.getOrDefault(MANAGEMENT, ""))) {
            var api = new ConsulApiSettings.Address.Tcp(false, address, 8500);
            var agent = new ConsulClient(api, ConsulApiSettings.from(new Environment(former)), Eventually.PATIENCE);
            var acl = new AclClient(agent);
            for (ManagedToken token : ManagedToken.values()) {
                String secret = former.getOrDefault(token.variable().name(), "");
                Eventually.until("a policy", () -> isOk(acl.writePolicy(Optional.empty(), token.policyName(), "")));
                Eventually.until("a token", () -> isOk(acl.createToken(secret, token.policyName())));
            }
            Eventually.until("a snapshot", () -> isOk(agent.takeLocalSnapshot(snapshot, _ -> {})));
        }

        assertEquals(List.of(), changed(snapshot, former));
        assertEquals(List.of(MANAGEMENT, AGENT, DEFAULT), changed(snapshot, newSecrets()));
    }

    private static boolean isOk(ApiAnswer<?> answer) {
        return answer instanceof ApiAnswer.Ok;
    }

    private static List<String> changed(Path snapshot, Map<String, String> variables) throws IOException {
        Settings settings = Settings.read(new Environment(variables));
        return FormerTokens.changedVariables(snapshot, settings.security(), /* isSecondary= */ false);
    }

    private static Map<String, String> newSecrets() {
        return Map.of(MANAGEMENT, newSecret(), AGENT, newSecret(), DEFAULT, newSecret());
    }

    private static String newSecret() {
        return UUID.randomUUID().toString();
    }

    /// Later versions still accept the key's old name.
    private Running start(String managementToken) {
        String acl = "acl { enabled = true tokens { master = \"" + managementToken + "\" } }";
        return RealConsul.find()
                .command("agent", "-dev", "-bind=" + address, "-client=" + address, "-hcl=" + acl)
                .start();
    }
}
