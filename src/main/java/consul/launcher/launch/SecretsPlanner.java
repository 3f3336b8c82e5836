package consul.launcher.launch;

import consul.launcher.command.AgentDefinition;
import consul.launcher.command.Diagnostics;
import consul.launcher.config.Environment;
import consul.launcher.config.SecretSettings;
import consul.launcher.container.GeneratedConfig;

/// Turns the variables for secrets, ACLs and TLS into Consul's configuration. The user's configuration beats each key.
/// A secret with a problem is left out.
record SecretsPlanner(LauncherContext context, AgentDefinition agent, Diagnostics diagnostics) {

    /// Assumed if the binary doesn't tell its version.
    private static final ConsulVersion CURRENT = new ConsulVersion(2, 0);

    GeneratedConfig plan() {
        var config = new GeneratedConfig();
        Environment environment = context.settings().environment();
        SecretSettings read = SecretSettings.read(environment, this::isPassed);
        diagnostics.problems().addAll(read.problems());
        config.secrets().addAll(read.secrets());

        boolean usesAcls = context.settings().security().managesAcls();
        boolean usesTls = TlsPlanner.isAskedFor(environment);
        if (!usesAcls && !usesTls) {
            return config;
        }
        if (!agent.isClusterMember()) {
            diagnostics.warn("only servers and clients get ACLs and TLS from variables, and this agent is neither");
            return config;
        }
        var draft = new ConfigDraft(environment, agent, config, diagnostics);
        ConsulVersion version = ConsulVersion.ask(context.runner()).orElse(CURRENT);
        if (usesAcls) {
            new AclPlanner(context.settings(), version, draft).plan();
        }
        if (usesTls) {
            new TlsPlanner(context, version, draft).plan();
        }
        return config;
    }

    private boolean isPassed(String key, String variable) {
        if (key.equals("acl.tokens.default")
                && agent.isServer()
                && context.settings().security().managesAcls()) {
            diagnostics.note(variable + " is created by the leader for the clients; a server doesn't use it itself");
            return false;
        }
        return agent.takesFromVariable(key, variable, diagnostics);
    }
}
