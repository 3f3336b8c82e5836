package consul.launcher.bench;

import consul.launcher.bench.Containers.Container;
import consul.launcher.mockec2.Ec2Mock;
import consul.launcher.mockec2.Options;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.Dns;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.MockCertificate;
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
/// slow as a gp3 volume. A faster disk hides that the programs are read again and again.
record SlowDisk(SmallLimits programs) {

    private static final String OLD_SERVER = "127.0.228.31";
    private static final String NEW_SERVER = "127.0.228.32";
    private static final int HTTPS_PORT = 22843;

    private static final Duration WINDOW = Duration.ofMinutes(5);
    private static final Duration AFTER_REJOIN = Duration.ofSeconds(10);

    /// Prints the disk that holds a directory. A partition can't be throttled.
    private static final String FIND_DISK = """
            device=$(findmnt --noheadings --nofsroot --output SOURCE --target "$1")
            [ "$(lsblk -dno TYPE "$device")" != part ] || device=$(lsblk -dpno PKNAME "$device")
            echo "$device"
            """;

    /// @param isCached whether the programs are in the page cache at the start, and so don't count towards the limit
    record Client(String address, int megabytes, boolean isCached) {}

    private static final List<Client> CLIENTS = List.of(
            new Client("127.0.228.41", 128, false),
            new Client("127.0.228.42", 128, true),
            new Client("127.0.228.43", 160, false));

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
            return "| %d MiB | %s | %d MiB | %d of %d | %d | %s | %s |\n"
                    .formatted(
                            client.megabytes(),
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
            String who = "the client at " + client.megabytes() + " MiB" + (client.isCached() ? ", cached," : "");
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

                | limit | programs in the page cache | reads from disk | lookups over 2 s | failed lookups | rejoins | its log blames |
                |---|---|---|---|---|---|---|
                """.formatted(programs.consul().version(), window.toSeconds(), AFTER_REJOIN.toSeconds()));
        certificate().create(List.of("localhost"));
        programs.copyPrograms(OLD_SERVER);
        List<Row> rows = clients.stream().map(client -> play(client, window)).toList();
        rows.forEach(row -> text.append(row.line()));
        text.append('\n');
        rows.forEach(row -> text.append(row.goals()));
        return text.toString();
    }

    /// Each client has a cluster of its own, or it would learn of the new server by gossip.
    private Row play(Client client, Duration window) {
        try (Ec2Mock ec2 = startEc2();
                Containers containers = new Containers(programs.image())) {
            Container server = startServer(containers, ec2, OLD_SERVER);
            Container container = startClient(containers, ec2, client);

            server.kill();
            ec2.command("terminate", "id=" + SmallLimits.instanceId(OLD_SERVER));
            var row = CompletableFuture.supplyAsync(() -> watch(client, container, window), SmallLimits.OWN_THREAD);
            startServer(containers, ec2, NEW_SERVER);
            return row.join();
        }
    }

    private MockCertificate certificate() {
        return new MockCertificate(programs.directory());
    }

    private Ec2Mock startEc2() {
        var keyStore = Optional.of(certificate().keyStore());
        return Ec2Mock.start(new Options(
                Optional.empty(), 0, Optional.empty(), List.of(), List.of(), List.of(), keyStore, HTTPS_PORT));
    }

    /// The servers aren't measured, so they share their programs.
    private Container startServer(Containers containers, Ec2Mock ec2, String address) {
        SmallLimits.launch(ec2, address, "consul");
        List<String> command =
                List.of("consul-launcher", "run", "agent", "-server", "-bootstrap", "-hcl=service{name=\"web\"}");
        Container server = containers.start(
                1024, SmallLimits.variables(ec2, address), programs.mountOfPrograms(OLD_SERVER), command);
        LocalCluster.until(server::log, () -> lookUp(address) == Lookup.ANSWERED);
        return server;
    }

    private Container startClient(Containers containers, Ec2Mock ec2, Client client) {
        String address = client.address();
        programs.copyPrograms(address);
        if (client.isCached()) {
            Command.of("find", programs.copyOfPrograms(address), "-type", "f", "-exec", "cksum", "{}", "+")
                    .run()
                    .exits(0);
        }
        SmallLimits.launch(ec2, address, "client");
        Map<String, String> variables = SmallLimits.variables(ec2, address);
        variables.put("AWS_ENDPOINT_URL_EC2", "https://localhost:" + HTTPS_PORT);
        variables.put("AWS_CA_BUNDLE", "/ec2.pem");
        // With the cache, a lookup is slow only if the client itself is.
        variables.put("CONSUL_LOCAL_CONFIG", "{\"dns_config\": {\"use_cache\": true}}");
        List<String> options = new ArrayList<>(programs.mountOfPrograms(address));
        options.add("--volume=" + certificate().pem() + ":/ec2.pem:ro");
        options.addAll(throttle());
        // Consul's own search can't reach the mock.
        List<String> command =
                List.of("consul-launcher", "run", "agent", SmallLimits.joinTag("consul"), "-retry-join=" + OLD_SERVER);
        Container container = containers.start(client.megabytes(), variables, options, command);
        LocalCluster.until(container::log, () -> lookUp(address) == Lookup.ANSWERED);
        SmallLimits.startHealthChecks(container);
        return container;
    }

    private List<String> throttle() {
        String disk = Command.of("sh", "-ec", FIND_DISK, "sh", programs.directory())
                .run()
                .exits(0)
                .stdout()
                .strip();
        return List.of("--device-read-bps=" + disk + ":125mb", "--device-read-iops=" + disk + ":3000");
    }

    /// Each lookup has its own thread, so that a slow one doesn't hold up the next.
    private static Row watch(Client client, Container container, Duration window) {
        long start = System.nanoTime();
        long readBefore = container.readBytes();
        List<CompletableFuture<Lookup>> asked = new ArrayList<>();
        Optional<Duration> rejoin = Optional.empty();
        while (System.nanoTime() - start
                < rejoin.map(AFTER_REJOIN::plus).orElse(window).toNanos()) {
            asked.add(CompletableFuture.supplyAsync(() -> lookUp(client.address()), SmallLimits.OWN_THREAD));
            if (rejoin.isEmpty()
                    && SmallLimits.get(NEW_SERVER, "/v1/agent/members").contains(client.address())) {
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
