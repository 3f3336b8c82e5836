package consul.launcher.bench;

import consul.launcher.bench.Containers.Container;
import consul.launcher.mockec2.Ec2Mock;
import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.Dns;
import consul.launcher.testkit.LocalCluster;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// The third table of the part `limits`: the DNS of small clients while they search for a new server, with a disk as
/// slow as a gp3 volume.
record SlowDisk(SmallInstances instances) {

    private static final String OLD_SERVER = "127.0.228.31";
    private static final String NEW_SERVER = "127.0.228.32";

    private static final Duration WINDOW = Duration.ofMinutes(5);
    private static final Duration AFTER_REJOIN = Duration.ofSeconds(10);

    /// @param isCached whether the programs are in the page cache at the start, and so don't count towards the limit
    /// @param isSecure whether it has ACLs and TLS
    record Client(String address, int megabytes, boolean isCached, boolean isSecure) {}

    private static final List<Client> CLIENTS = List.of(
            new Client("127.0.228.41", 128, false, false),
            new Client("127.0.228.42", 128, true, false),
            new Client("127.0.228.43", 160, false, false),
            new Client("127.0.228.44", 160, false, true),
            new Client("127.0.228.45", 100, false, true));

    private enum Lookup {
        ANSWERED,
        FAILED,
        /// No response within the 2 s that [Dns] waits.
        SLOW
    }

    /// What one client did within the window.
    private record Row(Client client, long readMegabytes, List<Lookup> lookups, Optional<Duration> rejoin, String log) {

        long count(Lookup kind) {
            return lookups.stream().filter(kind::equals).count();
        }

        String line() {
            return "| %d MiB | %s | %s | %d MiB | %d of %d | %d | %s | %s |\n"
                    .formatted(
                            client.megabytes(),
                            client.isSecure() ? "yes" : "no",
                            client.isCached() ? "yes" : "no",
                            readMegabytes,
                            count(Lookup.SLOW),
                            lookups.size(),
                            count(Lookup.FAILED),
                            rejoin.map(time -> "after " + time.toSeconds() + " s")
                                    .orElse("no"),
                            blamed());
        }

        String blamed() {
            if (log.contains("the launcher can't find the servers by their tag")) {
                return "EC2";
            }
            return log.contains("too little memory") ? "the memory" : "nothing";
        }

        String goals() {
            String who = "the client at " + client.megabytes() + " MiB" + (client.isCached() ? ", cached," : "")
                    + (client.isSecure() ? " with ACLs and TLS" : "");
            String slow =
                    Main.goal(who + " is slow in", 100.0 * count(Lookup.SLOW) / lookups.size(), 2, " % of lookups");
            boolean mustRejoin = client.isCached() || client.megabytes() >= 160;
            double seconds = (double) rejoin.orElse(WINDOW).toSeconds();
            return mustRejoin ? slow + Main.goal(who + " rejoins after", seconds, 60, " s") : slow;
        }
    }

    String measure() {
        return measure(CLIENTS, WINDOW);
    }

    String measure(List<Client> clients, Duration window) {
        StringBuilder text = new StringBuilder(
                """
                A client with a tag and the DNS cache, with %s. It may read 125 MiB and 3,000 times a second, as from a gp3 volume.
                EC2 answers by TLS. Its only server is killed, and a new one starts at another address. The client gets four lookups
                a second for the next %d s, or until %d s after it has rejoined.

                | limit | ACLs and TLS | programs in the page cache | reads from disk | lookups over 2 s | failed lookups | rejoins | its log blames |
                |---|---|---|---|---|---|---|---|
                """.formatted(instances.programs().consul().version(), window.toSeconds(), AFTER_REJOIN.toSeconds()));
        instances.programs().copyPrograms(OLD_SERVER);
        List<Row> rows = clients.stream().map(client -> play(client, window)).toList();
        rows.forEach(row -> text.append(row.line()));
        text.append('\n');
        rows.forEach(row -> text.append(row.goals()));
        return text.toString();
    }

