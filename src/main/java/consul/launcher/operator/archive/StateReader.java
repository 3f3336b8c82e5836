package consul.launcher.operator.archive;

import java.io.EOFException;
import java.io.IOException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import okio.BufferedSink;
import okio.BufferedSource;
import okio.Okio;

/// Reads the entries of `state.bin`: a header, and for each entry a byte that says its kind, and its value. Header and
/// values are [MessagePack].
public final class StateReader {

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

    static final int KEY = 2;
    static final int SESSION = 3;
    static final int PREPARED_QUERY = 7;
    static final int ACL_TOKEN = 17;

    /// The name of any other kind, before its number.
    public static final String UNKNOWN = "Unknown";

    /// The bit of a kind that lets an older Consul ignore the entry.
    private static final int OPTIONAL = 0x80;

    interface Visitor {
        /// Must read the entry's value from the state.
        void visit(int kind) throws IOException;
    }

    private StateReader() {}

    /// @param header gets a copy of the state's header
    static void forEachEntry(BufferedSource state, BufferedSink header, Visitor visitor) throws IOException {
        try {
            MessagePack.copyValue(state, header);
            while (!state.exhausted()) {
                visitor.visit(Byte.toUnsignedInt(state.readByte()));
            }
        } catch (EOFException e) {
            throw new UnknownFormatException("its state is no sequence of MessagePack entries");
        }
    }

    /// Counts the entries of each kind; empty if the state has another format.
    public static Map<String, Long> count(BufferedSource state) throws IOException {
        long[] counts = new long[OPTIONAL];
        try (BufferedSink nowhere = Okio.buffer(Okio.blackhole())) {
            forEachEntry(state, nowhere, kind -> {
                counts[kind & ~OPTIONAL]++;
                MessagePack.copyValue(state, nowhere);
            });
        } catch (UnknownFormatException e) {
            return Map.of();
        }
        Map<String, Long> entries = new LinkedHashMap<>();
        for (int kind = 0; kind < counts.length; kind++) {
            if (counts[kind] > 0) {
                entries.put(kind < KINDS.size() ? KINDS.get(kind) : UNKNOWN + "(" + kind + ")", counts[kind]);
            }
        }
        return Collections.unmodifiableMap(entries);
    }
}
