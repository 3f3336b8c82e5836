package consul.launcher.agent.data;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.stream.LongStream;
import java.util.zip.Checksum;

/// CRC-64/XZ, with which raft checks a snapshot's state. The JDK has no such checksum.
final class Crc64 implements Checksum {

    /// That of ECMA-182, with its bits reversed.
    private static final long POLYNOMIAL = 0xC96C5795D7870F42L;

    private static final long[] TABLE =
            LongStream.range(0, 256).map(Crc64::ofByte).toArray();

    private long inverted = -1;

    private static long ofByte(long value) {
        long crc = value;
        for (int bit = 0; bit < Byte.SIZE; bit++) {
            crc = (crc & 1) == 0 ? crc >>> 1 : (crc >>> 1) ^ POLYNOMIAL;
        }
        return crc;
    }

    @Override
    public void update(int value) {
        inverted = TABLE[(int) (inverted ^ value) & 0xff] ^ (inverted >>> Byte.SIZE);
    }

    @Override
    public void update(byte[] bytes, int offset, int length) {
        for (int i = offset; i < offset + length; i++) {
            update(bytes[i]);
        }
    }

    @Override
    public long getValue() {
        return ~inverted;
    }

    @Override
    public void reset() {
        inverted = -1;
    }

    /// As in raft's `meta.json`: eight bytes, the highest first.
    String base64() {
        return Base64.getEncoder()
                .encodeToString(
                        ByteBuffer.allocate(Long.BYTES).putLong(getValue()).array());
    }
}
