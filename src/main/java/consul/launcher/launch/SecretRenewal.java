package consul.launcher.launch;

import consul.launcher.command.AgentDefinition;
import consul.launcher.command.Diagnostics;
import consul.launcher.config.ExplicitSettings;
import consul.launcher.container.GeneratedConfig;
import consul.launcher.container.PassedSecrets;
import consul.launcher.container.SetupStep;
import consul.launcher.context.LauncherContext;
import consul.launcher.plan.LaunchPlan;
import consul.launcher.plan.SecretsPlanner;
import consul.launcher.settings.Settings;
import consul.launcher.variable.Problem;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Reads the `_FILE` secrets again before Consul reloads, with the checks of a start.
record SecretRenewal(LaunchPlan plan, LauncherContext context) {

    void run() {
        for (SetupStep step : plan.steps()) {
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
        GeneratedConfig config =
                new SecretsPlanner(context, new AgentDefinition(settings.agent(), explicit), diagnostics).plan();
        for (Problem problem : diagnostics.problems()) {
            context.log().warn("Consul keeps the old secret: " + problem.line());
        }
        return config;
    }
}
