package consul.launcher.plan;

import consul.launcher.command.AgentDefinition;
import consul.launcher.command.ConsulVersion;
import consul.launcher.command.Diagnostics;
import consul.launcher.container.GeneratedConfig;
import consul.launcher.context.LauncherContext;
import consul.launcher.settings.SecretSettings;
import consul.launcher.settings.SecuritySettings;
import consul.launcher.settings.SecuritySettings.ServerAccess;
import consul.launcher.settings.Variables;
import consul.launcher.variable.Environment;
import consul.launcher.variable.Reading;
import consul.launcher.variable.Secret;
import consul.launcher.variable.Variable;
import java.util.Optional;

/// Turns the variables for secrets, ACLs and TLS into Consul's configuration. The user's configuration beats each key.
/// A secret with a problem is left out.
public record SecretsPlanner(LauncherContext context, AgentDefinition agent, Diagnostics diagnostics) {

    public GeneratedConfig plan() {
        var config = new GeneratedConfig();
        Environment environment = context.settings().environment();
        SecretSettings read = SecretSettings.read(environment, this::isPassed);
        diagnostics.problems().addAll(read.problems());
        config.secrets().addAll(read.secrets());
        checkUseOfDefaultToken(environment);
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
        ConsulVersion version = ConsulVersion.askOrCurrent(context.runner());
        if (usesAcls) {
            new AclPlanner(context.settings(), version, draft).plan();
        }
        if (usesTls) {
            new TlsPlanner(context, version, draft).plan();
        }
        return config;
    }

    /// They aren't added here, since Consul once accepted any text as a token.
    private void warnOfMissingHyphens(Secret secret) {
        boolean isToken = secret.key().startsWith("acl.tokens.");
        if (isToken && !SecuritySettings.withHyphens(secret.value()).equals(secret.value())) {
            diagnostics.warn(secret.variable() + " has 32 hexadecimal digits and is passed as it is, but servers with"
                    + " CONSUL_ACL_MANAGEMENT_TOKEN create such a token with hyphens: if Consul says 'ACL not found', set"
                    + " CONSUL_ACL_POLICY here too");
        }
    }

    /// A wrong value ends the start: with a guess, applications would lose rights without a word.
    private void checkUseOfDefaultToken(Environment environment) {
        Variable<?> prefixes = Variables.CONSUL_ACL_DEFAULT_KV_READ;
        diagnostics.problems().addAll(environment.read(prefixes).problems());
        diagnostics
                .problems()
                .addAll(environment
                        .read(Variables.CONSUL_ACL_DEFAULT_ON_SERVERS)
                        .problems());
        boolean writesPolicies =
                agent.isServer() && context.settings().security().hasManagementToken();
        if (environment.has(prefixes) && !writesPolicies) {
            diagnostics.warn(
                    prefixes + " has no effect here: set it on the servers, beside CONSUL_ACL_MANAGEMENT_TOKEN");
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
