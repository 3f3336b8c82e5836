package consul.launcher.start.launch;

import consul.launcher.agent.command.ConfiguredAgent;
import consul.launcher.agent.command.Diagnostics;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Problem;
import consul.launcher.host.container.GeneratedConfig;
import consul.launcher.host.container.GeneratedFiles;
import consul.launcher.host.process.ExecCommand;
import consul.launcher.host.process.SupervisedCommand;
import consul.launcher.start.context.LauncherContext;
import consul.launcher.start.plan.LaunchPlan;
import consul.launcher.start.plan.SecretsPlanner;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Consul's process by its launch plan. A restart renews what a new task would find changed: the secrets in files, and
/// the servers' addresses. The other flags stay, since the launcher's watch of the agent is built on them.
final class ConsulProcess implements SupervisedCommand {

    /// Consul reads these secrets from files. As variables, its script checks and watch handlers would inherit them.
    static final List<String> WITHHELD_SECRETS =
            List.of(Variables.CONSUL_ACL_MANAGEMENT_TOKEN.name(), Variables.CONSUL_TLS_KEY.name());

    private final LaunchPlan plan;
    private final List<String> lastFlags;
    private final LauncherContext context;
    private final JoinRenewal joins;
    private volatile ExecCommand command;

    /// @param lastFlags follow the planned command
    ConsulProcess(LaunchPlan plan, List<String> lastFlags, LauncherContext context) {
        this.plan = plan;
        this.lastFlags = lastFlags;
        this.joins = new JoinRenewal(plan, context);
        this.context = context;
        this.command = plan.invocation().execution();
    }

    JoinRenewal joins() {
        return joins;
    }

    @Override
    public ProcessBuilder process() {
        ProcessBuilder consul = new ProcessBuilder(command.followedBy(lastFlags).words());
        consul.environment().putAll(command.environment());
        new StarterVariables(context.settings().environment()).restore(consul.environment());
        WITHHELD_SECRETS.forEach(consul.environment()::remove);
        return consul;
    }

    @Override
    public void beforeReload() {
        renewSecrets();
    }

    @Override
    public void beforeRestart() {
        renewSecrets();
        command = joins.command().orElse(command);
    }

    /// Reads the `_FILE` secrets again, with the same checks as at a start. A reload and a restart come from different
    /// threads.
    private synchronized void renewSecrets() {
        plan.passedSecrets().ifPresent(secrets -> secrets.renew(readSecrets(secrets.files()), context.log()));
        new TokenHandover(plan, context.log()).run();
    }

    private GeneratedConfig readSecrets(GeneratedFiles files) {
        Settings settings = context.settings();
        Path directory = settings.container().configDirectory().value();
        var explicit = ExplicitSettings.read(plan.agentArguments(), List.of(), directory, Optional.empty());
        var diagnostics = new Diagnostics();
        var agent = new ConfiguredAgent(settings.agent(), explicit);
        GeneratedConfig config = new SecretsPlanner(context, agent, files, diagnostics).plan();
        for (Problem problem : diagnostics.problems()) {
            context.log().warn("Consul keeps the old secret: " + problem.line());
        }
        return config;
    }
}
