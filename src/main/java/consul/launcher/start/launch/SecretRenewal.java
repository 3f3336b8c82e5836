package consul.launcher.start.launch;

import consul.launcher.agent.command.ConfiguredAgent;
import consul.launcher.agent.command.Diagnostics;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.variable.Problem;
import consul.launcher.host.container.GeneratedConfig;
import consul.launcher.host.container.GeneratedFiles;
import consul.launcher.host.container.PassedSecrets;
import consul.launcher.host.container.SetupStep;
import consul.launcher.start.context.LauncherContext;
import consul.launcher.start.plan.LaunchPlan;
import consul.launcher.start.plan.SecretsPlanner;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Reads the `_FILE` secrets again before Consul reloads or is restarted, with the same checks as at a start.
record SecretRenewal(LaunchPlan plan, LauncherContext context) {

    void run() {
        for (SetupStep step : plan.invocation().steps()) {
            if (step.change() instanceof PassedSecrets secrets) {
                secrets.renew(readAgain(), context.log());
            }
        }
        new TokenHandover(plan, context.log()).run();
    }

    private GeneratedConfig readAgain() {
        Settings settings = context.settings();
        Path directory = settings.container().configDirectory().value();
        var explicit = ExplicitSettings.read(plan.agentArguments(), List.of(), directory, Optional.empty());
        var diagnostics = new Diagnostics();
        var agent = new ConfiguredAgent(settings.agent(), explicit);
        GeneratedFiles files = context.generatedFiles(plan.dataDirectory());
        GeneratedConfig config = new SecretsPlanner(context, agent, files, diagnostics).plan();
        for (Problem problem : diagnostics.problems()) {
            context.log().warn("Consul keeps the old secret: " + problem.line());
        }
        return config;
    }
}
