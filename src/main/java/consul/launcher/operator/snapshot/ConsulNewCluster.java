package consul.launcher.operator.snapshot;

import consul.launcher.config.InstanceId;
import consul.launcher.consul.AgentSelf;
import consul.launcher.consul.ApiAnswer;
import consul.launcher.consul.ConsulClient;
import consul.launcher.consul.Member;
import consul.launcher.consul.NodeInstance;
import consul.launcher.consul.RaftServer;
import consul.launcher.consul.RaftStats;
import consul.launcher.consul.StateClient;
import consul.launcher.operator.aws.DescribeInstancesResult;
import consul.launcher.operator.aws.DescribeInstancesResult.Instances;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The cluster by the APIs of its agents and of EC2.
final class ConsulNewCluster implements NewCluster {

    /// Of the session that has the lock. It is renewed three times as often.
    private static final Duration SESSION_LIFE = Duration.ofSeconds(15);

    /// The leader elects itself again after a restore.
    private static final Duration LONGEST_ELECTION = Duration.ofMinutes(2);

    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(300);

    /// What every new cluster has in its snapshots. Keys, tokens and policies are looked at one by one.
    private static final Set<String> OF_EVERY_CLUSTER = Set.of("""
        Register Session Tombstone CoordinateBatchUpdate Autopilot Index ConnectCA ConnectCAProviderState
        ConnectCAConfig ChunkingState FederationState SystemMetadata ServiceVirtualIP FreeVirtualIP KindServiceName
        ACLBootstrap KVS ACLToken ACLPolicy\
        """.split("\\s+"));

    private final ConsulClient agent;
    private final StateClient state;
    private final SnapshotRound.Surroundings surroundings;
    private final Path directory;
    private @Nullable String session;

    ConsulNewCluster(ConsulClient agent, SnapshotRound.Surroundings surroundings, Path directory) {
        this.agent = agent;
        this.state = new StateClient(agent);
        this.surroundings = surroundings;
        this.directory = directory;
    }

    @Override
    public Optional<String> id() throws IOException {
        return SnapshotSaver.value(state.key(StateClient.CLUSTER_ID, false), "for the cluster's id");
    }

    @Override
    public void settle(String id) throws IOException {
        var _ = SnapshotSaver.value(state.create(StateClient.CLUSTER_ID, id), "to keep the cluster's id");
    }

    @Override
    public String blankId() throws IOException {
        Optional<String> known = SnapshotSaver.value(state.key(StateClient.BLANK_ID, false), "for the cluster's id");
        if (known.isPresent()) {
            return known.get();
        }
        var _ = SnapshotSaver.value(
                state.create(StateClient.BLANK_ID, UUID.randomUUID().toString()), "to keep the cluster's id");
        return blankId();
    }

    @Override
    public boolean lock(String blankId) throws IOException {
        if (session == null) {
            String opened = SnapshotSaver.value(state.session(SESSION_LIFE), "for a session");
            session = opened;
            Thread.ofPlatform().daemon().name("session").start(() -> renew(opened));
        }
        return SnapshotSaver.value(state.lock(StateClient.BLANK_ID, blankId, session), "for a lock");
    }

    @Override
    public void unlock(String blankId) {
        if (session != null) {
            var _ = state.release(StateClient.BLANK_ID, blankId, session);
        }
    }

