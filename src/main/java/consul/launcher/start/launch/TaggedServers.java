package consul.launcher.start.launch;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.agent.servers.ConsulAgents;
import consul.launcher.agent.servers.ConsulAgents.ClusterView;
import consul.launcher.common.log.Docs;
import consul.launcher.host.container.NetworkInterfaces;
import consul.launcher.start.context.LaunchException;
import consul.launcher.watch.dispatch.ServerSearch;
import consul.launcher.watch.raftlog.ServerStartRule;
import consul.launcher.watch.raftlog.UnaskedServers;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Asks the other servers before a server with data starts. A failed request proves nothing about a cluster,
/// so it never ends an earlier refusal.
final class TaggedServers {

    static final Duration TIMEOUT = Duration.ofSeconds(3);

    /// For five requests to each agent. One that can't be reached takes only the time of the first.
    private static final Duration PATIENCE_WITHOUT_TOKEN = TIMEOUT.multipliedBy(5);

    /// For a server that is known to run. With a tenth of a processor, a JVM's first TLS handshake takes many seconds.
    private static final Duration PATIENCE_IN_DOUBT = Duration.ofSeconds(30);

    private static final String UNCHECKED = "To start unchecked, set CONSUL_QUORUM_RECOVERY=off";

    private final ConsulClient own;
    private final Optional<String> advertised;
    private final ExplicitSettings explicit;
    private final ServerStartRule startRule;
    private final UnaskedServers unasked;

    /// @param own only provides the port, the token and the certificates for other servers, since Consul doesn't run
    /// yet
    /// @param advertised this server's address; empty unless the launcher derives it
    TaggedServers(ConsulClient own, Optional<String> advertised, ExplicitSettings explicit, ServerStartRule startRule) {
        this.own = own;
        this.advertised = advertised;
        this.explicit = explicit;
        this.startRule = startRule;
        this.unasked = new UnaskedServers(startRule.files());
    }

    /// The answers of the servers with the cluster's tag, except servers of other datacenters.
    ///
    /// @throws LaunchException if a server that must answer can't be asked
    List<AgentReport> reports(ServerSearch search) throws IOException {
        boolean wasRefused = startRule.hasRefused() || !unasked.refusedHosts().isEmpty();
        return switch (search) {
            case ServerSearch.Found found -> ask(found, wasRefused);
            case ServerSearch.Unanswered _ when wasRefused -> throw refusalAsBefore("EC2 can't be asked");
            // Nothing shows an empty cluster yet, and new servers might form one while this server stays away.
            case ServerSearch.Unanswered _ -> List.of();
        };
    }

    private List<AgentReport> ask(ServerSearch.Found found, boolean wasRefused) throws IOException {
        var agents = new ConsulAgents(own, own::at);
        Map<String, AgentReport> reports =
                new HashMap<>(ConsulAgents.ofThoseThatAnswer(agents.ask(found.addresses(), TIMEOUT)));
        List<String> refused = unasked.refusedHosts().stream()
                .filter(host -> found.allAddresses().contains(host) && !isOwnAddress(host))
                .toList();
        List<String> withoutReport = Stream.concat(found.addresses().stream(), refused.stream())
                .distinct()
                .filter(host -> !hasReport(host, reports))
                .toList();
        Map<String, ClusterView> views = new HashMap<>(agents.views(withoutReport, PATIENCE_WITHOUT_TOKEN));
        Set<String> withView = Set.copyOf(views.keySet());
        views.values().removeIf(view -> !isOwnDatacenter(view.datacenter()));

        Set<String> inDoubt = unasked.inDoubt(List.copyOf(views.values()), startRule.hasRefused());
        for (String host : inDoubt) {
            if (!hasReport(host, reports) && runs(host)) {
                insistOnReport(host, views, wasRefused).ifPresent(report -> reports.put(host, report));
            }
        }
        for (String host : withoutReport) {
            // An agent with a view must give its report only if the view puts it in doubt.
            boolean mustReport =
                    withView.contains(host) ? wasRefused && inDoubt.contains(host) : refused.contains(host);
            if (mustReport && !hasReport(host, reports)) {
                throw refusalAsBefore("its instance at " + host + " runs, but doesn't answer");
            }
        }
        return reports.values().stream()
                .filter(server -> isOwnDatacenter(server.agent().datacenter()))
                .toList();
    }

    /// On dual stack a server is asked at one address, and may advertise the other.
    private static boolean hasReport(String host, Map<String, AgentReport> reports) {
        return reports.containsKey(host)
                || reports.values().stream()
                        .anyMatch(report -> Member.host(report.address()).equals(host));
    }

    /// This server's volume may have moved to an instance of the refused cluster.
    private boolean isOwnAddress(String host) {
        return advertised.equals(Optional.of(host))
                || NetworkInterfaces.addresses().contains(InetAddress.ofLiteral(host));
    }

    /// Asks a server whose cluster may be an empty one. Empty if this server may start without its report.
    ///
    /// @param views by the address that was asked
    private Optional<AgentReport> insistOnReport(String host, Map<String, ClusterView> views, boolean wasRefused) {
        ConsulClient server = own.at(host, PATIENCE_IN_DOUBT);
        boolean hasIndex = views.values().stream().anyMatch(view -> view.reachedIndex() > 0);
        return switch (new ConsulAgents(server, server::at).self()) {
            case Ok(AgentReport report) -> Optional.of(report);
            // A sound cluster may deny this token for ever, so a denial counts only with an index or an earlier
            // refusal.
            case ApiAnswer.Denied<?> _ when !hasIndex && !wasRefused -> Optional.empty();
            case ApiAnswer.Denied<?> denial -> throw refusalOfUnasked(host, denial, "let this token read its agent");
            case Failed<?> _ when !runs(host) -> Optional.empty();
            case Failed<?> failure -> {
                unasked.remember(host, List.copyOf(views.values()), views.keySet());
                throw refusalOfUnasked(
                        host, failure, "open the HTTPS port among the servers, and check their certificates");
            }
        };
    }

    /// A server that has died is still named for a while, and overwrites nothing.
    private boolean runs(String host) {
        return !(own.at(host).leader() instanceof Failed);
    }

    private static LaunchException refusalOfUnasked(String host, Failed<?> failure, String remedy) {
        return new LaunchException(
                LaunchException.FAILED,
                host + " is a server of a cluster that may be an empty one, which would replace this server's data, and"
                        + " it can't be asked (" + failure.describe() + "): first check that it has your data. Then "
                        + remedy + ". " + UNCHECKED);
    }

    private static LaunchException refusalAsBefore(String why) {
        return new LaunchException(
                LaunchException.FAILED,
                "the last start was refused beside a cluster that would replace this server's data, and that cluster may"
                        + " still exist, since " + why + ": see \"An empty cluster\" in " + Docs.page("recovery.md")
                        + ". "
                        + UNCHECKED);
    }

    /// If part of the configuration can't be read, the datacenter is unknown, and every server counts.
    private boolean isOwnDatacenter(String datacenter) {
        return !explicit.isComplete() || datacenter.equals(explicit.datacenter());
    }
}
