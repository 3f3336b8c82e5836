package consul.launcher.host.metadata;

import consul.launcher.common.settings.MetadataSettings;
import consul.launcher.common.variable.Sourced;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// The identity while it is being looked up: the wanted fields, and the values found so far. The first value found for
/// a field is kept.
final class IdentityDraft {

    /// The launch fails if one of these fields is wanted and not found.
    private static final List<IdentityField> REQUIRED =
            List.of(IdentityField.NODE_NAME, IdentityField.ADDRESS, IdentityField.REGION);

    /// The keys that come first on the command line.
    private static final List<String> NODE_META_ORDER =
            List.of("availability-zone", "instance-type", "instance-id", "ecs-cluster", "ecs-task");

    private final Set<IdentityField> wanted;
    private final Map<IdentityField, Sourced<String>> found = new EnumMap<>(IdentityField.class);
    private final Map<String, Sourced<String>> nodeMeta = new TreeMap<>();
    private NetworkMode networkMode = NetworkMode.UNKNOWN;

    IdentityDraft(Set<IdentityField> wanted) {
        this.wanted = wanted;
    }

    boolean wants(IdentityField field) {
        return wanted.contains(field);
    }

    boolean lacks(IdentityField field) {
        return wants(field) && !found.containsKey(field);
    }

    /// The required fields that are wanted and not yet found.
    List<IdentityField> missing() {
        return REQUIRED.stream().filter(this::lacks).toList();
    }

    boolean isComplete() {
        return missing().isEmpty();
    }

    void offerName(Sourced<String> name) {
        if (lacks(IdentityField.NODE_NAME)) {
            found.put(IdentityField.NODE_NAME, name);
        }
    }

    void offerAddress(Sourced<String> address) {
        if (lacks(IdentityField.ADDRESS)) {
            found.put(IdentityField.ADDRESS, address);
        }
    }

    /// Keeps the region even if it isn't wanted: the EC2 API may be called later, and the region can't be derived from
    /// the name of a local zone.
    void offerRegion(Sourced<String> region) {
        found.putIfAbsent(IdentityField.REGION, region);
    }

    void putNodeMeta(String key, Sourced<String> value) {
        if (wants(IdentityField.NODE_META)) {
            nodeMeta.put(key, value);
        }
    }

    void setNetworkMode(NetworkMode mode) {
        networkMode = mode;
    }

    /// The remedies that fit what is known so far.
    MetadataTroubleshooting troubleshooting(MetadataSettings settings) {
        return new MetadataTroubleshooting(settings, networkMode, wanted);
    }

    Identity toIdentity() {
        Map<String, Sourced<String>> ordered = new LinkedHashMap<>();
        for (String key : NODE_META_ORDER) {
            Sourced<String> value = nodeMeta.get(key);
            if (value != null) {
                ordered.put(key, value);
            }
        }
        ordered.putAll(nodeMeta);
        return new Identity(
                Optional.ofNullable(found.get(IdentityField.NODE_NAME)),
                Optional.ofNullable(found.get(IdentityField.ADDRESS)),
                Optional.ofNullable(found.get(IdentityField.REGION)),
                ordered,
                networkMode);
    }
}
