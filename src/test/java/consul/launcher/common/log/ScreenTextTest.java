package consul.launcher.common.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import consul.launcher.testkit.HostileNames;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ScreenTextTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Get http://user:beef@db/health",
                "Get http://db/health?key=beef",
                "provider=aws secret_access_key=beef"
            })
    void masksASecretOfAFlagInAReason(String text) {
        assertFalse(ScreenText.reason(text).contains("beef"), ScreenText.reason(text));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Failed to join 10.0.0.13:8301: Member 'i-0123456789abcdef0' part of wrong datacenter 'shop'",
                "Failed to join [fd00::1]:8301: No installed keys could decrypt the message",
                "lookup internal-consul-servers-1234567890.eu-central-1.elb.amazonaws.com on 127.0.0.11:53: no such host"
            })
    void keepsAReason(String text) {
        assertEquals(text, ScreenText.reason(text));
    }

    @Test
    void masksATokenAndAPasswordThatConsulQuotesFromItsJoinAddresses() {
        assertEquals(
                "lookup *** or ***@10.0.0.1:8301",
                ScreenText.reason("lookup 0a1b2777-0000-4000-8000-00000000abcd or admin:hunter2@10.0.0.1:8301"));
    }

    @Test
    void joinsTheLinesOfAReason() {
        assertEquals("1 error: * gone", ScreenText.reason("1 error:\n\t* gone\r\n"));
    }

    @Test
    void showsEachInvisibleCharacterAsItsCode() {
        assertEquals(
                "ü \\n<U+009B><U+202E><U+E0041>", ScreenText.line("ü \n\u009b\u202e" + Character.toString(0xE0041)));
    }

    @Test
    void leavesAQuotedCommandAsItIs() {
        HostileNames.all()
                .map(name -> ShellWords.command(name, name))
                .forEach(command -> assertEquals(command, ScreenText.line(command)));
    }

    @Test
    void boundsTheLength() {
        assertEquals(401, ScreenText.reason("word ".repeat(100_000)).length());
    }
}
