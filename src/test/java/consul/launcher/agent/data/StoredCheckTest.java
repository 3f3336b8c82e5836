package consul.launcher.agent.data;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.common.json.Json;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class StoredCheckTest {

    @Test
    void isDefinedWithTheFieldsThatAreSet() {
        StoredCheck check = stored("""
                "Name": "", "Status": "critical", "TCP": "db:5432", "Interval": 5000000000, "FailuresBeforeCritical": 3,
                "Timeout": 0, "HTTP": "", "Header": {}, "ScriptArgs": null, "TCPUseTLS": false""");

        assertEquals(Optional.of(Json.objectOrMissing("""
                {"id": "service:db", "name": "port", "notes": "n", "service_id": "db", "token": "t", "status": "warning",
                 "tcp": "db:5432", "interval": "5000000000ns", "failures_before_critical": 3}""")), check.definition("warning"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"TTL\": 30000000000",
                "\"AliasService\": \"web\"",
                "\"ScriptArgs\": [\"true\"], \"Interval\": 5000000000",
                "\"HTTP\": \"http://db/\", \"Interval\": 5000000000, \"FieldOfALaterConsul\": true",
                ""
            })
    void hasNoDefinitionUnlessItWouldRunTheSame(String fields) {
        assertEquals(Optional.empty(), stored(fields).definition("passing"));
    }

    @ParameterizedTest
    @CsvSource({
        "X-Forwarded-Proto, true",
        "x-forwarded-host, true",
        "Accept-Encoding, true",
        "Cache-Control, true",
        "Authorization, false",
        "Cookie, false",
        "X-Forwarded-Access-Token, false"
    })
    void hasADefinitionOnlyIfItsHeadersAreKnownToHoldNoSecret(String header, boolean isDefined) {
        StoredCheck check = stored("""
                "HTTP": "http://db/", "Interval": 5000000000, "Header": {"%s": ["value"]}""".formatted(header));

        assertEquals(isDefined, check.definition("passing").isPresent());
    }

    private static StoredCheck stored(String fields) {
        return new StoredCheck("0a", Json.objectOrMissing("""
                {"Check": {"CheckID": "service:db", "Name": "port", "Notes": "n", "ServiceID": "db"},
                 "ChkType": {%s}, "Token": "t"}""".formatted(fields)));
    }
}
