package consul.launcher.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import consul.launcher.contract.Scenario.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Which addresses the agent gets: rules 1 to 6. How a value is split into words is in `AddressFlagsTest`.
final class AddressesProcessIT extends WithScenario {

    /// Shows what stands between the two directories and the user's own flags, for `agent -dev`, which gets nothing
    /// derived.
    private Outcome assertFlags(String... flags) {
        Outcome outcome = scenario.run("agent", "-dev");
        List<String> argv = outcome.argv();
        assertEquals("-dev", argv.getLast(), () -> "the user's flag last: " + argv);
        assertEquals(List.of(flags), argv.subList(3, argv.size() - 1));
        return outcome;
    }

    @ParameterizedTest
    @ValueSource(strings = {"version", "members", "sh -c true"})
    @DisplayName("rule 1: bad settings stop no command but an agent, and such a command gets no directories")
    void leavesOtherCommandsAlone(String command) throws IOException {
        Files.delete(scenario.data());
        Files.delete(scenario.config());
        for (String name : List.of("CONSUL_LAUNCHER_MODE", "CONSUL_STOP_TIMEOUT", "BOOTSTRAP_EXPECT")) {
            scenario.with(name, "wrong");
        }
        scenario.with("CONSUL_BIND_INTERFACE", Scenario.NO_INTERFACE)
                .with("CONSUL_CLIENT_INTERFACE", Scenario.NO_INTERFACE)
                .with("CONSUL_BIND", "'")
                .with("CONSUL_LOCAL_CONFIG", "{");

        scenario.runs(command).exits(0);

        assertFalse(Files.exists(scenario.data()) || Files.exists(scenario.config()));
    }

    @Test
    @DisplayName("rules 1, 4 and 5: the same mistakes stop an agent, told all at once")
    void stopsAnAgent() {
        scenario.with("CONSUL_BIND_INTERFACE", Scenario.NO_INTERFACE)
                .with("CONSUL_CLIENT_INTERFACE", "-o ü *")
                .with("CONSUL_LOCAL_CONFIG", "{");

        Outcome outcome = scenario.refuses(1, "agent", "-dev");

        assertEquals(3, outcome.lines("ERROR").size(), outcome::toString);
        outcome.assertTells("Could not find IP for interface 'nosuch0', exiting", "lo");
        outcome.assertTells("Could not find IP for interface '-o ü *', exiting");
    }

    /// Each interface is one of a pair.
    private static final String[] INTERFACES = {
        "link add eth4 type veth peer name peer4",
        "-6 addr add fd00::7/64 dev eth4 nodad",
        "addr add 10.9.9.9/24 dev eth4",
        "addr add 10.1.1.1/24 dev eth4",
        "link add label type veth peer name peer5",
        "addr add 10.1.2.3/24 dev label label label:1",
        "link set label up",
        "link property add dev label altname eni-0123456789abcdef0",
        "link add eth6 type veth peer name peer6",
        "-6 addr add fe80::7/64 dev eth6 nodad",
        "-6 addr add 2001:db8::7/64 dev eth6 nodad",
        "link set peer6 up",
        "link set eth6 up",
        "link add none type veth peer name peer7",
    };

    @ParameterizedTest
    @CsvSource({
        "eth4, 10.9.9.9, the first IPv4 address of an interface that is down",
        "label, 10.1.2.3, an address with a label",
        "eth6, 2001:db8::7, of IPv6 only the global one",
        "eni-0123456789abcdef0, 10.1.2.3, an alternative name",
        "'\teth4\n', 10.9.9.9, split at white space",
        "nosuch0 label eth4, 10.1.2.3, the first word that is an interface",
    })
    @NeedsRoot
    @DisplayName("rules 3 and 5: an interface's address becomes -bind and -client, with a notice; empty flags are none")
    void findsTheInterfacesAddress(String value, String address, String why) {
        scenario.inOwnNetwork(INTERFACES)
                .withRealProgram("ip")
                .with("CONSUL_BIND", "")
                .with("CONSUL_BIND_INTERFACE", value)
                .with("CONSUL_CLIENT_INTERFACE", value);

        assertFlags("-bind=" + address, "-client=" + address).assertTells(address, "-bind");
    }

    @Test
    @DisplayName("rule 3: an interface variable of nothing but white space is none")
    void takesABlankInterfaceForNone() {
        scenario.with("CONSUL_BIND_INTERFACE", " \n").with("CONSUL_CLIENT_INTERFACE", " ");

        assertFlags();
    }

    @Test
    @NeedsRoot
    @DisplayName("rule 4: an interface without an address is exit code 1 and names the interfaces that exist")
    void refusesAnInterfaceWithoutAddress() {
        scenario.inOwnNetwork(INTERFACES)
                .with("CONSUL_BIND_INTERFACE", "none")
                .refuses(1, "agent", "-dev")
                .assertOneError("Could not find IP for interface 'none', exiting", "eth4", "eth6", "lo");
    }

    @Test
    @DisplayName("rule 6: flags are split as a person means it, and never globbed; a backslash is one")
    void splitsFlags() throws IOException {
        Files.createFile(scenario.work().resolve("-bind=x"));
        scenario.with(
                "CONSUL_BIND",
                " -bind={{ GetInterfaceIP \"eth0\" }}\t-node='a b'\n"
                        + "-x=* \"-y=$HOME\" -bind=* -advertise {{ GetPrivateIP }} -z=a\\b ");

        assertFlags(
                "-bind={{ GetInterfaceIP \"eth0\" }}",
                "-node=a b",
                "-x=*",
                "-y=$HOME",
                "-bind=*",
                "-advertise",
                "{{ GetPrivateIP }}",
                "-z=a\\b");
    }
}
