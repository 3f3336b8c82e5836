package consul.launcher.cli.doctor;

import consul.launcher.agent.api.Deadline;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.agent.config.JoinString;
import consul.launcher.common.log.Docs;
import consul.launcher.common.tls.ServedCertificate;
import consul.launcher.common.variable.Problem;
import consul.launcher.host.process.ListeningSockets;
import consul.launcher.host.process.RunningAgents;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// Says why no server has signed a client's certificate (`auto_encrypt`). Such a client has no API yet, so this looks
/// at the certificate that the servers show, as the client does.
///
/// @param client the running client's settings
/// @param tagged the addresses of the running instances with the tag
record AutoEncryptExam(ExplicitSettings client, List<String> tagged) {

    private static final String WAITS = "this client opens its API only when a server has signed its certificate, ";
    private static final String ASK_A_SERVER = "run 'consul-launcher doctor' on a server, since it signs only with a"
            + " leader. If that passes, this client's log has Consul's reason";
    private static final int MOST_ADDRESSES = 16;

    /// What one server shows. One server that can sign is enough, so the first constant outweighs the others.
    private enum Kind {
        FITS,
        DIFFERS,
        UNREACHABLE
    }

    private record Finding(Kind kind, String fact, String step) {}

    /// Empty unless the client waits for its certificate. Consul opens its gossip port only after that, while a closed
    /// API may just be at another address.
    static Optional<AutoEncryptExam> ifWaiting(RunningAgents.Agent process, List<String> tagged) {
        var client = ExplicitSettings.of(process.arguments());
        boolean waits = client.isOn("auto_encrypt.tls")
                && ListeningSockets.of(process.process())
                        .at(client.gossipPort())
                        .isEmpty();
        return waits ? Optional.of(new AutoEncryptExam(client, tagged)) : Optional.empty();
    }

    /// Empty if the client depends on a search whose result isn't known.
    Optional<Problem> find() {
        List<ExplicitSettings.Setting> entries = client.retryJoin();
        if (entries.isEmpty() && !client.has("-join", "start_join")) {
            return Optional.of(new Problem(
                    WAITS + "and it has nobody to join",
                    "give -retry-join or CONSUL_RETRY_JOIN the servers' addresses"));
        }
        List<String> named = entries.stream()
                .map(ExplicitSettings.Setting::value)
                .filter(entry -> !JoinString.isOne(entry) && !entry.contains("{{"))
                .toList();
        List<String> hosts = Stream.concat(
                        tagged.stream(),
                        named.stream().map(AutoEncryptExam::hostOf).flatMap(AutoEncryptExam::addressesOf))
                .distinct()
                .toList();
        List<CompletableFuture<Finding>> pending = hosts.stream()
                .limit(MOST_ADDRESSES)
                .map(host -> Deadline.inBackground(() -> ask(host)))
                .toList();
        boolean knowsAll = named.size() == entries.size() || !tagged.isEmpty();
        boolean asksAll = knowsAll && pending.size() == hosts.size();
        return pending.stream()
                .map(CompletableFuture::join)
                .min(Comparator.comparing(Finding::kind))
                .map(found -> asksAll || found.kind() == Kind.FITS
                        ? new Problem(WAITS + found.fact(), found.step())
                        : new Problem(
                                WAITS + "and only " + pending.size() + " of its addresses were checked", ASK_A_SERVER));
    }

    /// The name itself, unless it stands for several servers.
    private static Stream<String> addressesOf(String host) {
        List<InetAddress> all = SelfJoin.lookUp(host);
        return all.size() > 1 ? all.stream().map(InetAddress::getHostAddress) : Stream.of(host);
    }

    /// Consul ignores the entry's port here, and takes the client's own `ports.server`.
    private static String hostOf(String entry) {
        boolean hasPort = entry.matches("(\\[.*]|[^:]*):[0-9]+");
        return hasPort ? Member.host(entry) : entry.replaceAll("[\\[\\]]", "");
    }

    private Finding ask(String host) {
        int port = client.port("server", 8300);
        String place = Member.hostAndPort(host, port);
        ServedCertificate served = ServedCertificate.at(host, port);
        if (served.connectionFailure().isPresent()) {
            return new Finding(
                    Kind.UNREACHABLE,
                    "and no server can be reached: " + place + ": "
                            + served.connectionFailure().get(),
                    "check that address, that a server runs there, and that TCP " + port + " is open");
        }
        // Since Consul 1.14, a server without a certificate of its own shows the one that it makes for cluster peering.
        if (served.chain().isEmpty() || isOnlyForPeering(served.serverNames())) {
            return new Finding(
                    Kind.DIFFERS,
                    "but the server at " + place + " has no TLS",
                    "turn TLS on at the servers, or off at this client; see " + Docs.page("tls.md"));
        }
        return compare(served, place);
    }

    private static boolean isOnlyForPeering(List<String> names) {
        return !names.isEmpty() && names.stream().allMatch(name -> name.contains(".peering."));
    }

    private Finding compare(ServedCertificate served, String place) {
        String prefix = "server." + client.datacenter() + ".";
        List<String> names = served.serverNames();
        if (!names.isEmpty() && names.stream().noneMatch(name -> name.startsWith(prefix))) {
            String datacenter = names.getFirst().split("\\.", -1)[1];
            return new Finding(
                    Kind.DIFFERS,
                    "but it is in datacenter " + client.datacenter() + ", and the server at " + place
                            + " has a certificate for datacenter " + datacenter,
                    "give this client -datacenter=" + datacenter + ", or let it join the servers of "
                            + client.datacenter());
        }
        Optional<Path> authority = client.findUnderAnyName("ca_file").map(setting -> Path.of(setting.value()));
        if (authority.isPresent() && served.isForeignTo(authority.get())) {
            return new Finding(
                    Kind.DIFFERS,
                    "but its certificate authority doesn't vouch for the server at " + place,
                    "give it the servers' CONSUL_TLS_CA, and check that their certificate hasn't expired");
        }
        return new Finding(Kind.FITS, "which the server at " + place + " hasn't done", ASK_A_SERVER);
    }
}
