package consul.launcher.operator.archive;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.OptionalLong;
import okio.Buffer;
import okio.BufferedSink;
import okio.BufferedSource;
import okio.ByteString;

/// Copies MessagePack values without decoding them, so that they stay the same byte for byte. Input that ends within a
/// value is an [java.io.EOFException]. <https://github.com/msgpack/msgpack/blob/master/spec.md>
///
/// A library decodes and encodes again, and may then choose another form of a string or a number than Consul did.
final class MessagePack {

    static final ByteString EMPTY_TEXT = ByteString.of((byte) 0xa0);

    /// The start of a value, and what follows it.
    ///
    /// @param type the first byte
    /// @param bytes of content
    /// @param values that it contains; two for each pair of a map
    record Head(int type, long bytes, long values) {

        boolean isMap() {
            return (type >= 0x80 && type < 0x90) || type == 0xde || type == 0xdf;
        }

        /// Go writes an empty slice as nil.
        boolean isList() {
            return (type >= 0x90 && type < 0xa0) || type == 0xdc || type == 0xdd || type == 0xc0;
        }

        private boolean isText() {
            return (type >= 0xa0 && type < 0xc0) || (type >= 0xd9 && type <= 0xdb);
        }

        /// Go writes a slice of bytes as str or as bin, and one that is empty also as nil.
        private boolean isBytes() {
            return isText() || type == 0xc0 || (type >= 0xc4 && type <= 0xc6);
        }
    }

    /// A value as it was read, with its head. Each view of it is empty if the value is of another type.
    record Value(Head head, ByteString packed) {

        Optional<String> text() {
            return head.isText() ? Optional.of(new String(content(), StandardCharsets.UTF_8)) : Optional.empty();
        }

        Optional<byte[]> bytes() {
            return head.isBytes() ? Optional.of(content()) : Optional.empty();
        }

        /// The 64 bits of a positive fixint or a uint.
        OptionalLong unsigned() {
            if (head.type() < 0x80) {
                return OptionalLong.of(head.type());
            }
            boolean isUint = head.type() >= 0xcc && head.type() <= 0xcf;
            return isUint ? OptionalLong.of(new BigInteger(1, content()).longValue()) : OptionalLong.empty();
        }

        private byte[] content() {
            byte[] content = new byte[Math.toIntExact(head.bytes())];
            packed.copyInto(packed.size() - content.length, content, 0, content.length);
            return content;
        }
    }

    private MessagePack() {}

    /// Copies a value with all values in it, and returns its head.
    static Head copyValue(BufferedSource in, BufferedSink out) throws IOException {
        Head first = copyHead(in, out);
        out.write(in, first.bytes());
        for (long values = first.values(); values > 0; values--) {
            Head head = copyHead(in, out);
            out.write(in, head.bytes());
            values += head.values();
        }
        return first;
    }

    static Head copyHead(BufferedSource in, BufferedSink out) throws IOException {
        int type = (int) copyNumber(in, out, 1);
        return switch (type) {
            // bin and str: a length, then the bytes
            case 0xc4, 0xd9 -> new Head(type, copyNumber(in, out, 1), 0);
            case 0xc5, 0xda -> new Head(type, copyNumber(in, out, 2), 0);
            case 0xc6, 0xdb -> new Head(type, copyNumber(in, out, 4), 0);
            // ext: a length, a type byte, then the bytes
            case 0xc7 -> new Head(type, copyNumber(in, out, 1) + 1, 0);
            case 0xc8 -> new Head(type, copyNumber(in, out, 2) + 1, 0);
            case 0xc9 -> new Head(type, copyNumber(in, out, 4) + 1, 0);
            // int, uint and float
            case 0xcc, 0xd0 -> new Head(type, 1, 0);
            case 0xcd, 0xd1 -> new Head(type, 2, 0);
            case 0xca, 0xce, 0xd2 -> new Head(type, 4, 0);
            case 0xcb, 0xcf, 0xd3 -> new Head(type, 8, 0);
            // fixext: a type byte, then 1, 2, 4, 8 or 16 bytes
            case 0xd4, 0xd5, 0xd6, 0xd7, 0xd8 -> new Head(type, 1 + (1L << (type - 0xd4)), 0);
            // array: the number of elements
            case 0xdc -> new Head(type, 0, copyNumber(in, out, 2));
            case 0xdd -> new Head(type, 0, copyNumber(in, out, 4));
            // map: the number of pairs
            case 0xde -> new Head(type, 0, 2 * copyNumber(in, out, 2));
            case 0xdf -> new Head(type, 0, 2 * copyNumber(in, out, 4));
            default -> headOfOneByte(type);
        };
    }

    /// Packs up to 31 ASCII characters as fixstr.
    static ByteString shortText(String text) {
        return new Buffer().writeByte(0xa0 + text.length()).writeUtf8(text).readByteString();
    }

    /// Packs a number as uint 64.
    static ByteString number(long value) {
        return new Buffer().writeByte(0xcf).writeLong(value).readByteString();
    }

    /// fixmap, fixarray and fixstr have their length in the type byte. Other types are that byte alone.
    private static Head headOfOneByte(int type) {
        return switch (type >> 4) {
            case 0x8 -> new Head(type, 0, 2L * (type & 0x0f));
            case 0x9 -> new Head(type, 0, type & 0x0f);
            case 0xa, 0xb -> new Head(type, type & 0x1f, 0);
            default -> new Head(type, 0, 0);
        };
    }

    /// Copies an unsigned big-endian number, and returns it.
    private static long copyNumber(BufferedSource in, BufferedSink out, int bytes) throws IOException {
        long number = 0;
        for (int i = 0; i < bytes; i++) {
            int next = Byte.toUnsignedInt(in.readByte());
            out.writeByte(next);
            number = (number << Byte.SIZE) | next;
        }
        return number;
    }
}
