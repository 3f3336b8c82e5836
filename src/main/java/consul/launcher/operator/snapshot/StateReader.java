package consul.launcher.operator.snapshot;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Counts the entries of `state.bin`: a header, and for each entry a byte that says its kind, and its value. Header and
/// values are MessagePack. <https://github.com/msgpack/msgpack/blob/master/spec.md>
final class StateReader {

    /// By their numbers, as `consul snapshot inspect` calls them.
    private static final List<String> KINDS = List.of("""
            Register Deregister KVS Session ACL Tombstone CoordinateBatchUpdate PreparedQuery Txn Autopilot Area
            ACLBootstrap Intention ConnectCA ConnectCAProviderState ConnectCAConfig Index ACLToken ACLTokenDelete
            ACLPolicy ACLPolicyDelete ConnectCALeaf ConfigEntry ACLRole ACLRoleDelete ACLBindingRule
            ACLBindingRuleDelete ACLAuthMethod ACLAuthMethodDelete ChunkingState FederationState SystemMetadata
            ServiceVirtualIP FreeVirtualIP KindServiceName Peering PeeringDelete PeeringTerminateByID
            PeeringTrustBundle PeeringTrustBundleDelete PeeringSecret RaftLogVerifierCheckpoint Resource
            """.split("\\s+"));

    /// Set where an older Consul may ignore the entry.
    private static final int OPTIONAL = 0x80;

    private StateReader() {}

    /// Counts the entries of each kind; none if it isn't written like that.
    static Map<String, Long> count(InputStream state) throws IOException {
        var in = new DataInputStream(new BufferedInputStream(state, 64 * 1024));
        long[] counts = new long[OPTIONAL];
        try {
            skipValue(in);
            for (int kind = in.read(); kind >= 0; kind = in.read()) {
                counts[kind & ~OPTIONAL]++;
                skipValue(in);
            }
        } catch (EOFException e) {
            return Map.of();
        }
        Map<String, Long> entries = new LinkedHashMap<>();
        for (int kind = 0; kind < counts.length; kind++) {
            if (counts[kind] > 0) {
                entries.put(kind < KINDS.size() ? KINDS.get(kind) : "Unknown(" + kind + ")", counts[kind]);
            }
        }
        return entries;
    }

    /// Skips a value with all values in it.
    private static void skipValue(DataInputStream in) throws IOException {
        for (long values = 1; values > 0; values--) {
            int type = in.readUnsignedByte();
            switch (type) {
                case 0xc4, 0xd9 -> in.skipNBytes(in.readUnsignedByte());
                case 0xc5, 0xda -> in.skipNBytes(in.readUnsignedShort());
                case 0xc6, 0xdb -> in.skipNBytes(Integer.toUnsignedLong(in.readInt()));
                case 0xc7 -> in.skipNBytes(in.readUnsignedByte() + 1L);
                case 0xc8 -> in.skipNBytes(in.readUnsignedShort() + 1L);
                case 0xc9 -> in.skipNBytes(Integer.toUnsignedLong(in.readInt()) + 1);
                case 0xcc, 0xd0 -> in.skipNBytes(1);
                case 0xcd, 0xd1 -> in.skipNBytes(2);
                case 0xca, 0xce, 0xd2 -> in.skipNBytes(4);
                case 0xcb, 0xcf, 0xd3 -> in.skipNBytes(8);
                case 0xd4, 0xd5, 0xd6, 0xd7, 0xd8 -> in.skipNBytes(1 + (1L << (type - 0xd4)));
                case 0xdc -> values += in.readUnsignedShort();
                case 0xdd -> values += Integer.toUnsignedLong(in.readInt());
                case 0xde -> values += 2L * in.readUnsignedShort();
                case 0xdf -> values += 2 * Integer.toUnsignedLong(in.readInt());
                default -> {
                    // What is left is in the type itself: short maps, lists and texts; numbers, null, true and false.
                    if (type >= 0x80 && type < 0x90) {
                        values += 2L * (type & 0x0f);
                    } else if (type >= 0x90 && type < 0xa0) {
                        values += type & 0x0f;
                    } else if (type >= 0xa0 && type < 0xc0) {
                        in.skipNBytes(type & 0x1f);
                    }
                }
            }
        }
    }
}
