package consul.launcher.operator.snapshot;

import consul.launcher.operator.aws.DescribeInstancesResult;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// The cluster that this launcher's agent leads, as far as a restore reads and changes it.
interface NewCluster {

    /// A server by its own words.
    ///
    /// @param instanceId of its EC2 instance; empty text if it names none
    /// @param raftId empty text of a client, and of a server that holds no raft state
    /// @param emptySince when its launcher found the raft directory empty and started Consul for the first time;
    ///     empty if the directory wasn't, or no launcher looked
    record Server(String name, String instanceId, String raftId, Optional<Instant> emptySince) {}

    /// What its servers and EC2 say.
    ///
    /// @param instanceId the own EC2 instance id; empty text if it isn't known
    /// @param configuration the raft ids of its servers
    /// @param servers those that answered, the own one first
    /// @param members the node names of the servers that gossip sees alive
    /// @param tagged the instances with the cluster's tag; empty where none is configured
    record Observation(
            String instanceId,
            String datacenter,
            Set<String> configuration,
            List<Server> servers,
            Set<String> members,
            Optional<DescribeInstancesResult> tagged) {

        boolean hasAnswered(String name) {
            return servers.stream().anyMatch(server -> server.name().equals(name));
        }

        /// Whether a server on this instance has answered. Its name doesn't tell: other clusters may use the same.
        boolean hasAnswerFrom(String instance) {
            return servers.stream().anyMatch(server -> server.instanceId().equals(instance));
        }

        /// The instances of the members, and the node name of each whose instance isn't known.
        Set<String> memberInstances() {
            return members.stream().map(this::instanceOf).collect(Collectors.toSet());
        }

        private String instanceOf(String name) {
            for (Server server : servers) {
                if (server.name().equals(name) && !server.instanceId().isEmpty()) {
                    return server.instanceId();
                }
            }
            return name;
        }
    }

    /// The id that it has got with its first snapshot, or with a restored one.
    Optional<String> id() throws IOException;

    /// Gives it an id for good, unless it has one.
    void settle(String id) throws IOException;

    /// The id that it has until it is settled; made when first asked for.
    String blankId() throws IOException;

    /// Takes or keeps the lock that only one launcher has; false while another one does. It outlives this
    /// process by up to 45 s.
    ///
    /// @param blankId as it is
    boolean lock(String blankId) throws IOException;

    /// Gives the lock back, if there is one, so that the next round can have it at once.
    void unlock(String blankId);

    Observation observe() throws IOException;

    DescribeInstancesResult instances(Collection<String> ids);

    /// What is in it and isn't in every new cluster, for people.
    List<String> ownData() throws IOException;

    void restore(Path archive) throws IOException;

    /// Keeps a line about what is done to it.
    void audit(String text) throws IOException;
}
