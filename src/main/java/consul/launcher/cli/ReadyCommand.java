package consul.launcher.cli;

import consul.launcher.config.ConsulApiSettings;
import consul.launcher.config.ConsulApiSettings.Address;
import consul.launcher.config.Problem;
import consul.launcher.config.Settings;
import consul.launcher.consul.ConsulClient;
import consul.launcher.consul.Readiness;
import consul.launcher.consul.TlsException;
import consul.launcher.datadir.NewServerMark;
import consul.launcher.launch.AgentLocator;
import consul.launcher.launch.LaunchException;
import consul.launcher.launch.LauncherContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// `ready [--voter]`: exit code 0 if the local agent can be used, else 1 and one line why.
record ReadyCommand(LauncherContext context) implements Subcommand {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    @Override
    public int run(List<String> arguments) {
        boolean voter = arguments.equals(List.of("--voter"));
        if (!voter && !arguments.isEmpty()) {
            throw LaunchException.usage("ready [--voter]");
        }
        Optional<String> problem = problem(settings(context.settings()), voter);
        problem.ifPresent(why -> context.print("not ready: " + why + "\n"));
        return problem.isPresent() ? 1 : 0;
    }

    /// The settings of Consul's API with their token, if nothing is wrong with them.
    static ConsulApiSettings settings(Settings all) {
        List<Problem> problems = new ArrayList<>(all.problems(Settings.Part.CONSUL_API));
        ConsulApiSettings settings = all.consulApi().withTokenOfFile(problems::add);
        LaunchException.throwIfAny(problems);
        return settings;
    }

    /// Why the agent isn't ready, if it isn't.
    Optional<String> problem(ConsulApiSettings settings, boolean voter) {
        Settings all = context.settings();
        if (all.snapshot().location().isPresent()
                && new NewServerMark(AgentLocator.dataDirectory(
                                all.container().dataDirectory().value(), context.proc()))
                        .awaitsRestore(all.snapshot())) {
            return Optional.of("it isn't settled yet whether this new cluster gets the state of a lost one");
        }
        Address address = AgentLocator.api(settings, AgentLocator.running(context));
        try {
            ConsulClient agent = new ConsulClient(address, settings, TIMEOUT);
            return voter ? Readiness.problemAsVoter(agent) : Readiness.problem(agent);
        } catch (TlsException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }
}
