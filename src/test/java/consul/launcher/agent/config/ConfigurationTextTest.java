package consul.launcher.agent.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.config.ConfigurationText.Format;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.text.ParseException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// JSON and HCL by themselves. Each HCL case was compared with what Consul says of it; `HclConsulIT` does it again.
class ConfigurationTextTest {

    @ParameterizedTest
    @ValueSource(strings = {"{\\\"server\\\": true}", "\"{\\\"server\\\": true}\""})
    void namesTheBackslashesOfAnEscapedObject(String text) {
        String line =
                ConfigurationText.checkForAgent(text, List.of()).orElseThrow().line();

        assertTrue(line.contains("backslash"), line);
    }

    @Test
    void blamesNoBackslashInsideAString() {
        String line = ConfigurationText.checkForAgent("{\"a\": \"{\\\"b\\\":1}\",}", List.of())
                .orElseThrow()
                .line();

        assertTrue(line.endsWith("give one JSON object"), line);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-16"})
    void namesUtf16WithOrWithoutAByteOrderMark(Charset encoding) {
        String text = new String("{}".getBytes(encoding), StandardCharsets.UTF_8);

        ParseException refusal = assertThrows(ParseException.class, () -> ConfigurationText.read(text, Format.JSON));

        assertTrue(refusal.toString().contains("UTF-16"), refusal::toString);
    }

    /// `~` stands for a line break. The value of node_name.
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            node_name = "x"                                         | x
            node_name="x", server=true                              | x
            server = true node_name = "x"                           | x
            "node_name" = "x"~"ports" { "http" = 1 }                | x
            NODE_NAME = "x"                                         | x
            node_name = "a"~node_name = "x"                         | x
            # c~// d~/* e~ f */ node_name = "x" # g      | x
            cache = {~ a = 1~},~node_name = "x"                     | x
            service "web" { port = 80 } node_name = "x"             | x
            checks = [{ a = [1, 2], }, { a = {} }]~node_name = "x"  | x
            node_name = "a${b("q")}c"                               | a${b("q")}c
            node_name = "a${b{c}d}e}"                               | a${b{c}d}e}
            node_name = "{{ GetInterfaceIP \\"eth0\\" }}"           | {{ GetInterfaceIP "eth0" }}
            node_name = "a\\\\b\\t\\x41\\101\\u00e9\\U0001F600"     | ^a\\b\tAA\u00e9\uD83D\uDE00^
            node_name = <<END~x~END~                                | ^x\n^
            node_name = <<-END~  x~  END~                           | ^  x\n^
            node_name = ""                                          | ^^
            x_1-a.b = -1 y = 1.5e+3 z = 0x1F w = .5 node_name = "x" | x
            {"node_name": "x"}                                      | x
            ~ {"node_name": "x"}                                    | x
            """)
    void readsHcl(String text, String expected) throws ParseException {
        assertEquals(
                expected,
                ConfigurationText.read(text.replace('~', '\n'), Format.HCL)
                        .values()
                        .get("node_name"));
    }

    /// HCL's parser of JSON takes commas too many, and ignores the rest where one is missing.
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            {"server": true, "retry_join": ["a",],}              | {retry_join=a, server=true}
            {"server": true, "retry_join": [,"a",,"b"]}          | {retry_join=b, server=true}
            {"retry_join": ["a" "b"], "server": true             | {retry_join=b, server=true}
            {"retry_join": [true, ["a"], "server": true}         | {retry_join=a, server=true}
            {"retry_join": ["a"], "server": true} x              | {retry_join=a, server=true}
            {"retry_join": ["a"] "server": true}                 | {retry_join=a}
            {"ports": {"http": 1 "dns": 2}, "server": true}      | {ports.http=1}
            {"server": false, "node_name": null, "server": true} | {server=true}
            """)
    void readsJsonInHclAsConsulDoes(String text, String expected) throws ParseException {
        assertEquals(
                expected, new TreeMap<>(ConfigurationText.read(text, Format.HCL).values()).toString());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            server = true~broken = { | line 2, column 11: an object is not closed by }
            server = yes | line 1, column 10: expected a value: a string in quotes, a number, true, false, a list or an object
            retry_join = ["a" "b"]   | line 1, column 19: expected a comma, or the list's closing ]
            server=true;             | line 1, column 12: an unexpected character
            node_name = "a~b"        | line 1, column 13: a string is not closed by " on its line
            node_name = "\\q"        | line 1, column 13: a string with a backslash that escapes nothing
            node_name = "\\uZZZZ"    | line 1, column 13: a string with an escaped number that is no character
            a = <<END~b~             | line 1, column 5: a text that starts with << is not closed by its word
            a = <b                   | line 1, column 5: expected a text that starts with << and a word
            server = true~/* a       | line 2, column 1: a comment is not closed by */
            server = true }          | line 1, column 15: expected a key
            server true              | line 1, column 8: expected = or { after a key
            a b = 1                  | line 1, column 5: expected = or { after a key
            = 1                      | line 1, column 1: expected a key
            [1]                      | line 1, column 1: expected a key
            a = 1x                   | line 1, column 5: a number that can't be read
            a = -                    | line 1, column 5: a number that can't be read
            a = [1                   | line 1, column 7: expected a comma, or the list's closing ]
            {"a": x}                 | line 1, column 7: a word without quotes
            """)
    void saysWhereHclIsBroken(String text, String expected) {
        ParseException e =
                assertThrows(ParseException.class, () -> ConfigurationText.read(text.replace('~', '\n'), Format.HCL));

        assertEquals(expected, e.getMessage());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            hcl  | node_meta { "Rack" = "a" rack = "b" } Ports = [{ HTTP = 1 }] retry_join = ["a", # b~ "c",,] x = []
            json | {"node_meta": {"Rack": "a", "rack": "b"}, "Ports": [{"HTTP": 1}], "retry_join": ["a", null, "c"], "x": [], "y": null}
            """)
    void readsObjectsAndLists(String format, String text) throws ParseException {
        assertEquals(
                Map.of("node_meta.Rack", "a", "node_meta.rack", "b", "ports.http", "1", "retry_join", "c"),
                ConfigurationText.read(text.replace('~', '\n'), format.equals("hcl") ? Format.HCL : Format.JSON)
                        .values());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            [1]          | line 1, column 1: expected { to open a JSON object
            {}{}         | line 1, column 3: something follows the object's closing }
            {"a": [1}    | line 1, column 9: a closing bracket that closes nothing
            {"server": { | line 1, column 13: the text ends before everything opened is closed
            """)
    void saysWhereJsonIsBroken(String text, String expected) {
        ParseException e = assertThrows(ParseException.class, () -> ConfigurationText.read(text, Format.JSON));

        assertEquals(expected, e.getMessage());
    }

    @ParameterizedTest
    @ValueSource(strings = {"a { ", "a = [", "{\"a\": ", "{\"a\": ["})
    void refusesNestingThatWouldEndInAnOverflow(String opening) {
        assertThrows(ParseException.class, () -> ConfigurationText.read(opening.repeat(100_000), Format.HCL));
        assertThrows(ParseException.class, () -> ConfigurationText.read(opening.repeat(100_000), Format.JSON));
    }

    @ParameterizedTest
    @CsvSource({
        "3, 3", "3.0, 3", "3e0, 3", "0x3, 3", "03, 3", "0, 0", "-1, -1", "0.0, 0", "3.5,", "'',", "x,", "1e99,", "0x,"
    })
    void readsWholeNumbersAsFilesWriteThem(String text, Integer expected) {
        assertEquals(Optional.ofNullable(expected), ConfigurationText.wholeNumber(text));
    }

    @Test
    void endsWithAValueOrAnErrorWhateverTheText() {
        Random random = new Random(20260105);
        String[] pieces =
                "{ } [ ] = , \" \\ ${ <<E\n \nE\n # // /* */ server true 1 - . e+ 0x \\u é : node_meta".split(" ");
        for (int i = 0; i < 50_000; i++) {
            StringBuilder text = new StringBuilder();
            for (int n = random.nextInt(14); n > 0; n--) {
                text.append(pieces[random.nextInt(pieces.length)]).append(random.nextBoolean() ? " " : "");
            }
            for (boolean hcl : new boolean[] {true, false}) {
                try {
                    ConfigurationText.read(text.toString(), hcl ? Format.HCL : Format.JSON);
                } catch (ParseException e) {
                    assertTrue(String.valueOf(e.getMessage()).contains(": "), text::toString);
                }
            }
        }
    }
}
