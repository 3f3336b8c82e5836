package consul.launcher.host.container;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.ObjectMapper;
import consul.launcher.common.variable.Secret;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class GeneratedConfigTest {

    @Test
    void keepsEveryCharacterOfASecret() throws IOException {
        String odd = "a\"b\\c $0~";
        Secret key = new Secret("encrypt", "k", "CONSUL_ENCRYPT");
        Secret token = new Secret("acl.tokens.agent", odd, "CONSUL_ACL_AGENT_TOKEN");
        Secret other = new Secret("acl.tokens.default", "d", "CONSUL_ACL_DEFAULT_TOKEN");
        Map<String, Object> tokens = Map.of("tokens", Map.of("agent", odd, "default", "d"));

        assertEquals(Map.of("encrypt", "k", "acl", tokens), parsed(key, token, other));
        assertEquals(Map.of("acl", Map.of("tokens", Map.of("default", "d"))), parsed(other));
    }

    private static Object parsed(Secret... secrets) throws IOException {
        var config = new GeneratedConfig(List.of(secrets), Map.of(), List.of(), List.of());
        return new ObjectMapper().readValue(config.json(config.keys()), Map.class);
    }
}
