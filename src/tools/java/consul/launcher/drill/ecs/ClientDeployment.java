package consul.launcher.drill.ecs;

import consul.launcher.drill.load.Application;
import consul.launcher.drill.load.Heartbeats;
import consul.launcher.drill.load.Lookups;
import consul.launcher.drill.load.Lookups.Outcome;
import consul.launcher.drill.load.Probe;
import consul.launcher.drill.stage.EcsService;
import consul.launcher.drill.stage.EcsService.Pace;
import consul.launcher.drill.stage.ServiceTemplate;
import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.Dns;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalAgent.Role;
import consul.launcher.testkit.Patroni;
import consul.launcher.testkit.Resolver;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// What applications see while ECS deploys the clients of a secure cluster. Each of two instances has the resolver of
/// `forward-dns.sh`, two applications and a member of Patroni.
final class ClientDeployment implements AutoCloseable {

    private static final Duration LONGEST_HANDOVER = Duration.ofSeconds(3);

    private final Stage stage;
    private final Path launcher;
    private final List<LocalAgent> clients = new ArrayList<>();

    /// In the order of their deployment.
    private final List<EcsService> services = new ArrayList<>();

    /// What is to be closed, the newest first.
    private final Deque<Runnable> closers = new ArrayDeque<>();

    private final List<Probe<Outcome>> lookups = new ArrayList<>();
    private final List<Probe<Boolean>> apis = new ArrayList<>();
    private final List<Probe<Boolean>> listedByTtl = new ArrayList<>();
    private final List<Probe<Boolean>> listedByHttp = new ArrayList<>();

    ClientDeployment(Stage stage) {
        this.stage = stage;
        this.launcher = stage.cluster().launcher();
    }

    /// With the templates' defaults, and Patroni as docs/applications.md has it.
    void playWithoutStandby(String managementToken) {
        form(Optional.empty(), Pace.SLOWEST);
        deploy(startPatroni(managementToken, Patroni.Settings.FAILSAFE));
        stage.report().figure("no API, longest", longestAbsence(apis));
        stage.report().figure("own services out, longest with a TTL check", longestAbsence(listedByTtl));
        stage.report().figure("with an HTTP check", longestAbsence(listedByHttp));
    }

    /// With Patroni's defaults.
    void playWithStandby(String managementToken) {
        form(Optional.of(ServiceTemplate.ofStandby(launcher)), Pace.SLOWEST);
        deploy(startPatroni(managementToken, Patroni.Settings.DEFAULTS));
        stage.report()
                .figure(
                        "handovers",
                        apis.stream()
                                .mapToInt(api -> api.periodsOf(false).size())
                                .sum());
        stage.report().figure("no API, longest", longestAbsence(apis), LONGEST_HANDOVER);
        stage.report().figure("own services out, longest with a TTL check", longestAbsence(listedByTtl), Duration.ZERO);
        stage.report().figure("with an HTTP check", longestAbsence(listedByHttp), Duration.ZERO);
    }

    /// The new revision trusts another authority, which only shows when its Consul runs.
    void playBadRevision() {
        form(Optional.of(ServiceTemplate.ofStandby(launcher)), Pace.FAST);
        String authority = "CONSUL_TLS_CA";
        String right = clients.getFirst().environment().getOrDefault(authority, "");
        stage.starter()
                .set(authority, ClusterSecrets.certificates(stage.cluster()).getOrDefault(authority, ""));

        try (var without = new Probe<>(this::instancesWithoutClient)) {
            EcsService first = services.getFirst();
            first.beginDeployment();
            stage.until("ECS to replace a new task", () -> !first.replaced().isEmpty());
            stage.report().note("the way back");
            stage.starter().set(authority, right);
            first.deploy();
            stage.report()
                    .figure(
                            "no client on either instance, longest",
                            Probe.longestPeriodOf(2L, List.of(without)),
                            Duration.ZERO);
        }
        services.getLast().awaitHealthy();
    }

    private long instancesWithoutClient() {
        return clients.stream().filter(client -> client.leader().isEmpty()).count();
    }

