package consul.launcher.operator.archive;

import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import okio.Buffer;
import okio.BufferedSink;
import okio.BufferedSource;
import okio.ByteString;
import okio.ForwardingSource;
import okio.Okio;
import okio.Source;

/// The tar format, as far as Consul's snapshots use it: a few plain files with short names. Commons Compress reads a
/// header's long name into memory without a limit, so an archive of 200 KB would fill the operator's heap.
public final class Tar {

    private static final int BLOCK = 512;

    /// Consul writes three, and a tar program may add a header to each.
    private static final int MOST_FILES = 16;

    // The offsets of a header's fields. The name is at 0, and numbers are octal digits.
    private static final int MODE = 100;
    private static final int SIZE = 124;
    private static final int TIME = 136;
    private static final int CHECKSUM = 148;

    public interface Visitor {
        /// @param content need not be read to its end
        void visit(String name, Source content) throws IOException;
    }

    private Tar() {}

    public static void forEachFile(BufferedSource tar, Visitor visitor) throws IOException {
        ByteString header = tar.readByteString(BLOCK);
        // An empty block ends a tar file.
        for (int files = 1; header.getByte(0) != 0; files++) {
            if (files > MOST_FILES) {
                throw new IOException("it has more than " + MOST_FILES + " files");
            }
            long size = octal(field(header, SIZE, TIME));
            Source content = new Section(tar, size);
            visitor.visit(field(header, 0, MODE), content);
            Okio.buffer(content).readAll(Okio.blackhole());
            tar.skip(padding(size).length);
            header = tar.readByteString(BLOCK);
        }
    }

    static byte[] header(String name, long size) {
        byte[] header = new byte[BLOCK];
        put(header, 0, name);
        put(header, MODE, "0000600");
        put(header, SIZE, "%011o".formatted(size));
        // The checksum is the sum of all bytes, with spaces in its own place.
        put(header, CHECKSUM, " ".repeat(8));
        int sum = 0;
        for (byte each : header) {
            sum += each;
        }
        put(header, CHECKSUM, "%06o\0".formatted(sum));
        return header;
    }

    /// What follows a file of this size.
    static byte[] padding(long size) {
        return new byte[Math.floorMod(-size, BLOCK)];
    }

    static void writeFile(BufferedSink tar, String name, ByteString content) throws IOException {
        tar.write(header(name, content.size()));
        tar.write(content);
        tar.write(padding(content.size()));
    }

    /// Exactly two empty blocks: Consul refuses the further padding that tar programs add.
    static void writeEnd(BufferedSink tar) throws IOException {
        tar.write(new byte[2 * BLOCK]);
    }

    private static void put(byte[] header, int offset, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
        System.arraycopy(bytes, 0, header, offset, bytes.length);
    }

    private static long octal(String field) throws IOException {
        if (!field.matches("[0-7]+")) {
            throw new IOException("it is no valid tar file");
        }
        return Long.parseLong(field, 8);
    }

    private static String field(ByteString header, int from, int to) {
        String field = header.substring(from, to).string(StandardCharsets.ISO_8859_1);
        int end = field.indexOf('\0');
        return (end < 0 ? field : field.substring(0, end)).strip();
    }

    /// A source that ends after the next `size` bytes of another.
    private static final class Section extends ForwardingSource {

        private long left;

        Section(Source whole, long size) {
            super(whole);
            this.left = size;
        }

        @Override
        public long read(Buffer sink, long bytes) throws IOException {
            if (left == 0) {
                return -1;
            }
            long read = super.read(sink, Math.min(bytes, left));
            if (read < 0) {
                throw new EOFException("it ends in the middle");
            }
            left -= read;
            return read;
        }
    }
}