    private void renew(String opened) {
        try {
            while (true) {
                Thread.sleep(SESSION_LIFE.dividedBy(3));
                var _ = state.renew(opened);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public Observation observe() throws IOException {
        AgentSelf self = SnapshotSaver.value(agent.self(), "who it is");
        Set<String> configuration = self.raft().map(RaftStats::configuration).orElse(List.of()).stream()
                .map(RaftServer::id)
                .collect(Collectors.toSet());
        List<Member> alive = living(agent);
        Optional<DescribeInstancesResult> tagged = surroundings.tagged();
        Set<String> addresses = new TreeSet<>();
        alive.forEach(member -> addresses.add(member.address()));
        if (tagged.isPresent() && tagged.get() instanceof Instances found) {
            found.all().forEach(instance -> instance.address().ifPresent(addresses::add));
        }
        addresses.remove(self.member().address());
        List<Server> servers = new ArrayList<>(List.of(server(self)));
        addresses.parallelStream()
                .flatMap(address -> agent.at(address).self().toOptional().stream())
                .map(ConsulNewCluster::server)
                .toList()
                .forEach(servers::add);
        return new Observation(
                surroundings.instanceId(),
                self.datacenter(),
                configuration,
                servers,
                alive.stream().map(Member::name).collect(Collectors.toSet()),
                tagged);
    }

    /// The instances of the living servers, and the node name of each whose instance isn't known.
    static Set<String> servers(ConsulClient agent) throws SnapshotException {
        return living(agent).parallelStream()
                .map(member -> instanceOf(member, agent))
                .collect(Collectors.toSet());
    }

    /// The server's own answer comes first, since the catalog lags behind a start and a restore.
    private static String instanceOf(Member server, ConsulClient agent) {
        ApiAnswer<AgentSelf> answer = agent.at(server.address()).self();
        if (answer instanceof ApiAnswer.Ok(AgentSelf self) && server.id().equals(Optional.of(self.nodeId()))) {
            return NodeInstance.of(self).orElse(server.name());
        }
        return new StateClient(agent).registeredInstance(server).orElse(server.name());
    }

    private static List<Member> living(ConsulClient agent) throws SnapshotException {
        return SnapshotSaver.value(agent.members(), "for its members").stream()
                .filter(Member::isLiveServer)
                .toList();
    }

    private static Server server(AgentSelf self) {
        boolean holds = self.raft().filter(raft -> !raft.isBlank()).isPresent();
        return new Server(
                self.nodeName(), NodeInstance.of(self).orElse(""), holds ? self.nodeId() : "", emptySince(self.meta()));
    }

    private static Optional<Instant> emptySince(Map<String, String> meta) {
        try {
            return Optional.ofNullable(meta.get(AgentSelf.EMPTY_SINCE)).map(Instant::parse);
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }

    @Override
    public DescribeInstancesResult instances(Collection<String> ids) {
        // A marker may have node names, and EC2 refuses a whole request for one malformed id.
        return surroundings.instances(ids.stream().filter(InstanceId::isOne).toList());
    }

    @Override
    public List<String> ownData() throws IOException {
        List<String> own = new ArrayList<>();
        SnapshotSaver.value(state.keys(), "for its keys").stream()
                .filter(key -> !key.equals("consul-launcher/"))
                .forEach(key -> own.add("key " + key));
        // A living agent registers itself and its services again after the restore.
        Set<String> agents = SnapshotSaver.value(agent.members(), "for its members").stream()
                .map(Member::name)
                .collect(Collectors.toSet());
        SnapshotSaver.value(state.nodes(), "for its nodes").stream()
                .filter(node -> !agents.contains(node))
                .forEach(node -> own.add("node " + node));
        Map<String, Long> entries = entries();
        entries.forEach((kind, count) -> {
            if (!OF_EVERY_CLUSTER.contains(kind)) {
                own.add(count + " " + kind);
            }
        });
        if (entries.isEmpty()) {
            own.add("entries that can't be counted");
        }
        if (entries.containsKey("ACLToken")) {
            own.addAll(SnapshotSaver.value(state.tokensAndPolicies(), "for its tokens"));
        }
        return own;
    }

    /// From a snapshot of this cluster, which has kinds that this launcher doesn't know too.
    private Map<String, Long> entries() throws IOException {
        Path file = SnapshotSaver.temporaryFile(directory);
        try {
            var _ = SnapshotSaver.value(agent.saveSnapshot(file, _ -> {}), "for a snapshot");
            return SnapshotArchive.read(file).entries();
        } finally {
            Files.deleteIfExists(file);
        }
    }

    @Override
    public void audit(String text) throws IOException {
        surroundings.audit(text);
    }

    @Override
    public void restore(Path archive) throws IOException {
        var _ = SnapshotSaver.value(agent.restoreSnapshot(archive, _ -> {}), "to restore the snapshot");
        long end = System.nanoTime() + LONGEST_ELECTION.toNanos();
        while (!(state.key(StateClient.CLUSTER_ID, false) instanceof ApiAnswer.Ok) && System.nanoTime() - end < 0) {
            try {
                Thread.sleep(BETWEEN_LOOKS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }
}
