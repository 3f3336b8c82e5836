package consul.launcher.cli.health;

import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.tls.TlsException;
import consul.launcher.start.context.LaunchException;
import consul.launcher.start.context.LauncherContext;
import consul.launcher.start.context.TargetAgent;
import consul.launcher.watch.ReadyFile;
import consul.launcher.watch.health.AgentObservation;
import consul.launcher.watch.health.ConditionProbe;
import consul.launcher.watch.health.PendingRestore;
import consul.launcher.watch.health.Readiness;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `ready`: whether the agent can be used now.
@Command(
        name = "ready",
        customSynopsis = "consul-launcher ready [--voter]",
        description = {"Check that the local agent reaches a leader.", "If it doesn't, prints why, and exits with 1."})
public final class ReadyCommand implements Callable<Integer> {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final LauncherContext context;

    @Option(
            names = {"--voter", "-voter"},
            description = "The agent must also be a healthy voter.")
    boolean voter;

    public ReadyCommand(LauncherContext context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        if (!voter && ReadyFile.of(context.settings(), context.clock()).isKept()) {
            return 0;
        }
        Optional<String> problem = problem(TargetAgent.apiSettings(context.settings()));
        if (problem.isEmpty()) {
            return 0;
        }
        context.print("not ready: " + problem.get());
        return LaunchException.FAILED;
    }

    /// Why the agent isn't ready; empty if it is. Each call searches for the agent, which may start while `wait` waits.
    Optional<String> problem(ConsulApiSettings settings) {
        TargetAgent target = TargetAgent.find(context);
        try {
            ConsulClient agent = target.client(settings, TIMEOUT);
            AgentObservation seen = new AgentObserver(target, agent).take();
            if (!seen.hasLeader()) {
                Optional<PendingRestore> restore = new RestoreSurvey(target, context.clock()).read();
                return restore.map(pending -> pending.line().text()).or(() -> Readiness.problem(seen));
            }
            Optional<String> problem = Readiness.problem(seen);
            return voter ? problem.or(() -> problemOfVote(agent)) : problem;
        } catch (TlsException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private static Optional<String> problemOfVote(ConsulClient agent) {
        return switch (ConditionProbe.problemOfVote(agent)) {
            case Ok(Optional<String> problem) -> problem;
            case Failed<?> failure -> Optional.of(failure.describe());
        };
    }
}
