package consul.launcher.agent.data;

import consul.launcher.common.files.DirectoryListing;
import consul.launcher.common.text.InstanceId;
import consul.launcher.common.text.IpAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The node that wrote a data directory. Consul stores its id there, but its name and datacenter only indirectly.
/// Serf's small files are read first, and the raft data only where they leave a doubt.
public final class StoredNode {

    private static final int MAX_NODE_ID_FILE = 255;

    /// What the data says about the node's name.
    public sealed interface Name {}

    /// @param source the file or directory that has it
    public record Known(String name, Path source) implements Name {}

    /// @param candidates none if the files are missing or incomplete, several if they are ambiguous
    public record Unknown(Set<String> candidates) implements Name {}

    private final Path data;
    private final Path raft;
    private final Path lanFile;
    private final Optional<String> givenId;
    private @Nullable RaftRegistrations registrations;

    /// @param givenId `-node-id`, with which Consul keeps no id in the directory
    public StoredNode(Path data, Optional<String> givenId) {
        this.data = data;
        this.raft = data.resolve("raft");
        this.lanFile = data.resolve("serf/local.snapshot");
        this.givenId = givenId;
    }

    public Path directory() {
        return data;
    }

    /// If access to the raft directory is denied, assumes that it has data.
    public boolean hasRaftData() {
        try {
            return !DirectoryListing.of(raft).isEmpty();
        } catch (IOException e) {
            return e instanceof AccessDeniedException;
        }
    }

    /// Whether its raft data shows that a leader has registered it in the catalog.
    public boolean hasBeenInCluster() {
        return !registrations().names().isEmpty();
    }

    /// The name that a server had at its last start.
    ///
    /// @param addresses the server's current addresses. They are the last criterion, since a volume can move, and
    ///     another member may have had these addresses.
    public Name serverName(Set<InetAddress> addresses) {
        SerfSnapshot lan = SerfSnapshot.read(lanFile);
        Set<String> candidates = lan.namesAt(addresses);
        Optional<String> creator = lan.creator();
        if (creator.isPresent() && candidates.equals(Set.of(creator.get()))) {
            return new Known(creator.get(), lanFile);
        }
        Set<String> registered = registrations().names();
        if (!registered.isEmpty()) {
            return choose(registered, raft, lan);
        }
        if (creator.isPresent() && !candidates.isEmpty() && !candidates.contains(creator.get())) {
            candidates.add(creator.get());
            return new Unknown(candidates);
        }
        creator.ifPresent(candidates::add);
        return choose(candidates, lanFile, lan);
    }

    /// Chooses among the names that the node has had.
    private Name choose(Set<String> names, Path source, SerfSnapshot lan) {
        if (names.size() == 1) {
            return new Known(names.iterator().next(), source);
        }
        Optional<String> latest = lan.latestOf(names);
        return latest.isPresent() ? new Known(latest.get(), lanFile) : new Unknown(names);
    }

    /// Which of these names an agent had last; empty if it had none of them.
    public Optional<Known> latestNameOf(List<String> names) {
        return SerfSnapshot.read(lanFile).latestOf(names).map(name -> new Known(name, lanFile));
    }

    /// Whether the node's name may have been an EC2 instance's id. Other members may have such names too, so the
    /// answer is no if the node was a member under `otherName`.
    public boolean mayBeNamedAfterInstance(String otherName) {
        Set<String> members = SerfSnapshot.read(lanFile).names();
        return !members.contains(otherName) && members.stream().anyMatch(InstanceId::isOne);
    }

    /// Whether the member with this name had this address when the agent last ran.
    public boolean wasAt(String name, InetAddress address) {
        return SerfSnapshot.read(lanFile).namesAt(Set.of(address)).contains(name);
    }

    /// Whether the agent had one of these names at this address when it last ran, and ended without leaving.
    public boolean isStillMemberAt(List<String> names, String address) {
        SerfSnapshot lan = SerfSnapshot.read(lanFile);
        return !lan.hasLeft() && names.stream().anyMatch(lan.namesAt(parsed(address))::contains);
    }

    /// Whether the data is that of a server which had this address when it last ran. If serf's file is lost, any
    /// address in the catalog counts. If that has none either, assumes that the server had it.
    public boolean wasServerAt(String address) {
        if (!hasRaftData()) {
            return false;
        }
        SerfSnapshot lan = SerfSnapshot.read(lanFile);
        if (lan.names().isEmpty()) {
            Set<String> registered = registrations().addresses();
            return registered.isEmpty() || registered.contains(address);
        }
        return !lan.namesAt(parsed(address)).isEmpty();
    }

    private static Set<InetAddress> parsed(String address) {
        return IpAddress.parse(address).map(Set::of).orElse(Set.of());
    }

    /// The address that a new agent advertises; empty if serf's file doesn't show which member the agent is.
    public Optional<String> advertisedHost() {
        return SerfSnapshot.read(lanFile).creatorsHost().map(IpAddress::withoutBrackets);
    }

    /// The addresses of members that were alive when the agent last ran, which may include its own.
    public List<String> liveMembers(int limit) {
        return SerfSnapshot.read(lanFile).hosts().distinct().limit(limit).toList();
    }

    /// The datacenter of a server's data, if that is known and isn't the configured one.
    public Optional<String> otherDatacenter(String configured) {
        // A member of the WAN pool is named NODE.DATACENTER.
        SerfSnapshot wan = SerfSnapshot.read(data.resolve("serf/remote.snapshot"));
        Set<String> datacenters = new TreeSet<>();
        for (String name : wan.creator().map(Set::of).orElse(wan.names())) {
            datacenters.add(name.substring(name.lastIndexOf('.') + 1));
        }
        if (!datacenters.equals(Set.of(configured))
                && !registrations().datacenters().isEmpty()) {
            datacenters = registrations().datacenters();
        }
        if (datacenters.isEmpty() || datacenters.contains(configured)) {
            return Optional.empty();
        }
        return Optional.of(String.join(" or ", datacenters));
    }

    private RaftRegistrations registrations() {
        if (registrations == null) {
            String id = givenId.orElseGet(() -> ConsulFiles.text(data.resolve("node-id"), MAX_NODE_ID_FILE));
            registrations = RaftRegistrations.find(raft, id.strip().toLowerCase(Locale.ROOT));
        }
        return registrations;
    }
}
