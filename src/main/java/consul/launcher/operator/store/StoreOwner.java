package consul.launcher.operator.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import consul.launcher.agent.api.AgentSelf;
import consul.launcher.agent.api.Member;
import consul.launcher.common.settings.AwsRegion;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.text.InstanceId;
import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.operator.aws.DescribeInstancesResult;
import consul.launcher.operator.aws.DescribeInstancesResult.Instances;
import consul.launcher.operator.aws.Ec2Instance.State;
import consul.launcher.operator.cluster.Ec2Answers;
import java.net.URLEncoder;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/// The cluster whose snapshots are in a store: the file `cluster`.
///
/// A cluster changes a store only if the owner [continues in it](#continuesIn), [was replaced](#wasReplacedBy) by its
/// servers, or [is lost](#isLost). The cluster's id proves none of these, since it travels with each snapshot.
///
/// The first line is the [ClusterMarker]. The second has the same form, with raft ids as servers. The lines
/// `addresses=…`, `scope=…`, `interval=…` and `account=…` follow. A file may lack all but the first.
///
/// @param raftIds of the cluster's servers. They distinguish the cluster from a later one on the same instances
/// @param addresses the servers' raft addresses. They distinguish it from another that runs beside it there
/// @param scope see [#scopeOf]
/// @param interval the cluster's `CONSUL_SNAPSHOT_INTERVAL`
/// @param account the AWS account in which EC2 has shown all the servers' instances. It is no part of the scope, since
///     0.12.0 would then never find itself within that
public record StoreOwner(
        ClusterMarker marker,
        Set<String> raftIds,
        Set<String> addresses,
        Set<String> scope,
        Optional<Duration> interval,
        Optional<String> account) {

    private static final String ADDRESSES = "addresses=";
    private static final String SCOPE = "scope=";
    private static final String INTERVAL = "interval=";
    private static final String ACCOUNT = "account=";

    private static final String TAG = "tag:";
    private static final String REGION = "region:";

    /// A server of this cluster that is alive.
    ///
    /// @param instance its node name if its instance isn't known
    /// @param address its raft address
    /// @param emptySince when its raft directory was empty, if the server reports that
    public record Server(String raftId, String instance, String address, Optional<Instant> emptySince) {}

    public StoreOwner(
            ClusterMarker marker,
            Set<String> raftIds,
            Set<String> addresses,
            Set<String> scope,
            Optional<Duration> interval) {
        this(marker, raftIds, addresses, scope, interval, /* account= */ Optional.empty());
    }

    public static StoreOwner of(String id, Instant at, List<Server> servers, Set<String> scope, Duration interval) {
        return new StoreOwner(
                new ClusterMarker(id, at, all(servers, Server::instance)),
                all(servers, Server::raftId),
                all(servers, Server::address),
                scope,
                Optional.of(interval));
    }

    public StoreOwner inAccount(String id) {
        return new StoreOwner(marker, raftIds, addresses, scope, interval, Optional.of(id));
    }

    public StoreOwner withoutAccount() {
        return new StoreOwner(marker, raftIds, addresses, scope, interval);
    }

    /// A cluster's tag and region, as far as they are known, each as one word.
    ///
    /// @param agent any of the cluster's
    public static Set<String> scopeOf(Settings settings, AgentSelf agent) {
        return scopeOf(settings, agent.zone().flatMap(AwsRegion::ofZone));
    }

    public static Set<String> scopeOf(Settings settings, Optional<String> region) {
        Set<String> scope = new HashSet<>();
        settings.agent()
                .tag()
                .ifPresent(tag -> scope.add(TAG + URLEncoder.encode(tag.key() + "=" + tag.value(), UTF_8)));
        region.ifPresent(name -> scope.add(REGION + name));
        return scope;
    }

    public static Optional<StoreOwner> read(SnapshotStore store) throws SnapshotException {
        Optional<String> text = store.readText(ClusterMarker.OWNER).filter(content -> !content.isBlank());
        if (text.isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    parse(text.get()).orElseThrow(() -> SnapshotException.ofDamagedText(ClusterMarker.OWNER)));
        } catch (DateTimeException e) {
            throw SnapshotException.ofDamagedText(ClusterMarker.OWNER);
        }
    }

    private static Optional<StoreOwner> parse(String text) {
        List<ClusterMarker> lines = ClusterMarker.read(Optional.of(text));
        if (lines.isEmpty()) {
            return Optional.empty();
        }
        Set<String> raftIds = lines.size() > 1 ? lines.get(1).servers() : Set.of();
        Optional<Duration> interval = valueOf(INTERVAL, text).map(Duration::parse);
        return Optional.of(new StoreOwner(
                lines.getFirst(),
                raftIds,
                wordsOf(ADDRESSES, text),
                wordsOf(SCOPE, text),
                interval,
                valueOf(ACCOUNT, text)));
    }

    private static Set<String> wordsOf(String key, String text) {
        return valueOf(key, text)
                .map(list -> Set.copyOf(List.of(list.split(","))))
                .orElse(Set.of());
    }

    private static Optional<String> valueOf(String key, String text) {
        return text.lines()
                .filter(line -> line.startsWith(key))
                .map(line -> line.substring(key.length()).strip())
                .findFirst();
    }

    public void write(SnapshotStore store) throws SnapshotException {
        ClusterMarker secondLine = new ClusterMarker(marker.id(), marker.at(), raftIds);
        var text = new StringBuilder(ClusterMarker.text(List.of(marker, secondLine)));
        text.append(line(ADDRESSES, addresses)).append(line(SCOPE, scope));
        interval.ifPresent(time -> text.append(INTERVAL + time + "\n"));
        account.ifPresent(id -> text.append(ACCOUNT + id + "\n"));
        store.writeText(ClusterMarker.OWNER, text.toString());
    }

    private static String line(String key, Set<String> words) {
        return words.isEmpty() ? "" : key + String.join(",", new TreeSet<>(words)) + "\n";
    }

    /// Whether both have the same servers, scope, interval and account.
    public boolean isSameAs(StoreOwner other) {
        return raftIds.equals(other.raftIds)
                && marker.servers().equals(other.marker.servers())
                && addresses.equals(other.addresses)
                && scope.equals(other.scope)
                && interval.equals(other.interval)
                && account.equals(other.account);
    }

    /// The servers' instances or node names, for a message.
    public String describeServers() {
        return String.join(", ", new TreeSet<>(marker.servers()));
    }

    /// Whether at least half of the owner's servers are among these, with the raft state that they had. The others
    /// are then no quorum. Half is what remains when as many servers have joined as then leave.
    public boolean continuesIn(List<Server> servers) {
        int named = raftIds.isEmpty() ? marker.servers().size() : raftIds.size();
        return hasSurvivorIn(servers) && 2 * survivorsIn(servers) >= named;
    }

    /// As [#continuesIn], for any one server, as after a recovery by hand.
    public boolean hasSurvivorIn(List<Server> servers) {
        return survivorsIn(servers) > 0;
    }

    private long survivorsIn(List<Server> servers) {
        return servers.stream()
                .filter(this::names)
                .filter(this::hasKeptItsState)
                .count();
    }

    /// A node name doesn't count, since other clusters may use the same. Nor does a raft id on another instance, since
    /// a copy of a disk has it too.
    private boolean names(Server server) {
        boolean isOnItsInstance =
                InstanceId.isOne(server.instance()) && marker.servers().contains(server.instance());
        if (raftIds.isEmpty()) {
            return isOnItsInstance;
        }
        boolean knowsInstances = marker.servers().stream().allMatch(InstanceId::isOne);
        return raftIds.contains(server.raftId()) && (isOnItsInstance || !knowsInstances);
    }

    private boolean hasKeptItsState(Server server) {
        return server.emptySince().filter(marker.at()::isBefore).isEmpty();
    }

    /// Whether these servers have replaced the owner's within one cluster: some of those have left its gossip, and no
    /// other is there beside it. No snapshot brings gossip along.
    ///
    /// @param gossip the servers that gossip shows, in any status
    public boolean wasReplacedBy(List<Server> servers, List<Member> gossip) {
        Set<String> others = new HashSet<>(raftIds);
        others.removeAll(all(servers, Server::raftId));
        Set<Member.Status> statuses = gossip.stream()
                .filter(member -> others.contains(member.id().orElse("")))
                .map(Member::status)
                .collect(Collectors.toSet());
        return statuses.equals(Set.of(Member.Status.LEFT));
    }

    /// Whether a cluster with this scope may be the owner's successor. Any other can't judge its loss: the owner may
    /// have replaced the recorded servers, or run in a region that this cluster's EC2 doesn't show.
    public boolean isWithin(Set<String> otherScope) {
        return otherScope.containsAll(scope);
    }

    public boolean hasTag() {
        return scope.stream().anyMatch(word -> word.startsWith(TAG));
    }

    /// Whether the owner is lost: each of its servers' instances is terminated, or one of these servers has taken
    /// the old server's place there.
    ///
    /// EC2 forgets a terminated instance after about an hour, but doesn't know those of another account or region
    /// either. So if it knows none of them, the store must be quiet too, unless it records a tag, a region, and the
    /// account of these servers.
    ///
    /// Ask [#isWithin] first. The owner may also have moved to other instances with its tag since it last wrote to
    /// the store. If one of those could hold data, ask the owner [#withoutAccount].
    ///
    /// @param ec2 the answer about the instances of the owner and of these servers
    /// @param isQuiet whether the owner has missed two snapshots
    public boolean isLost(List<Server> servers, DescribeInstancesResult ec2, boolean isQuiet) {
        Set<String> instances =
                marker.servers().stream().filter(InstanceId::isOne).collect(Collectors.toSet());
        if (instances.isEmpty()) {
            return false;
        }
        boolean hasUnknownServer = instances.size() < marker.servers().size();
        Set<String> ownInstances = all(servers, Server::instance);
        boolean mayRunBeside = servers.stream()
                .filter(server -> instances.contains(server.instance()))
                .anyMatch(server -> !addresses.isEmpty() && !addresses.contains(server.address()));
        Optional<Instances> listed = ownInstances.stream()
                .flatMap(id -> Ec2Answers.trusted(ec2, id).stream())
                .findAny();
        boolean isAnyKnown = instances.stream()
                .anyMatch(id -> ownInstances.contains(id)
                        || listed.flatMap(found -> found.state(id)).isPresent());

        for (String id : instances) {
            boolean hasEnded = listed.filter(found -> found.state(id).orElse(State.TERMINATED) == State.TERMINATED)
                    .isPresent();
            if (!hasEnded && !ownInstances.contains(id)) {
                return false;
            }
        }
        boolean hasAskedOwnersEc2 = isAnyKnown
                || listed.filter(found -> sharesAccountWith(ownInstances, found))
                        .isPresent();
        return isQuiet || (hasAskedOwnersEc2 && !hasUnknownServer && !mayRunBeside);
    }

    /// False without a recorded tag and region, since [#isWithin] then lets any cluster of the account pass.
    private boolean sharesAccountWith(Set<String> instances, Instances ec2) {
        boolean hasRegion = scope.stream().anyMatch(word -> word.startsWith(REGION));
        return hasTag() && hasRegion && account.isPresent() && account.equals(ec2.accountOf(instances));
    }

    private static Set<String> all(List<Server> servers, Function<Server, String> part) {
        return servers.stream().map(part).collect(Collectors.toSet());
    }
}
