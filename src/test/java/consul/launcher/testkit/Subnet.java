package consul.launcher.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;

/// A /24 of loopback addresses that no other test has, so that agents on Consul's default ports run side by side.
///
/// Subnets are `127.X.Y.0`, with X from 10 to 39 and Y from 10 to 99, so all have the same width in a table. The demo
/// and the benchmarks have an X below 10, and the drill has a Y of 100 or more.
public final class Subnet {

    /// A socket on this port of a subnet's last address reserves it, also against another build on this machine. Consul
    /// doesn't use the port.
    private static final int RESERVATION_PORT = 8299;

    /// The reserving sockets, open until the JVM ends. The garbage collector would close one without a reference.
    private static final Queue<ServerSocket> RESERVATIONS = new ConcurrentLinkedQueue<>();

    private final String prefix;

    private Subnet(String prefix) {
        this.prefix = prefix;
    }

    /// Takes the first free subnet, until this JVM ends.
    public static Subnet reserve() {
        for (int second = 10; second < 40; second++) {
            for (int third = 10; third < 100; third++) {
                var subnet = new Subnet("127." + second + "." + third + ".");
                if (subnet.tryToReserve()) {
                    return subnet;
                }
            }
        }
        throw new IllegalStateException("no loopback subnet is free: see what listens on port " + RESERVATION_PORT);
    }

    private boolean tryToReserve() {
        try {
            RESERVATIONS.add(new ServerSocket(RESERVATION_PORT, 1, InetAddress.ofLiteral(address(254))));
            return true;
        } catch (BindException e) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// The address that ends in this number, from 1 to 254.
    public String address(int number) {
        return prefix + number;
    }

    public List<String> addresses(int... numbers) {
        return IntStream.of(numbers).mapToObj(this::address).toList();
    }
}
