package consul.launcher.cli.health;

import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.command.AgentRole;
import consul.launcher.agent.command.ConfiguredAgent;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.common.tls.TlsException;
import consul.launcher.host.process.ProcessIdentity;
import consul.launcher.host.process.RunningAgents;
import consul.launcher.start.context.LaunchException;
import consul.launcher.start.context.LauncherContext;
import consul.launcher.start.context.TargetAgent;
import consul.launcher.watch.health.AgentCondition;
import consul.launcher.watch.health.AgentObservation;
import consul.launcher.watch.health.ConditionProbe;
import consul.launcher.watch.health.HealthCheck;
import consul.launcher.watch.health.HealthFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/// `health`: the container's health check. While a supervising launcher keeps the [HealthFile] up to date, the starter
/// script answers from that file. Otherwise, as in `exec` mode, this command checks the agent once per call, and saves
/// its state in the file.
@Command(
        name = "health",
        customSynopsis = "consul-launcher health",
        description = {
            "Check the local agent, as the health check in ECS.",
            "Exits with 1 until a client is ready or a server votes.",
            "After that, it exits with 1 only if a restart can help."
        })
public final class HealthCommand implements Callable<Integer> {

    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final LauncherContext context;
    private final Path directory;

    public HealthCommand(LauncherContext context) {
        this.context = context;
        this.directory = context.settings().container().dataDirectory().value();
    }

    @Override
    public Integer call() {
        TargetAgent target = TargetAgent.find(context);
        // Require a Consul process in this container: the agent that answers at the address may belong to the task that
        // this task is replacing.
        Optional<RunningAgents.Agent> agent = target.process();
        Optional<ProcessIdentity> consul = agent.flatMap(running -> ProcessIdentity.of(running.process()));
        if (consul.isEmpty()) {
            return fail("not healthy: no agent runs in this container");
        }

        HealthFile.Content saved = new SavedHealth(target)
                .read()
                .orElse(new HealthFile.Content(
                        consul.get(), HealthCheck.starting(context.clock().instant())));
        AgentCondition condition = probe(target, agent.orElseThrow().arguments(), saved.health());
        Instant now = context.clock().instant();
        HealthCheck health = saved.health().after(condition, now);
        remember(new HealthFile(directory, saved.owner()), health);
        return health.passes(now) ? 0 : fail(health.problem());
    }

    private AgentCondition probe(TargetAgent target, List<String> arguments, HealthCheck before) {
        var configured = new ConfiguredAgent(context.settings().agent(), ExplicitSettings.of(arguments));
        try {
            ConsulClient agent = target.client(TIMEOUT);
            AgentObservation seen = new AgentObserver(target, agent).take();
            AgentRole role = configured.role().orElse(AgentRole.CLIENT);
            var restore = new RestoreSurvey(target, context.clock());
            return new ConditionProbe(role, agent, restore::read, target.certificates(), List::of).find(seen, before);
        } catch (TlsException e) {
            return unasked(new LaunchException(LaunchException.FAILED, String.valueOf(e.getMessage())), before);
        } catch (LaunchException e) {
            return unasked(e, before);
        }
    }

    /// A restart doesn't mend the launcher's own certificate or token, and the next start may fail for it.
    private AgentCondition unasked(LaunchException cause, HealthCheck before) {
        if (!before.admitted()) {
            throw cause;
        }
        context.log().warn("can't ask the agent: " + cause.getMessage());
        return AgentCondition.WAITING;
    }

    private void remember(HealthFile file, HealthCheck health) {
        try {
            file.remember(health);
        } catch (IOException e) {
            context.log().warn("can't write " + HealthFile.NAME + ", so each check counts as the first: " + e);
        }
    }

    private int fail(String problem) {
        context.print(problem);
        return LaunchException.FAILED;
    }
}
