package consul.launcher.agent.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ForeignTextTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Get http://user:beef@db/health",
                "Get http://db/health?key=beef",
                "{\"password\": \"beef\"}",
                "provider=aws secret_access_key=beef",
                "Authorization: Bearer beef1234",
                "Authorization: Token beef",
                "open app:beef@tcp(db:3306)/shop",
                "Server=db;Pwd=beef;",
                "DB_PASS=beef",
                "mysqladmin -pbeef ping",
                "redis-cli -a beef ping",
                "curl -u admin:beef db",
                "GET /health?signature=beef",
                "denied wJalrXUtnFEMI/beefENG/bPxRfiCYEXAMPLEKEY",
                "sealed hvs.CAESIJbeef",
                "session eyJbeef.eyJ1.sig",
                "no such ACL 0123beef-0123-4567-89ab-0123456789ab",
                "no such ACL 0123beef0123456789ab0123456789ab",
                "unknown pUqJrVyVRj5jsiYEkM/beefFQYfWyJIv4s3XkvDwy7Cu5s=",
                "-----BEGIN EC PRIVATE KEY-----\nbeef",
                "pass\u200bword=beef"
            })
    void masksASecret(String text) {
        assertFalse(ForeignText.of(text).contains("beef"), ForeignText.of(text));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Failed to join 10.0.0.13:8301: Member 'i-0123456789abcdef0' part of wrong datacenter 'shop'",
                "Failed to join [fd00::1]:8301: No installed keys could decrypt the message",
                "lookup internal-consul-servers-1234567890.eu-central-1.elb.amazonaws.com on 127.0.0.11:53: no such host"
            })
    void keepsAReason(String text) {
        assertEquals(text, ForeignText.of(text));
    }

    @Test
    void makesOneLineWithoutControlCharacters() {
        assertEquals("1 error: * [2Jgone", ForeignText.of("1 error:\n\t* \u001b[2J\u202egone\u0007\r\n"));
    }

    @Test
    void boundsTheLength() {
        assertEquals(301, ForeignText.of("word ".repeat(100_000)).length());
        assertEquals(301, ForeignText.ofName("n".repeat(100_000)).length());
    }
}
