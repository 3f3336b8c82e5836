package consul.launcher.agent.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import consul.launcher.agent.config.Flag;
import consul.launcher.common.log.SecretMasker;
import consul.launcher.common.variable.Origin;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SecretMaskerTest {

    /// Words are separated by `;`.
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            -encrypt;KEY                                                 | -encrypt;***
            -encrypt=KEY==                                               | -encrypt=***
            --encrypt;KEY                                                | --encrypt;***
            --encrypt=KEY                                                | --encrypt=***
            -encrypt=                                                    | -encrypt=***
            -encrypt                                                     | -encrypt
            -hcl;encrypt = "KEY"                                         | -hcl;***
            -hcl=acl { tokens { agent = "KEY" } };-node=x                | -hcl=***;-node=x
            -encrypt;-hcl;KEY                                            | -encrypt;-hcl;***
            -encrypt;-encrypt=KEY                                        | -encrypt;-encrypt=***
            -node;-encrypt;KEY                                           | -node;-encrypt;***
            stray;-encrypt;KEY                                           | stray;-encrypt;***
            --;-encrypt;KEY                                              | --;-encrypt;***
            -token=KEY                                                   | -token=***
            -http-token;KEY                                              | -http-token;***
            -retry-join;provider=aws tag_key=a tag_value=b secret_access_key=KEY region=c | -retry-join;provider=aws tag_key=a tag_value=b secret_access_key=*** region=c
            -retry-join=provider=aws access_key_id=KEY secret_access_key=KEY | -retry-join=provider=aws access_key_id=*** secret_access_key=***
            -retry-join;provider=os password="KEY KEY" url=x             | -retry-join;provider=os password=*** url=x
            -retry-join;provider=os password="KEY\\" KEY" url=x          | -retry-join;provider=os password=*** url=x
            -retry-join;provider=x "api_token"="KEY" a=b                 | -retry-join;provider=x "api_token"=*** a=b
            -retry-join;provider=x auth_token = KEY a=b                  | -retry-join;provider=x auth_token =*** a=b
            -retry-join-wan;provider=azure client_secret=KEY | -retry-join-wan;provider=azure client_secret=***
            -retry-join;provider=aws tag_key="my key" tag_value=a=b | -retry-join;provider=aws tag_key="my key" tag_value=a=b
            -node=i-1;-node-meta=a:b;-retry-join;10.0.0.1;-ui | -node=i-1;-node-meta=a:b;-retry-join;10.0.0.1;-ui
            -node;-;;x                                                   | -node;-;;x
            # flags and keys inside of a word
            -client=127.0.0.1 -encrypt=KEY -x                            | -client=127.0.0.1 -encrypt=*** -x
            -client=127.0.0.1 --encrypt=KEY                              | -client=127.0.0.1 --encrypt=***
            -client=127.0.0.1 -encrypt KEY                               | -client=127.0.0.1 -encrypt ***
            -client=127.0.0.1 -hcl=acl { tokens { agent = "KEY" } }      | -client=127.0.0.1 -hcl=***
            -encrypt KEY                                                 | -encrypt ***
            sh;-c;consul agent -encrypt 'KEY' -hcl 'encrypt = "KEY"' -ui | sh;-c;consul agent -encrypt *** -hcl *** -ui
            sh;-c;CONSUL_ENCRYPT=KEY CONSUL_HTTP_TOKEN='K EY' consul agent | sh;-c;CONSUL_ENCRYPT=*** CONSUL_HTTP_TOKEN=*** consul agent
            sh;-c;curl -H 'X-Consul-Token: KEY' http://a/b               | sh;-c;curl -H 'X-Consul-Token:*** http://a/b
            -retry-join;{"provider":"aws","secret_access_key":"KEY","region":"x"} | -retry-join;{"provider":"aws","secret_access_key":***,"region":"x"}
            -client=unix:///run/a.sock;-node-meta=a-b:c-d e | -client=unix:///run/a.sock;-node-meta=a-b:c-d e
            # URLs
            -retry-join;http://u:KEY@a?x=KEY                             | -retry-join;http://***@a?***
            -config-dir=/a;-join;[fd00::1]:8301                          | -config-dir=/a;-join;[fd00::1]:8301
            """)
    void hidesSecretsAndNothingElse(String words, String shown) {
        assertEquals(List.of(shown.split(";", -1)), SecretMasker.words(List.of(words.split(";", -1))));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ports { dns = 53 }                                   | true
            acl { enable_token_persistence = true }              | true
            key_file = "/tls/server-key.pem"                     | true
            retry_join = ["provider=aws tag_key=a tag_value=b"]  | true
            acl { enabled = true tokens { agent = "X" } }        | false
            key_file = "/a" encrypt = "X"                        | false
            encrypt=X                                            | false
            encrypt=true+X                                       | false
            retry_join = ["provider=aws secret_access_key=X"]    | false
            watches = [{ args = ["curl", "-u", "a:X"] }]         | false
            check { http = "http://a:X@b/" }                     | false
            """)
    void showsProgramsOnlyHclWithoutASecret(String hcl, boolean isShown) {
        String shown = isShown ? hcl : "***";

        assertEquals(
                List.of("-hcl", shown, "--hcl=" + shown),
                SecretMasker.wordsForPrograms(List.of("-hcl", hcl, "--hcl=" + hcl)));
    }

    @Test
    void showsProgramsNoOtherFlagsSecret() {
        List<Flag> flags = List.of(
                Flag.of(Origin.argument(), "-hcl=ports{dns=53}"), Flag.of(Origin.argument(), "-encrypt", "AAAA"));

        assertEquals(List.of("-hcl=ports{dns=53}", "-encrypt", "***"), Flag.wordsOf(MaskedFlags.forPrograms(flags)));
    }

    @ParameterizedTest
    @CsvSource({"CONSUL_BIND, ***", "CONSUL_CLIENT, ***", "BOOTSTRAP_EXPECT, a{b=1}"})
    void hidesAnHclTextUnlessTheLauncherHasDerivedIt(String variable, String shown) {
        List<Flag> flags = List.of(Flag.of(Origin.variable(variable), "-hcl=a{b=1}"));

        assertEquals(List.of("-hcl=" + shown), Flag.wordsOf(MaskedFlags.of(flags)));
    }

    @Test
    void hidesAValueThatIsAFlagOfItsOwn() {
        List<Flag> flags = List.of(
                Flag.of(Origin.argument(), "-encrypt"),
                Flag.of(Origin.argument(), "KEY"),
                Flag.of(Origin.argument(), "-node", "x"));

        assertEquals(
                List.of(List.of("-encrypt"), List.of("***"), List.of("-node", "x")),
                MaskedFlags.of(flags).stream().map(Flag::words).toList());
    }

    @Test
    void hidesASecretWhereverItStandsInAProviderString() {
        Random random = new Random(20260103);
        List<String> keys =
                List.of("secret_access_key", "token", "password", "api_key", "session_token", "client_secret");
        for (int i = 0; i < 5_000; i++) {
            List<String> pairs = new ArrayList<>(List.of("provider=aws", "tag_key=\"a b\"", "tag_value=c", "region=d"));
            String key = keys.get(random.nextInt(keys.size()));
            String value = random.nextBoolean() ? "HUNTER" : "\"HUN \\\"TER\"";
            pairs.add(random.nextInt(pairs.size() + 1), key + "=" + value);
            String shown = SecretMasker.words(List.of("-retry-join", String.join(" ", pairs)))
                    .toString();
            assertFalse(shown.contains("HUN") || shown.contains("TER"), shown);
        }
    }
}
