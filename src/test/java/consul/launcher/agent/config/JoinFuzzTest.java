package consul.launcher.agent.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.common.log.SecretMasker;
import consul.launcher.common.settings.AgentSettings;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Environment;
import consul.launcher.testkit.Fuzzer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class JoinFuzzTest {

    private static final List<String> SAMPLES = List.of(
            "provider=aws tag_key=Role tag_value=\"a \\\"b\\\\*\" region = eu-west-1",
            "'provider=aws tag_key=k tag_value=v secret_access_key=s' 10.0.0.2",
            "-retry-join=10.0.0.1:8300 --join [fd00::1]:8301 fe80::1%eth0",
            "[\"10.0.0.1\", \"b.example\"] # servers",
            "a,b;c http://u:p@host:8500/?q {{ GetInterfaceIP \"eth0\" }}");

    @Test
    void readsAnyListAndFindsAnyTagAgainInItsJoinString() {
        Fuzzer.run("join strings", mutator -> {
            String text = mutator.text(SAMPLES);
            var _ = JoinString.parse(text).tag();
            var _ = SecretMasker.words(List.of(text));
            var _ = new Environment(Map.of("CONSUL_RETRY_JOIN", text)).read(Variables.CONSUL_RETRY_JOIN);

            AgentSettings.Tag tag = new AgentSettings.Tag("Role", "a" + text.replaceAll("[*?]", "") + "z");
            assertEquals(
                    Optional.of(tag),
                    JoinString.parse(JoinString.of(tag, "private_v4")).tag());
        });
    }
}
