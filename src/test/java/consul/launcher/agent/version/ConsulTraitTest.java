package consul.launcher.agent.version;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ConsulTraitTest {

    @ParameterizedTest
    @CsvSource({
        "1.8.19,  false",
        "1.9.10,  false",
        "1.9.11,  true",
        "1.9.17,  true",
        "1.10.3,  false",
        "1.10.4,  true",
        "1.10.12, true",
        "1.11.0,  true",
        "3.0.0,   true"
    })
    void aBackportCountsOnlyForTheRestOfItsSeries(String release, boolean hasIt) {
        assertEquals(hasIt, ConsulVersion.of(release).has(ConsulTrait.CHECK_FILES_BY_SHA256));
    }

    @ParameterizedTest
    @CsvSource({
        "1.8.7,   false, false",
        "1.21.4,  false, false",
        "1.21.5,  true,  false",
        "1.21.15, true,  false",
        "1.21.16, false, true",
        "1.22.9,  true,  false",
        "1.22.10, false, true",
        "2.0.1,   true,  false",
        "2.0.2,   false, true",
        "10.0.0,  false, true"
    })
    void eachReleaseSearchesByTagInOneWay(String release, boolean onlyByDualStack, boolean byVariables) {
        ConsulVersion version = ConsulVersion.of(release);

        assertEquals(onlyByDualStack, version.has(ConsulTrait.SEARCH_ONLY_BY_DUAL_STACK));
        assertEquals(byVariables, version.has(ConsulTrait.SEARCH_BY_ENDPOINT_VARIABLES));
    }
}
