package consul.launcher.start.plan;

import consul.launcher.agent.command.Discovery;
import consul.launcher.agent.version.ConsulTrait;
import consul.launcher.agent.version.ConsulVersion;
import consul.launcher.common.log.Log;
import consul.launcher.common.protocol.Message;
import consul.launcher.common.settings.ContainerSettings;
import consul.launcher.common.settings.Ec2ApiSettings;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.time.SteadyClock;
import consul.launcher.common.variable.Environment;
import consul.launcher.common.variable.Origin;
import consul.launcher.common.variable.Part;
import consul.launcher.common.variable.Sourced;
import consul.launcher.host.container.CommandRunner;
import consul.launcher.host.container.Egress;
import consul.launcher.host.container.Egress.Reach;
import consul.launcher.host.metadata.Identity;
import consul.launcher.host.process.Session;
import consul.launcher.watch.dispatch.OperatorCommand;
import consul.launcher.watch.dispatch.ServerSearch;
import java.io.File;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Checks whether Consul's cloud auto-join, its own search by tag, can work here. If it can't, the launcher searches
/// instead.
///
/// Consul asks EC2's usual endpoint, which has only IPv4. Some releases ask the dual-stack endpoint
/// `ec2.REGION.api.aws` instead, which many private subnets don't reach. [ConsulTrait] says which do.
///
/// @param hasRoomForOperator whether an operator may stay beside Consul. One that ends before Consul starts always may
public record CloudAutoJoin(
        Settings settings, Identity identity, CommandRunner runner, boolean hasRoomForOperator, Egress egress) {

    public CloudAutoJoin(Settings settings, Identity identity, CommandRunner runner, boolean hasRoomForOperator) {
        this(settings, identity, runner, hasRoomForOperator, Egress.OF_THIS_MACHINE);
    }

    /// Why Consul's search fails or may fail.
    ///
    /// @param failsAtOnce whether the search ends without a wait. Consul ends its search before it tries any
    ///     address, and that takes a minute and a half where packets are dropped
    /// @param environment variables that make it fail at once
    public record SearchObstacle(String text, boolean failsAtOnce, Map<String, String> environment) {

        static SearchObstacle immediate(String text) {
            return new SearchObstacle(text, true, Map.of());
        }

        static SearchObstacle slow(String text) {
            return new SearchObstacle(text, false, Map.of());
        }
    }

    /// Searches in Consul's place. Passes no address if Consul's search works, or if the launcher will make the running
    /// agent join through its API, which doesn't delay the start.
    public PassedServers serversToPass(Discovery discovery, Consumer<String> warnings, Log log) {
        boolean joinsByApi = hasFirstJoin(discovery) && !discovery.guardsApi();
        if (!discovery.searchesByTag() || joinsByApi) {
            return PassedServers.NONE;
        }
        PassedServers outlook = examine(discovery);
        return outlook.obstacle().isEmpty() ? outlook : search(outlook, discovery, warnings, log);
    }

    /// Whether the operator tries to join the starting agent through its API.
    private boolean hasFirstJoin(Discovery discovery) {
        return settings.container().mode() == ContainerSettings.Mode.SUPERVISE
                && hasRoomForOperator
                && !discovery.hasOwnPace();
    }

    /// Searches even if nothing seems to be in the way of Consul's search.
    public PassedServers search(Discovery discovery, Consumer<String> warnings, Log log) {
        return search(examine(discovery), discovery, warnings, log);
    }

    private PassedServers search(PassedServers outlook, Discovery discovery, Consumer<String> warnings, Log log) {
        List<String> addresses = findAddresses(discovery, warnings, log);
        return outlook.withAddresses(addresses, Origin.metadata("EC2 API, by the servers' tag"));
    }

    private List<String> findAddresses(Discovery discovery, Consumer<String> warnings, Log log) {
        if (!settings.problems(Part.EC2_API).isEmpty()) {
            return List.of();
        }
        ServerSearch search = askOperator(discovery, log);
        search.problems().forEach(warnings);
        return switch (search) {
            case ServerSearch.Found found -> found.addresses();
            // Consul's own search and the operator's go on.
            case ServerSearch.Unanswered _ -> List.of();
        };
    }

    public ServerSearch askOperator(Discovery discovery, Log log) {

        var assignment = new Message.Assignment(
                discovery.implied(),
                /* instanceId= */ Optional.empty(),
                identity.region().map(Sourced::value),
                /* nodeId= */ Optional.empty(),
                Message.ServerSetup.NONE,
                SteadyClock.start().origin());
        OperatorCommand operator =
                OperatorCommand.of(Session.available(settings.environment()), assignment, hasRoomForOperator);
        return ServerSearch.run(operator, log);
    }

    /// Empty if nothing is in the way of Consul's search.
    public Optional<SearchObstacle> obstacle(Discovery discovery) {
        return examine(discovery).obstacle();
    }

    /// What is in the way of Consul's search, or what that search needs. The result has no addresses yet.
    private PassedServers examine(Discovery discovery) {
        Optional<ConsulVersion> version = ConsulVersion.ask(runner);
        if (version.isPresent() && version.get().has(ConsulTrait.SEARCH_ONLY_BY_DUAL_STACK)) {
            return PassedServers.beforeSearch(obstacleAtDualStackEndpoint(discovery));
        }
        // Addresses help a Consul of any version, and a variable only some.
        if (version.isEmpty() || !version.get().has(ConsulTrait.SEARCH_BY_ENDPOINT_VARIABLES)) {
            return PassedServers.beforeSearch(obstacleAtIpv4Endpoint());
        }
        if (settings.ec2Api().dualStack().orElse(false) || settings.ec2Api().fips()) {
            return PassedServers.beforeSearch(refusalOfCustomEndpoint());
        }
        if (mayHaveChosenEndpoint(discovery)) {
            return PassedServers.NONE;
        }
        Optional<SearchObstacle> obstacle = obstacleAtIpv4Endpoint();
        return obstacle.isPresent() && reachesDualStackEndpoint()
                ? PassedServers.BY_DUAL_STACK
                : PassedServers.beforeSearch(obstacle);
    }

    private boolean mayHaveChosenEndpoint(Discovery discovery) {
        Ec2ApiSettings api = settings.ec2Api();
        boolean byVariable = api.endpoint().isPresent() || api.dualStack().isPresent();
        return byVariable || discovery.mayHaveOwnEndpoint() || hasAwsConfigFile();
    }

    private boolean reachesDualStackEndpoint() {
        return region().map(CloudAutoJoin::dualStackEndpoint)
                .filter(endpoint -> egress.probe().apply(endpoint) == Reach.CONNECTED)
                .isPresent();
    }

    /// Consul's AWS SDK takes an endpoint from that file too. Consul runs as this user, or as the image's `consul`.
    private boolean hasAwsConfigFile() {
        Environment environment = settings.environment();
        Stream<String> homes = Stream.of(environment.get("HOME").orElse("/"), "/home/consul");
        return environment.has(Variables.AWS_CONFIG_FILE)
                || homes.anyMatch(home -> new File(home, ".aws/config").exists());
    }

    private Optional<SearchObstacle> obstacleAtIpv4Endpoint() {
        Optional<String> region = region();
        if (region.isEmpty() || !egress.isIpv6Only().getAsBoolean()) {
            return Optional.empty();
        }
        URI endpoint = ipv4Endpoint(region.get());
        // A proxy, NAT64 or a VPC endpoint may lead there.
        if (hasProxy(endpoint) || egress.probe().apply(endpoint) == Reach.CONNECTED) {
            return Optional.empty();
        }
        return Optional.of(SearchObstacle.slow(searchesAt(endpoint) + ", which can't be reached without IPv4"));
    }

    private Optional<SearchObstacle> obstacleAtDualStackEndpoint(Discovery discovery) {
        if (settings.ec2Api().endpoint().isPresent()) {
            return refusalOfCustomEndpoint();
        }
        Optional<String> region = region();
        if (region.isEmpty()) {
            return Optional.empty();
        }
        URI endpoint = dualStackEndpoint(region.get());
        String searches = searchesAt(endpoint);
        if (hasProxy(endpoint)) {
            return Optional.of(SearchObstacle.slow(searches + ", which the proxy may not allow"));
        }
        Reach reach = egress.probe().apply(endpoint);
        if (reach == Reach.CONNECTED) {
            return Optional.empty();
        }
        String text = searches + ", which can't be reached";
        // DNS has answered at once, so Consul's search doesn't wait either.
        if (reach == Reach.UNKNOWN_HOST) {
            return Optional.of(SearchObstacle.immediate(text));
        }
        // The variable would end the search for other datacenters too, until Consul's next start.
        if (discovery.searchesWan() && hasFirstJoin(discovery)) {
            return Optional.of(SearchObstacle.slow(text));
        }
        // EC2's usual endpoint, since script checks and watch handlers inherit the variable.
        Map<String, String> environment = Map.of(
                Variables.AWS_ENDPOINT_URL_EC2.name(),
                ipv4Endpoint(region.get()).toString());
        return Optional.of(new SearchObstacle(text, /* failsAtOnce= */ true, environment));
    }

    /// For a search by the dual-stack or the FIPS endpoint: AWS's SDK refuses that if a variable names an endpoint.
    private Optional<SearchObstacle> refusalOfCustomEndpoint() {
        return settings.ec2Api()
                .endpoint()
                .map(custom -> SearchObstacle.immediate("this Consul can't search by tag while "
                        + custom.origin().detail() + " is set"));
    }

    private Optional<String> region() {
        return settings.agent().region().or(identity::region).map(Sourced::value);
    }

    private boolean hasProxy(URI endpoint) {
        return settings.ec2Api().proxies().of(endpoint).isPresent();
    }

    private static String searchesAt(URI endpoint) {
        return "this Consul searches by tag at " + endpoint.getHost();
    }

    private static URI ipv4Endpoint(String region) {
        String domain = region.startsWith("cn-") ? "amazonaws.com.cn" : "amazonaws.com";
        return URI.create("https://ec2." + region + "." + domain);
    }

    private static URI dualStackEndpoint(String region) {
        String domain = region.startsWith("cn-") ? "api.amazonwebservices.com.cn" : "api.aws";
        return URI.create("https://ec2." + region + "." + domain);
    }
}
