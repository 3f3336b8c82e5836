package consul.launcher.common.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.common.variable.Environment;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SecuritySettingsTest {

    private static final String MANAGEMENT = "11111111-1111-1111-1111-111111111111";
    private static final String AGENT = "22222222-2222-2222-2222-222222222222";

    private final Map<String, String> variables = new HashMap<>();

    @ParameterizedTest
    @ValueSource(strings = {"CONSUL_ACL_MANAGEMENT_TOKEN", "CONSUL_TLS_CERT", "CONSUL_TLS_CA", "CONSUL_SERVER_ACCESS"})
    void isStrictOnlyOnRequestAndWithAllSecretsOfAServer(String missing) {
        variables.put("CONSUL_ACL_MANAGEMENT_TOKEN", MANAGEMENT);
        variables.put("CONSUL_TLS_CERT", "a certificate");
        variables.put("CONSUL_TLS_CA", "an authority");
        variables.put("CONSUL_SERVER_ACCESS", "strict");
        assertTrue(security().isStrict());

        variables.remove(missing);
        assertFalse(security().isStrict());
    }

    @Test
    void keepsTheDefaultTokenOffServersWithAclsUnlessAskedTo() {
        assertTrue(security().serversUseDefaultToken());

        variables.put("CONSUL_ACL_POLICY", "deny");
        assertFalse(security().serversUseDefaultToken());

        variables.put("CONSUL_ACL_DEFAULT_ON_SERVERS", "true");
        assertTrue(security().serversUseDefaultToken());
    }

    @Test
    void usesAutoEncryptWithAnAuthorityButNoCertificate() {
        assertFalse(security().usesAutoEncrypt());

        variables.put("CONSUL_TLS_CA", "an authority");
        assertTrue(security().usesAutoEncrypt());

        variables.put("CONSUL_TLS_CERT", "a certificate");
        assertFalse(security().usesAutoEncrypt());
    }

    /// Servers of two releases ask each other with these tokens during a deployment, so they must never change.
    @Test
    void derivesTheSameRecoveryTokensInEveryRelease() {
        variables.put("CONSUL_ACL_MANAGEMENT_TOKEN", MANAGEMENT);
        variables.put("CONSUL_ACL_AGENT_TOKEN", AGENT);

        assertEquals(
                Optional.of("3046a4f3-ed4d-b966-a18d-0207edb97504"), security().recoveryToken());
        assertEquals(
                Optional.of("63f977b2-4d7f-9bd1-7bc8-946f5bad369e"), security().strictRecoveryToken());
    }

    @Test
    void readsThePortAtWhichTheOtherServersAnswerHttps() {
        assertEquals(8501, security().httpsPort());

        variables.put("CONSUL_LAUNCHER_HTTPS_PORT", "9443");
        assertEquals(9443, security().httpsPort());
    }

    @Test
    void namesTheFilesInWhichTokensCanBeRotated() {
        variables.put("CONSUL_ACL_AGENT_TOKEN_FILE", "/run/secrets/agent");

        assertEquals(List.of(Path.of("/run/secrets/agent")), security().tokenFiles());
    }

    /// An empty list means that the value is refused.
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            config/,web/     | [config/, web/]
            config/ web/     | []
            config/,,web/,   | [config/, web/]
            my app/          | [my app/]
            web/, "my app"   | [web/, my app]
            a;b/             | []
            my app           | []
            web/,/config     | []
            config/*         | []
            it's/            | []
            """)
    void neverCutsAPrefixOfReadableKeysShort(String value, String prefixes) {
        variables.put("CONSUL_ACL_DEFAULT_KV_READ", value);

        assertEquals(prefixes, security().readablePrefixes().toString());
    }

    private SecuritySettings security() {
        return SecuritySettings.from(new Environment(variables));
    }
}
