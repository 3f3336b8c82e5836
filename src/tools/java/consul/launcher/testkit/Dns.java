package consul.launcher.testkit;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A lookup at an agent's DNS port or at a resolver: one query for A records by UDP, without a retry (RFC 1035,
/// section 4.1).
public final class Dns {

    /// Id 1, recursion desired, one question, one additional record.
    private static final byte[] HEADER = {0, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 1};

    /// The end of the name, type A, class IN.
    private static final byte[] TYPE_A = {0, 0, 1, 0, 1};

    /// The OPT record of EDNS (RFC 6891), which allows a response of [#LARGEST_RESPONSE] bytes. Without it Consul
    /// answers with three instances at most.
    private static final byte[] EDNS = {0, 0, 41, 0x20, 0, 0, 0, 0, 0, 0, 0};

    private static final int LARGEST_RESPONSE = 0x2000;

    /// The bytes of an answer's compressed name, type, class, lifetime and length.
    private static final int ANSWER_HEAD = 12;

    private static final int RESPONSE_CODE_AT = 3;
    private static final int ANSWER_COUNT_AT = 6;
    private static final int NO_SUCH_NAME = 3;
    private static final int TIMEOUT_MILLIS = 2000;

    private Dns() {}

    /// The first address of a service; empty if it has no healthy instance.
    ///
    /// @throws IOException if the agent doesn't answer in time, or with an error
    public static Optional<String> resolve(String service, LocalAgent agent) throws IOException {
        return resolve(service, portOf(agent));
    }

    /// As above, at any name server.
    public static Optional<String> resolve(String service, InetSocketAddress server) throws IOException {
        return resolveAll(service, server).stream().findFirst();
    }

    /// Where an agent answers DNS queries.
    public static InetSocketAddress portOf(LocalAgent agent) {
        return new InetSocketAddress(InetAddress.ofLiteral(agent.spec().address()), 8600);
    }

    /// All addresses of a service, in the order of the response.
    ///
    /// @throws IOException if the server doesn't answer in time, or with an error
    public static List<String> resolveAll(String service, InetSocketAddress server) throws IOException {
        ByteBuffer message = ByteBuffer.allocate(LARGEST_RESPONSE).put(HEADER);
        for (String label : (service + ".service.consul").split("\\.")) {
            message.put((byte) label.length()).put(label.getBytes(StandardCharsets.US_ASCII));
        }
        message.put(TYPE_A);
        int endOfQuestion = message.position();
        message.put(EDNS);
        exchange(message.array(), message.position(), server);
        int code = message.get(RESPONSE_CODE_AT) & 0x0f;
        if (code != 0 && code != NO_SUCH_NAME) {
            throw new IOException("response code " + code);
        }
        message.position(endOfQuestion);
        return readAddresses(message);
    }

    /// Reads the answers at the buffer's position. Each ends with its address.
    private static List<String> readAddresses(ByteBuffer response) throws IOException {
        List<String> addresses = new ArrayList<>();
        for (int i = 0; i < response.getShort(ANSWER_COUNT_AT); i++) {
            byte[] address = new byte[4];
            response.position(response.position() + ANSWER_HEAD);
            response.get(address);
            addresses.add(InetAddress.getByAddress(address).getHostAddress());
        }
        return addresses;
    }

    /// The response takes the query's place in the buffer.
    private static void exchange(byte[] buffer, int length, InetSocketAddress server) throws IOException {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.connect(server);
            socket.send(new DatagramPacket(buffer, length));
            socket.receive(new DatagramPacket(buffer, buffer.length));
        }
    }
}
