package consul.launcher.drill.ecs;

import consul.launcher.drill.load.Application;
import consul.launcher.drill.load.Caller;
import consul.launcher.drill.load.Lookups;
import consul.launcher.drill.stage.EcsService;
import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.Resolver;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Three servers and two clients as tasks of the shipped services, with an application beside each client.
final class EcsCluster implements AutoCloseable {

    private final Stage stage;
    private final EcsService servers;
    private final EcsService clients;
    private final List<Application> applications = new ArrayList<>();
    private final List<Resolver> resolvers = new ArrayList<>();
    private Optional<Lookups> lookups = Optional.empty();

    EcsCluster(Stage stage) {
        this.stage = stage;
        this.servers = new EcsService(stage, LocalAgent.Role.SERVER);
        this.clients = new EcsService(stage, LocalAgent.Role.CLIENT);
    }

    /// Returns when all tasks are healthy, and the applications find each other. Writes then go through the clients.
    void form() {
        form(stage.instances()::launchClient, /* hasResolvers= */ false);
    }

    /// As above, with a resolver beside each client. The second client joins only by tag, if Consul's own search
    /// reaches the mock or the launcher searches in its place. Otherwise each of its starts would take 25 s longer.
    void formForLoss() {
        form(
                stage.cluster().consul().isBefore(1, 22)
                        ? stage.instances()::launchClient
                        : stage.instances()::launchSecureClientByTag,
                /* hasResolvers= */ true);
    }

    /// As above, but the second client always joins only by tag, and only its launcher's search can work.
    void formForLossWithoutConsulsSearch() {
        stage.cluster().ec2().denySearchOfConsul();
        form(stage.instances()::launchSecureClientByTag, /* hasResolvers= */ true);
    }

    private void form(Supplier<LocalAgent> launchSecondClient, boolean hasResolvers) {
        stage.form(3);
        stage.servers().forEach(servers::adopt);
        List<LocalAgent> agents = List.of(stage.instances().launchClient(), launchSecondClient.get());
        agents.forEach(clients::adopt);
        List<Lookups.Asker> askers = new ArrayList<>();
        for (LocalAgent agent : agents) {
            var application =
                    new Application(agent, stage.listenAddress(agent.spec().address()));
            applications.add(application);
            askers.add(new Lookups.Asker(application, Caller.byDns(application.client())));
            askers.add(new Lookups.Asker(application, Caller.byHttp(application.client())));
            if (hasResolvers) {
                resolvers.add(stage.instances().startResolver(agent));
                askers.add(new Lookups.Asker(application, Caller.byResolver(resolvers.getLast())));
            }
        }
        lookups = Optional.of(new Lookups(askers));
        stage.writes().sendThrough(agents);
        servers.awaitHealthy();
        clients.awaitHealthy();
    }

    EcsService servers() {
        return servers;
    }

    EcsService clients() {
        return clients;
    }

    List<Application> applications() {
        return List.copyOf(applications);
    }

    Lookups lookups() {
        return lookups.orElseThrow();
    }

    /// Lets a service fail, and waits until lookups show that. It takes its client to write, and the others to read.
    void failService(Application application) {
        application.fail();
        stage.report().note("a service fails at " + application.client());
        stage.until("its check to have run", application::isKnownToFail);
        lookups().awaitRight();
    }

    /// Reports the lookups from a time on.
    Lookups.Tally report(String name, Instant since) {
        Lookups.Tally tally = lookups().since(since);
        stage.report().figure(name, tally);
        return tally;
    }

    @Override
    public void close() {
        servers.close();
        clients.close();
        lookups.ifPresent(Lookups::close);
        applications.forEach(Application::close);
        resolvers.forEach(Resolver::close);
    }
}
