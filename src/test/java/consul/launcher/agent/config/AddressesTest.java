package consul.launcher.agent.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetAddress;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AddressesTest {

    private static final Set<InetAddress> OWN =
            Set.of(InetAddress.ofLiteral("10.0.0.5"), InetAddress.ofLiteral("fd00::5"));

    @ParameterizedTest
    @ValueSource(
            strings = {
                "10.0.0.5", "10.0.0.5:8301", " 10.0.0.5 ", "FD00::5",
                "[fd00::5]", "[fd00:0000::0005]:8301", "fd00:0:0:0:0:0:0:5", "fd00::5%eth0"
            })
    void knowsAnOwnAddressInEverySpelling(String entry) {
        assertEquals(true, Addresses.isOwn(entry, OWN, "8301"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "10.0.0.55", "10.0.0.5:8302", "[fd00::5]:9301", "fd00::5:8301",
                "consul.example:8301", "provider=aws tag_key=a tag_value=10.0.0.5", "{{ GetPrivateIP }}", "[10.0.0.5",
                "", ":", "10.0.0.5.", "face",
                "dead.beef"
            })
    void takesNothingElseForOne(String entry) {
        assertEquals(false, Addresses.isOwn(entry, OWN, "8301"));
    }

    /// An agent that binds to one of the others is not reached there.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "10.0.1.5",
                "fd00::5",
                "[fd00::5]",
                "{{ GetPrivateIP }}",
                "{{ GetInterfaceIP \"eth1\" }}",
                "{{ GetAllInterfaces | exclude \"name\" \"lo\" | attr \"address\" }}",
                "{{ GetAllInterfaces | exclude \"flags\" \"loopback\" | attr \"address\" }}",
            })
    void reachesAnAgentAtItsBindAddress(String bind) {
        assertEquals(true, Addresses.isReachable(bind));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "0.0.0.0",
                "[::]",
                "127.0.42.1",
                "::1",
                "{{ GetInterfaceIP \"lo\" }}",
                "{{GetInterfaceIPs `lo`}}",
                "{{ GetAllInterfaces | include \"name\" \"lo\" | attr \"address\" }}",
                "{{ GetAllInterfaces | include \"flags\" \"up|loopback\" | attr \"address\" }}",
                "{{ GetAllInterfaces | include \"network\" \"127.0.0.0/8\" | attr \"address\" }}",
                "{{ \"0.0.0.0\" }}",
            })
    void reachesNoAgentThatBindsToEveryAddressOrToLoopback(String bind) {
        assertEquals(false, Addresses.isReachable(bind));
    }

    @ParameterizedTest
    @CsvSource({
        "fd00::1, [fd00::1]",
        "fe80::1%eth0, [fe80::1%eth0]",
        "[fd00::1], [fd00::1]",
        "[fd00::1]:8301, [fd00::1]:8301",
        "10.0.0.6:8301, 10.0.0.6:8301",
        "consul:8301, consul:8301",
    })
    void putsIpv6AddressesIntoBrackets(String entry, String passed) {
        assertEquals(passed, Addresses.bracketed(entry));
    }
}
