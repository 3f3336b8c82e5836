package consul.launcher.host.process;

import consul.launcher.common.files.DirectoryListing;
import consul.launcher.common.files.KernelFile;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;

/// The TCP sockets at which a process listens in the launcher's network, read from `/proc`.
///
/// The open files of a process are hidden from other users, even from root without SYS_PTRACE. They are also hidden
/// from the process's own user if the program has a capability. In those cases all sockets of that user are returned.
public record ListeningSockets(List<InetSocketAddress> sockets) {

    private static final String LISTEN = "0A";

    /// A line of `/proc/net/tcp`.
    private record Row(InetSocketAddress address, String uid, String inode) {}

    /// None if the process has ended.
    ///
    /// @param process its directory in `/proc`
    public static ListeningSockets of(Path process) {
        try {
            List<Row> rows = new ArrayList<>(read(process.resolveSibling("net/tcp")));
            rows.addAll(read(process.resolveSibling("net/tcp6")));
            Set<String> files = openFiles(process);
            if (!files.isEmpty()) {
                rows.removeIf(row -> !files.contains("socket:[" + row.inode() + "]"));
            } else {
                String ids = KernelFile.field(process.resolve("status"), "Uid:").orElse("");
                // The last of the four ids is the one that owns sockets.
                String uid = ids.substring(ids.lastIndexOf('\t') + 1);
                rows.removeIf(row -> !row.uid().equals(uid));
            }
            return new ListeningSockets(rows.stream().map(Row::address).toList());
        } catch (IOException e) {
            return new ListeningSockets(List.of());
        }
    }

    /// The addresses with this port, those of IPv4 first.
    public List<InetAddress> at(int port) {
        return sockets.stream()
                .filter(socket -> socket.getPort() == port)
                .map(InetSocketAddress::getAddress)
                .toList();
    }

    private static List<Row> read(Path table) throws IOException {
        List<Row> rows = new ArrayList<>();
        try (BufferedReader lines = Files.newBufferedReader(table)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                // The columns are described in proc_net(5).
                String[] columns = line.strip().split(" +", -1);
                if (columns.length > 9 && columns[3].equals(LISTEN)) {
                    rows.add(new Row(address(columns[1]), columns[7], columns[9]));
                }
            }
        } catch (NoSuchFileException e) {
            // A kernel without IPv6 has no table for it.
        }
        return rows;
    }

    /// Reads `0100007F:2134`. The address is printed as numbers of 32 bits in the machine's byte order.
    private static InetSocketAddress address(String text) throws IOException {
        int colon = text.indexOf(':');
        ByteBuffer bytes = ByteBuffer.allocate(colon / 2).order(ByteOrder.nativeOrder());
        for (int at = 0; at < colon; at += 8) {
            bytes.putInt(HexFormat.fromHexDigits(text, at, at + 8));
        }
        int port = HexFormat.fromHexDigits(text, colon + 1, text.length());
        return new InetSocketAddress(InetAddress.getByAddress(bytes.array()), port);
    }

    /// The targets of the process's file descriptors; none if they are hidden.
    private static Set<String> openFiles(Path process) {
        Set<String> files = new HashSet<>();
        try {
            for (Path descriptor : DirectoryListing.of(process.resolve("fd"))) {
                try {
                    files.add(Files.readSymbolicLink(descriptor).toString());
                } catch (NoSuchFileException e) {
                    // It was closed meanwhile.
                }
            }
            return Set.copyOf(files);
        } catch (IOException e) {
            return Set.of();
        }
    }
}
