package consul.launcher.agent.config;

import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.common.log.SecretMasker;
import consul.launcher.testkit.Fuzzer;
import java.text.ParseException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class HclFuzzTest {

    private static final List<String> SAMPLES = List.of(
            "server = true\nports { http = 8500, dns = -1 }\nretry_join = [\"a\", \"b\",]",
            "service \"web\" a b { checks = [{a={b=[[1]]}}] } # one\n// two\n/* three */",
            "a = 0x1F b = 10.25e+10 c = .5 d = 0123",
            "node_name = \"a\\\\b\\t\\x41\\101\\u00e9\\U0001F600 ${f(\"{x}\")}\"",
            "a = <<END\nx\nEND\nb = <<-E \n  y\n  E\n",
            "acl { tokens { agent = \"http://u:p@h?q\" } } key_file = \"/a\"",
            "{\"node_meta\":{\"a\":{\"b\":null}}, \"retry_join\": [[\"a\"],, 1.5, true]}");

    @Test
    void readsAnyTextOrSaysWhereItIsWrong() {
        Fuzzer.run("HCL", mutator -> {
            String text = mutator.text(SAMPLES);
            var _ = SecretMasker.wordsForPrograms(List.of("-hcl", text));
            try {
                HclReader.read(text, (_, _) -> {});
            } catch (ParseException e) {
                assertTrue(String.valueOf(e.getMessage()).startsWith("line "), e::getMessage);
            }
        });
    }
}