    /// Each client has a cluster of its own, or it would learn of the new server by gossip.
    private Row play(Client client, Duration window) {
        try (Ec2Mock ec2 = instances.startEc2();
                Containers containers = new Containers(instances.programs().image())) {
            Container server = startServer(containers, ec2, OLD_SERVER, client.isSecure());
            Container container = startClient(containers, ec2, client);

            server.kill();
            ec2.command("terminate", "id=" + SmallLimits.instanceId(OLD_SERVER));
            var row = CompletableFuture.supplyAsync(() -> watch(client, container, window), SmallLimits.OWN_THREAD);
            startServer(containers, ec2, NEW_SERVER, client.isSecure());
            return row.join();
        }
    }

    /// The servers aren't measured, so they share their programs.
    private Container startServer(Containers containers, Ec2Mock ec2, String address, boolean isSecure) {
        SmallLimits.launch(ec2, address, "consul");
        Map<String, String> variables = SmallLimits.variables(ec2, address);
        if (isSecure) {
            variables.putAll(instances.secrets());
        }
        String service = "-hcl=service{name=\"web\" token=\"" + instances.managementToken() + "\"}";
        List<String> command = List.of("consul-launcher", "run", "agent", "-server", "-bootstrap", service);
        Container server =
                containers.start(1024, variables, instances.programs().mountOfPrograms(OLD_SERVER), command);
        // A client that comes before its tokens would wait long for its next try.
        LocalCluster.until(
                server::log,
                () -> SmallLimits.get(address, "/v1/catalog/services", instances.managementToken())
                                .contains("web")
                        && (!isSecure
                                || SmallLimits.get(address, "/v1/acl/tokens", instances.managementToken())
                                        .contains("consul-default")));
        return server;
    }

    private Container startClient(Containers containers, Ec2Mock ec2, Client client) {
        String address = client.address();
        instances.programs().copyPrograms(address);
        if (client.isCached()) {
            Command.of("find", instances.programs().copyOfPrograms(address), "-type", "f", "-exec", "cksum", "{}", "+")
                    .run()
                    .exits(0);
        }
        SmallLimits.launch(ec2, address, "client");
        Map<String, String> variables = instances.variables(ec2, address);
        if (client.isSecure()) {
            variables.putAll(instances.secrets());
            variables.keySet().removeAll(ClusterSecrets.SERVERS_ONLY);
        }
        // With the cache, a lookup is slow only if the client itself is.
        variables.put("CONSUL_LOCAL_CONFIG", "{\"dns_config\": {\"use_cache\": true}}");
        // An old Consul's own search can't reach the mock.
        Container container = instances.start(
                containers,
                client.megabytes(),
                address,
                variables,
                SmallLimits.joinTag("consul"),
                "-retry-join=" + OLD_SERVER);
        LocalCluster.until(container::log, () -> lookUp(address) == Lookup.ANSWERED);
        SmallLimits.startHealthChecks(container);
        return container;
    }

    /// Each lookup has its own thread, so that a slow one doesn't hold up the next.
    private Row watch(Client client, Container container, Duration window) {
        long start = System.nanoTime();
        long readBefore = container.readBytes();
        List<CompletableFuture<Lookup>> asked = new ArrayList<>();
        Optional<Duration> rejoin = Optional.empty();
        while (System.nanoTime() - start
                < rejoin.map(AFTER_REJOIN::plus).orElse(window).toNanos()) {
            asked.add(CompletableFuture.supplyAsync(() -> lookUp(client.address()), SmallLimits.OWN_THREAD));
            if (rejoin.isEmpty()
                    && SmallLimits.get(NEW_SERVER, "/v1/agent/members", instances.managementToken())
                            .contains(client.address())) {
                rejoin = Optional.of(Duration.ofNanos(System.nanoTime() - start));
            }
            SmallLimits.pause();
        }
        List<Lookup> lookups = asked.stream().map(CompletableFuture::join).toList();
        return new Row(client, (container.readBytes() - readBefore) >> 20, lookups, rejoin, container.log());
    }

    private static Lookup lookUp(String address) {
        try {
            return Dns.resolve("web", new InetSocketAddress(address, 8600)).isPresent()
                    ? Lookup.ANSWERED
                    : Lookup.FAILED;
        } catch (SocketTimeoutException e) {
            return Lookup.SLOW;
        } catch (IOException e) {
            return Lookup.FAILED;
        }
    }
}
