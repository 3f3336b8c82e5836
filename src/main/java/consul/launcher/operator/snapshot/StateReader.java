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

    /// The kinds of entries in the order of their numbers, with the names of `consul snapshot inspect`.
    private static final List<String> KINDS = List.of("""
            Register Deregister KVS Session ACL Tombstone CoordinateBatchUpdate PreparedQuery Txn Autopilot Area
            ACLBootstrap Intention ConnectCA ConnectCAProviderState ConnectCAConfig Index ACLToken ACLTokenDelete
            ACLPolicy ACLPolicyDelete ConnectCALeaf ConfigEntry ACLRole ACLRoleDelete ACLBindingRule
            ACLBindingRuleDelete ACLAuthMethod ACLAuthMethodDelete ChunkingState FederationState SystemMetadata
            ServiceVirtualIP FreeVirtualIP KindServiceName Peering PeeringDelete PeeringTerminateByID
            PeeringTrustBundle PeeringTrustBundleDelete PeeringSecret RaftLogVerifierCheckpoint Resource
            UpdateManualVirtualIP Census FeatureGate
            """.split("\\s+"));

    /// The name of any other kind, before its number.
    static final String UNKNOWN = "Unknown";

    /// The bit of a kind that lets an older Consul ignore the entry.
    private static final int OPTIONAL = 0x80;

    private StateReader() {}

    /// Counts the entries of each kind; empty if the state has another format.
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
                entries.put(kind < KINDS.size() ? KINDS.get(kind) : UNKNOWN + "(" + kind + ")", counts[kind]);
            }
        }
        return entries;
    }

    /// Skips a value with all values in it.
    private static void skipValue(DataInputStream in) throws IOException {
        for (long values = 1; values > 0; values--) {
            int type = in.readUnsignedByte();
            switch (type) {
                // bin and str: a length, then the bytes
                case 0xc4, 0xd9 -> in.skipNBytes(in.readUnsignedByte());
                case 0xc5, 0xda -> in.skipNBytes(in.readUnsignedShort());
                case 0xc6, 0xdb -> in.skipNBytes(Integer.toUnsignedLong(in.readInt()));
                // ext: a length, a type byte, then the bytes
                case 0xc7 -> in.skipNBytes(in.readUnsignedByte() + 1L);
                case 0xc8 -> in.skipNBytes(in.readUnsignedShort() + 1L);
                case 0xc9 -> in.skipNBytes(Integer.toUnsignedLong(in.readInt()) + 1);
                // int, uint and float
                case 0xcc, 0xd0 -> in.skipNBytes(1);
                case 0xcd, 0xd1 -> in.skipNBytes(2);
                case 0xca, 0xce, 0xd2 -> in.skipNBytes(4);
                case 0xcb, 0xcf, 0xd3 -> in.skipNBytes(8);
                // fixext: a type byte, then 1, 2, 4, 8 or 16 bytes
                case 0xd4, 0xd5, 0xd6, 0xd7, 0xd8 -> in.skipNBytes(1 + (1L << (type - 0xd4)));
                // array: the number of elements
                case 0xdc -> values += in.readUnsignedShort();
                case 0xdd -> values += Integer.toUnsignedLong(in.readInt());
                // map: the number of pairs
                case 0xde -> values += 2L * in.readUnsignedShort();
                case 0xdf -> values += 2 * Integer.toUnsignedLong(in.readInt());
                default -> {
                    // fixmap, fixarray and fixstr have their length in the type byte. Other types are that byte alone.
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