    private void form(Optional<ServiceTemplate> standby, Pace pace) {
        stage.starter()
                .setForRole(
                        Role.SERVER, ServiceTemplate.of(launcher, Role.SERVER).environment());
        stage.form(3);
        stage.endWrites();
        ServiceTemplate template = ServiceTemplate.of(launcher, Role.CLIENT);
        stage.starter().setForRole(Role.CLIENT, template.environment());
        EcsService first = addService(template, pace);
        clients.add(first.adopt(stage.instances().launchClient()));
        clients.add(first.adopt(stage.instances().launchClient()));
        stage.until("the clients to work", () -> instancesWithoutClient() == 0);
        if (standby.isPresent()) {
            EcsService second = addService(standby.get(), pace);
            clients.forEach(client -> second.adopt(
                    stage.instances().start(client.spec(), standby.get().environment())));
        }
        services.forEach(EcsService::awaitHealthy);
    }

    private EcsService addService(ServiceTemplate template, Pace pace) {
        var service = new EcsService(stage, template, pace);
        services.add(service);
        closers.push(service::close);
        return service;
    }

    /// Returns the primary.
    private Patroni startPatroni(String managementToken, Patroni.Settings settings) {
        String token = Patroni.createToken(stage.cluster(), stage.servers().getFirst(), managementToken);
        Patroni primary = Patroni.start(stage.cluster(), clients.getFirst(), token, settings);
        closers.push(primary::close);
        primary.awaitPrimary();
        Patroni replica = Patroni.start(stage.cluster(), clients.getLast(), token, settings);
        closers.push(replica::close);
        replica.awaitReplica();
        stage.report().note("Patroni has a primary and a replica");
        return primary;
    }

    private void deploy(Patroni primary) {
        watch(clients.getFirst(), clients.getLast());
        watch(clients.getLast(), clients.getFirst());

        services.forEach(EcsService::deploy);

        stage.report()
                .figure(
                        "lookups at the resolver",
                        lookups.stream().mapToLong(Probe::count).sum());
        stage.report().figure("failed", countLookups(Outcome.FAILED), 0);
        stage.report().figure("NXDOMAIN for an instance whose client runs", countLookups(Outcome.MISSING), 0);
        stage.report().figure("demotions of Patroni's primary", primary.demotions(), 0);
        stage.report()
                .figure("failovers", primary.isPrimary() && primary.timeline().orElse(0) == 1 ? 0 : 1, 0);
    }

    /// Starts the applications of one instance, and the resolver at which the other looks them up.
    private void watch(LocalAgent client, LocalAgent other) {
        var beating = new Heartbeats(client);
        closers.push(beating::close);
        var checked = new Application(client);
        closers.push(checked::close);
        Resolver resolver = stage.instances().startResolver(other);
        closers.push(resolver::close);
        // A handover misses a change of status in its last second, and a new check begins as critical.
        stage.until("the HTTP check to pass twice", checked::isSettled);
        stage.until("the services to be found", () -> isListed(checked.steady()) && isListed(beating.service()));
        stage.until("the name to be in use", () -> lookUp(resolver, beating, client) == Outcome.RIGHT);

        lookups.add(probe(() -> lookUp(resolver, beating, client)));
        apis.add(probe(() -> client.leader().isPresent()));
        listedByTtl.add(probe(() -> isListed(beating.service())));
        listedByHttp.add(probe(() -> isListed(checked.steady())));
    }

    /// NXDOMAIN is right for a service whose instance has no healthy task.
    private Outcome lookUp(Resolver resolver, Heartbeats sought, LocalAgent itsClient) {
        try {
            boolean isFound = Dns.resolve(sought.service(), resolver.address()).isPresent();
            boolean hasClient = services.stream().anyMatch(service -> service.isHealthy(itsClient.spec()));
            return hasClient && !isFound ? Outcome.MISSING : Outcome.RIGHT;
        } catch (IOException e) {
            return Outcome.FAILED;
        }
    }

    private boolean isListed(String service) {
        return Lookups.isListed(stage.servers().getFirst(), service);
    }

    private <T> Probe<T> probe(Supplier<T> question) {
        var probe = new Probe<>(question);
        closers.push(probe::close);
        return probe;
    }

    private long countLookups(Outcome outcome) {
        return lookups.stream().mapToLong(probe -> probe.count(outcome)).sum();
    }

    private static Duration longestAbsence(List<Probe<Boolean>> probes) {
        return Probe.longestPeriodOf(false, probes);
    }

    @Override
    public void close() {
        closers.forEach(Runnable::run);
    }
}
