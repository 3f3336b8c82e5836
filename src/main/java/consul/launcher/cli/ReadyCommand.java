package consul.launcher.cli;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiLocator;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.RestoreService;
import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.settings.ConsulApiSettings.Address;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.tls.TlsException;
import consul.launcher.common.variable.Part;
import consul.launcher.common.variable.Problem;
import consul.launcher.start.context.LaunchException;
import consul.launcher.start.context.LauncherContext;
import consul.launcher.start.context.TargetAgent;
import consul.launcher.watch.ReadyFile;
import consul.launcher.watch.health.ConditionProbe;
import consul.launcher.watch.health.Readiness;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `ready`: whether the agent can be used now.
@Command(
        name = "ready",
        customSynopsis = "consul-launcher ready [--voter]",
        description = {"Check that the local agent reaches a leader.", "If it doesn't, prints why, and exits with 1."})
final class ReadyCommand implements Callable<Integer> {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final LauncherContext context;

    @Option(
            names = {"--voter", "-voter"},
            description = "The agent must also be a healthy voter.")
    boolean voter;

    ReadyCommand(LauncherContext context) {
        this.context = context;
    }

    int run(List<String> words) {
        return CommandParser.run(context, this, words);
    }

    @Override
    public Integer call() {
        if (!voter && ReadyFile.of(context.settings(), context.clock()).isKept()) {
            return 0;
        }
        Optional<String> problem = problem(settings(context.settings()), RestoreService.DELAY);
        if (problem.isEmpty()) {
            return 0;
        }
        context.print("not ready: " + problem.get() + "\n");
        return LaunchException.FAILED;
    }

    /// The settings of Consul's API, with the token read from its file.
    ///
    /// @throws LaunchException if they have a problem
    static ConsulApiSettings settings(Settings all) {
        List<Problem> problems = new ArrayList<>(all.problems(Part.CONSUL_API));
        ConsulApiSettings settings = all.consulApi().withTokenOfFile(problems::add);
        LaunchException.throwIfAny(problems);
        return settings;
    }

    /// Why the agent isn't ready; empty if it is.
    ///
    /// @param tokenPatience see [RestoreService#find]
    Optional<String> problem(ConsulApiSettings settings, Duration tokenPatience) {
        Address address = ApiLocator.api(settings, TargetAgent.running(context));
        try {
            ConsulClient agent = new ConsulClient(address, settings, TIMEOUT);
            Optional<String> problem = Readiness.problem(new AgentObserver(context, agent).take(tokenPatience));
            return voter ? problem.or(() -> problemOfVote(agent)) : problem;
        } catch (TlsException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private static Optional<String> problemOfVote(ConsulClient agent) {
        ApiAnswer<Optional<String>> vote = ConditionProbe.problemOfVote(agent);
        return vote.toOptional().orElseGet(() -> Optional.of(vote.describe()));
    }
}
