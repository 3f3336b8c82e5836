package consul.launcher.start.plan;

import consul.launcher.agent.command.ConfiguredAgent;
import consul.launcher.agent.command.Diagnostics;
import consul.launcher.agent.config.ExplicitSettings.Setting;
import consul.launcher.agent.version.ConsulVersion;
import consul.launcher.common.settings.SecretSettings;
import consul.launcher.common.settings.SecuritySettings;
import consul.launcher.common.settings.SecuritySettings.ServerAccess;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Environment;
import consul.launcher.common.variable.Problem;
import consul.launcher.common.variable.Reading;
import consul.launcher.common.variable.Secret;
import consul.launcher.common.variable.Variable;
import consul.launcher.host.container.GeneratedConfig;
import consul.launcher.host.container.GeneratedFiles;
import consul.launcher.start.context.LauncherContext;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/// Turns the variables for secrets, ACLs and TLS into Consul's configuration. The user's configuration overrides each
/// key. A secret with a problem is left out.
public record SecretsPlanner(
        LauncherContext context, ConfiguredAgent agent, GeneratedFiles files, Diagnostics diagnostics) {

    public GeneratedConfig plan() {
        GeneratedConfig config = generate();
        reportEmptiedKeys(config);
        config.keys().stream().filter(agent.explicit()::isEmptiedOnlyEarly).forEach(config.refilled()::add);
        if (!config.refilled().isEmpty() && !agent.explicit().arguments().takesMoreFlags()) {
            diagnostics
                    .problems()
                    .add(new Problem(
                            "an empty key in a file would undo what the variables set: "
                                    + String.join(", ", config.refilled()),
                            "remove that key, or the arguments that are no flags, such as --"));
        }
        return config;
    }

    private GeneratedConfig generate() {
        var config = new GeneratedConfig();
        Environment environment = context.settings().environment();
        SecretSettings read = SecretSettings.read(environment, this::isPassed);
        diagnostics.problems().addAll(read.problems());
        config.secrets().addAll(read.secrets());
        new DefaultTokenCheck(context.settings().security(), agent, diagnostics).run();
        if (agent.isServer()) {
            checkServerAccess(environment);
        }

        boolean usesAcls = context.settings().security().managesAcls();
        boolean usesTls = TlsPlanner.isAskedFor(environment);
        if (!usesAcls) {
            read.secrets().forEach(this::warnOfMissingHyphens);
        }
        if (!usesAcls && !usesTls) {
            return config;
        }
        if (!agent.isClusterMember()) {
            diagnostics.warn("only servers and clients get ACLs and TLS from variables, and this agent is neither");
            return config;
        }
        var draft = new ConfigDraft(environment, agent, config, diagnostics);
        ConsulVersion version = ConsulVersion.askOrNewest(context.runner());
        if (usesAcls) {
            new AclPlanner(context.settings(), version, draft).plan();
        }
        if (usesTls) {
            new TlsPlanner(context, version, draft, files).plan();
        }
        return config;
    }

    /// The launcher treats an empty value in the user's configuration as unset, and uses the variable. But an empty
    /// value in `local.json`, or in another late file, wins.
    private void reportEmptiedKeys(GeneratedConfig config) {
        Set<Setting> emptied = new LinkedHashSet<>();
        config.keys().forEach(key -> emptied.addAll(agent.explicit().emptied(key)));
        for (Setting setting : emptied) {
            diagnostics.warn(setting.by() + " is empty, which undoes what the variables set: remove that key");
        }
    }

    /// The hyphens aren't added here, because older versions of Consul accepted any string as a token.
    private void warnOfMissingHyphens(Secret secret) {
        boolean isToken = secret.key().startsWith("acl.tokens.");
        if (isToken && !SecuritySettings.withHyphens(secret.value()).equals(secret.value())) {
            diagnostics.warn(secret.variable() + " has 32 hexadecimal digits and is passed as it is, but servers with"
                    + " CONSUL_ACL_MANAGEMENT_TOKEN create such a token with hyphens: if Consul says 'ACL not found', set"
                    + " CONSUL_ACL_POLICY here too");
        }
    }

    /// A wrong value ends the start, since the server would be more open than was asked for.
    private void checkServerAccess(Environment environment) {
        Variable<ServerAccess> variable = Variables.CONSUL_SERVER_ACCESS;
        Reading<ServerAccess> access = environment.read(variable);
        diagnostics.problems().addAll(access.problems());
        boolean wantsStrict = access.value().equals(Optional.of(ServerAccess.STRICT));
        if (wantsStrict && !context.settings().security().hasServerSecrets()) {
            String remedy = "set CONSUL_ACL_MANAGEMENT_TOKEN and the CONSUL_TLS_… variables";
            diagnostics.problems().add(variable.problem("is strict, which needs ACLs and TLS from variables", remedy));
        }
    }

    private boolean isPassed(String key, String variable) {
        if (key.equals("acl.tokens.default")
                && agent.isServer()
                && !context.settings().security().serversUseDefaultToken()) {
            diagnostics.note(variable + " is created by the leader for the clients; a server doesn't use it itself");
            return false;
        }
        return agent.takesFromVariable(key, variable, diagnostics);
    }
}
