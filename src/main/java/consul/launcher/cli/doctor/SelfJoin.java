package consul.launcher.cli.doctor;

import consul.launcher.agent.api.Deadline;
import consul.launcher.agent.api.Member;
import consul.launcher.common.http.TcpProbe;
import consul.launcher.common.log.ShellWords;
import consul.launcher.common.text.IpAddress;
import consul.launcher.common.variable.Problem;
import consul.launcher.watch.formation.FormationFacts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/// A server that is alone, and whose `-retry-join` leads to itself, as with one list of names for all servers. Joining
/// itself counts as a success, so Consul has logged only once why it couldn't join the others.
///
/// @param running the addresses of its `-retry-join` at which another server runs
record SelfJoin(List<String> running) {

    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final int MOST_ADDRESSES = 8;

    /// Empty if no entry leads to the agent itself.
    static Optional<SelfJoin> find(FormationFacts facts) {
        Member self = facts.self();
        if (!facts.isAlone() || self.rpcPort().isEmpty()) {
            return Optional.empty();
        }
        List<InetAddress> addresses = resolve(facts.joinAddresses(), self.port());
        Predicate<InetAddress> isOwn =
                address -> IpAddress.parse(self.address()).equals(Optional.of(address)) || isOfAnInterface(address);
        if (addresses.stream().noneMatch(isOwn)) {
            return Optional.empty();
        }
        // The port of RPC is tried, since gossip logs a connection without a message as an error.
        List<CompletableFuture<Optional<String>>> pending = addresses.stream()
                .filter(isOwn.negate())
                .limit(MOST_ADDRESSES)
                .map(address -> Deadline.inBackground(
                        () -> ifRunning(address, self.rpcPort().get())))
                .toList();
        return Optional.of(new SelfJoin(
                pending.stream().flatMap(server -> server.join().stream()).toList()));
    }

    /// A server may listen on more addresses than it advertises, as on dual stack.
    private static boolean isOfAnInterface(InetAddress address) {
        try {
            return NetworkInterface.getByInetAddress(address) != null;
        } catch (SocketException e) {
            return false;
        }
    }

    /// Leaves out the entries with another port, which are other agents even at the same address.
    private static List<InetAddress> resolve(List<String> entries, int gossipPort) {
        var deadline = new Deadline(TIMEOUT);
        List<CompletableFuture<List<InetAddress>>> pending = entries.stream()
                .limit(MOST_ADDRESSES)
                .map(entry -> entry.endsWith(":" + gossipPort) ? Member.host(entry) : entry)
                .map(host -> deadline.start(() -> lookUp(host), List.<InetAddress>of()))
                .toList();
        return pending.stream()
                .flatMap(found -> found.join().stream())
                .distinct()
                .toList();
    }

    static List<InetAddress> lookUp(String host) {
        try {
            return List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException e) {
            return List.of();
        }
    }

    private static Optional<String> ifRunning(InetAddress address, int port) {
        boolean runs = TcpProbe.connects(new InetSocketAddress(address, port), TIMEOUT);
        return Optional.of(address.getHostAddress()).filter(_ -> runs);
    }

    /// The rule's problem, with the servers that it takes for missing although they run; empty if none runs.
    Optional<Problem> explain(Problem alone) {
        if (running.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new Problem(
                alone.what() + ". Other servers run at " + String.join(", ", running)
                        + ", but it has joined only itself, which ends Consul's retries",
                "look for the reason, such as another gossip key or the same node id, in the logs of both sides, at the"
                        + " time when the later one started. Without ACLs, this prints it here: "
                        + ShellWords.command("consul", "join", running.getFirst())));
    }
}
