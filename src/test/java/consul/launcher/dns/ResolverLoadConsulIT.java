package consul.launcher.dns;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.contract.Needs;
import consul.launcher.contract.NeedsRoot;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.Running;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Slow names, many queries and large answers: the resolver answers what the VPC's resolver or Consul would.
@NeedsRoot
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
@Needs("iptables")
final class ResolverLoadConsulIT {

    private static final Path PROGRAMS = Path.of("src/test/resources/dns");
    private static final List<String> AT_CONSUL = List.of("@127.0.0.1", "-p", "8600");

    private Instance instance;

    @BeforeAll
    static void fetchUnbound() {
        Command.of("bin/lib/fetch/unbound").allowingDownloads().run().exits(0);
    }

    @BeforeEach
    void bootWithASlowNameServer(@TempDir Path directory) {
        instance = new Instance(directory);
        instance.shell("""
                ip -netns vpc address add 10.0.0.3/24 dev hosts
                echo nameserver 10.0.0.3 >/run/systemd/resolve/resolv.conf
                """);
        Path server = PROGRAMS.resolve("slow_name_server.py");
        startUntil("listening", "ip", "netns", "exec", "vpc", "python3", server, "10.0.0.3");
        instance.userData("").run().exits(0);
    }

    @AfterEach
    void terminate() {
        instance.terminate();
    }

    /// There are more silent names than the 10 connections that unbound has by default.
    @Test
    void aLocalNameResolvesWhileNamesOfASilentDatacenterAreAsked() {
        instance.startClient(Map.of("web", "10.1.1.1"));
        try (Running remote = instance.startConsul(
                "-datacenter=dc2", "-bind=127.0.0.2", "-client=127.0.0.2", "-retry-join-wan=127.0.0.1")) {
            Eventually.until(
                    remote::toString,
                    () -> dig(AT_CONSUL, "+short", "consul.service.dc2.consul").equals(List.of("127.0.0.2")));
            Running.send("STOP", Long.toString(Instance.childOf(remote)));

            ask("burst", 30, 30, "silent-{}.service.dc2.consul");

            assertEquals(List.of("10.1.1.1"), dig("+short", "web.service.consul"));
        }
    }

    @Test
    void slowNamesResolveBesideFastOnes() {
        assertResolved(50, ask("burst", 50, 50, "0.before-{}.example"));
        ask("steady", 1200, 1200, "0.beside-{}.example");

        assertResolved(8, ask("burst", 8, 8, "1000.slow-{}.example"));
    }

    /// unbound picks a name server at random, so about half of the names go to the silent one first.
    @Test
    void namesResolveWhileOneOfTwoNameServersIsSilent() {
        instance.shell("""
                ip netns exec vpc iptables --insert INPUT --destination 10.0.0.2 --jump DROP
                echo nameserver 10.0.0.2 >>/run/systemd/resolve/resolv.conf
                systemctl restart consul-dns
                """);

        String answers = instance.output(
                "sh", "-c", "for n in $(seq 8); do dig +short +tries=1 +timeout=4 0.name-$n.example & done | sort -u");

        assertEquals("10.0.0.12", answers);
    }

    @Test
    void aBurstThatComesWhileTheResolverIsNotScheduledIsAnswered() {
        instance.shell("kill -STOP $(cat /run/consul-dns.service.pid)");
        Running burst = ask("burst", 600, 600, "0.name-{}.example");
        instance.shell("kill -CONT $(cat /run/consul-dns.service.pid)");

        assertResolved(600, burst);
    }

    @Test
    void thousandsOfQueriesThatWaitAreAnsweredAndSoAreLaterOnes() {
        assertResolved(20_000, ask("flood", 20_000, 100, "2200.name-{}.example"));

        assertResolved(20, ask("burst", 20, 1, "100.later.example"));
    }

    @Test
    void manyCallersThatWaitOnTcpConnectionsAreAnswered() {
        assertResolved(100, ask("tcp", 100, 100, "1000.name-{}.example"));
    }

    /// Asks as HAProxy does with `accepted_payload_size 8192`: by UDP, and not again by TCP.
    @Test
    void anSrvAnswerByUdpHasEightyInstances() {
        startClientWithInstances(80);

        assertSrvAsAtConsul(80, "+answer", "+bufsize=8192", "+ignore");
    }

    @Test
    void anSrvAnswerHasTheAddressesOfItsTargets() {
        startClientWithInstances(3);

        assertSrvAsAtConsul(3, "+additional");
    }

    /// The datacenter's name makes the targets as long as those that have an instance id.
    private void startClientWithInstances(int count) {
        String services = IntStream.rangeClosed(1, count)
                .mapToObj("{ id = \"web-%1$d\", name = \"web\", address = \"10.1.1.%1$d\", port = 80 }"::formatted)
                .collect(Collectors.joining(", ", "services = [", "]"));
        Running client = instance.startConsul("-datacenter=ap-southeast-1", "-hcl", services);
        Eventually.until(
                client::toString, () -> srv(AT_CONSUL, "+answer", "+tcp").size() == count);
    }

    private void assertSrvAsAtConsul(int records, Object... options) {
        List<String> resolved = srv(options);

        assertEquals(records, resolved.size(), resolved::toString);
        assertEquals(srv(AT_CONSUL, options, "+tcp"), resolved);
    }

    /// The records for `web`, without the nodes' metadata, which unbound doesn't pass on.
    private List<String> srv(Object... options) {
        return dig("+noall", "+nottlid", options, "_web._tcp.service.consul", "SRV").stream()
                .filter(record -> !record.contains("TXT"))
                .sorted()
                .toList();
    }

    private List<String> dig(Object... arguments) {
        return instance.output("dig", "+tries=1", arguments).lines().toList();
    }

    /// Starts `ask.py`, which describes the arguments.
    private Running ask(String manner, int queries, int names, String pattern) {
        return startUntil("sent", "python3", PROGRAMS.resolve("ask.py"), manner, queries, names, pattern);
    }

    private Running startUntil(String printed, Object... words) {
        Running program = instance.command(words).start();
        Eventually.until(program::toString, () -> program.stdoutSoFar().contains(printed));
        return program;
    }

    private static void assertResolved(int expected, Running asking) {
        Running.Finished finished = asking.await();
        assertEquals(
                Integer.toString(expected), finished.stdout().lines().toList().getLast(), finished::stderr);
    }
}
