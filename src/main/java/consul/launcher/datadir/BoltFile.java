package consul.launcher.datadir;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// The head of a file of bbolt, the store of Consul's raft. Its first two pages each describe the whole file, and
/// one of them is enough.
final class BoltFile {

    private static final int MAGIC = 0xED0CDAED;

    // Offsets in such a page.
    private static final int MAGIC_AT = 16;
    private static final int PAGE_SIZE_AT = 24;
    private static final int PAGE_COUNT_AT = 56;
    private static final int DESCRIPTION_END = 64;

    /// Where the first page begins, and the second with the page sizes that Linux has.
    private static final List<Integer> PAGE_STARTS = List.of(0, 4 << 10, 16 << 10, 64 << 10);

    private BoltFile() {}

    /// Whether the file has lost its head or its end. Damage in between isn't found, and bbolt fills an empty file.
    static boolean isDamaged(Path file) {
        try (InputStream in = ConsulFiles.open(file)) {
            byte[] bytes = in.readNBytes(PAGE_STARTS.getLast() + DESCRIPTION_END);
            ByteBuffer head = ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder());
            // After the head, since a running Consul enlarges the file before it says so there.
            long size = Files.size(file);
            return bytes.length > 0 && PAGE_STARTS.stream().noneMatch(start -> describes(head, start, size));
        } catch (IOException e) {
            return false;
        }
    }

    private static boolean describes(ByteBuffer head, int start, long size) {
        if (head.limit() < start + DESCRIPTION_END || head.getInt(start + MAGIC_AT) != MAGIC) {
            return false;
        }
        return head.getLong(start + PAGE_COUNT_AT) * head.getInt(start + PAGE_SIZE_AT) <= size;
    }
}
