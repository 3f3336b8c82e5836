package consul.launcher.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.contract.Needs;
import consul.launcher.host.container.CommandRunner;
import consul.launcher.host.container.NetworkInterfaces;
import consul.launcher.testkit.Laptop;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Which interface of a container is in a second network, by a real kernel's routes. `eth0` leads to the host.
@Needs(Needs.NAMESPACES)
final class SecondNetworkProcessIT {

    private static final String TWO_INTERFACES = Laptop.SETUP
            + " && ip link add eth1 type veth peer name far1 && ip link set far1 up"
            + " && ip link set eth1 up && ip address add 10.7.0.2/24 dev eth1";

    @ParameterizedTest
    @CsvSource({
        "an overlay network, true, eth1 10.7.0.2",
        "a VPN, ip route add 169.254.0.0/16 via 10.0.0.1 && ip route replace default via 10.7.0.1, ''",
        "a metadata proxy, ip route add 169.254.0.0/16 via 10.7.0.1, ''"
    })
    void isOneThatCannotLeadToTheHost(String eth1, String routes, String expected) {
        List<String> found = OwnNetwork.run(
                TWO_INTERFACES + " && " + routes,
                SecondNetworkProcessIT.class,
                List.of("eth0", Laptop.ADDRESS, "eth1", "10.7.0.2"));

        assertEquals(expected, String.join(" ", found), eth1);
    }

    /// Prints those of the given interfaces and addresses that are in a second network.
    public static void main(String[] args) {
        var interfaces = new NetworkInterfaces(_ -> new CommandRunner.Result(1, ""));
        List.of(args).stream().filter(interfaces::isBesideRouteToHost).forEach(System.out::println);
    }
}
