package consul.launcher.watch.protection;

import static consul.launcher.watch.protection.ProtectionState.notSet;
import static consul.launcher.watch.protection.ProtectionState.notWorking;
import static consul.launcher.watch.protection.ProtectionState.off;
import static consul.launcher.watch.protection.ProtectionState.on;
import static consul.launcher.watch.protection.ProtectionState.partlyOn;
import static consul.launcher.watch.protection.ProtectionState.unknown;

import consul.launcher.agent.command.AgentRole;
import consul.launcher.agent.config.ApiExposure;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.agent.config.ExplicitSettings.Setting;
import consul.launcher.common.protocol.Prerequisite;
import consul.launcher.common.settings.SecuritySettings.TlsVerify;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Environment;
import consul.launcher.watch.protection.ProtectionSetup.Start;
import java.util.List;
import java.util.Optional;

/// The part of the [ProtectionRules] for the protections that Consul itself provides: the gossip key, ACLs and TLS.
/// They are judged by Consul's configuration, whether the user or the launcher wrote it.
record SecurityRules(ProtectionSetup agent, Observations observed) {

    private static final String NOT_REQUIRED = "not required";

    ProtectionState gossipKey() {
        if (!agent.hasKeyring() && !isSet("encrypt")) {
            return unconfigured(Protection.GOSSIP_KEY, "encrypt", Variables.CONSUL_ENCRYPT.name());
        }
        ProtectionState ifEncrypted = turnedOff("encrypt_verify_incoming").isPresent()
                ? partlyOn("gossip is encrypted, but that is not required", NOT_REQUIRED)
                : on("gossip is encrypted");
        return turnedOff("encrypt_verify_outgoing")
                .map(setting -> off(setting.by() + " is false, so this agent doesn't encrypt its gossip"))
                .orElse(ifEncrypted);
    }

    ProtectionState acls() {
        if (agent.configuration()
                .map(ApiExposure::new)
                .filter(ApiExposure::hasAcls)
                .isEmpty()) {
            return unconfigured(Protection.ACLS, "acl.enabled", Variables.CONSUL_ACL_POLICY.name());
        }
        Optional<String> fault = observed.faultOf(Prerequisite.TOKENS).or(this::uncreatedTokens);
        if (fault.isPresent()) {
            return notWorking(fault.get());
        }
        String policy = find("acl.default_policy").map(Setting::value).orElse("allow");
        String how = "the default policy is " + policy;
        return policy.equals("deny") ? on(how) : partlyOn(how + ", so anybody can write", "anybody can write");
    }

    /// In exec mode no operator creates the tokens. That is a fault unless the cluster is known to have them already.
    private Optional<String> uncreatedTokens() {
        Environment environment = agent.variables().environment();
        boolean hasTokensToCreate = agent.isServer()
                && agent.configuration().filter(ExplicitSettings::isSecondary).isEmpty()
                && agent.variables().security().hasManagementToken()
                && (environment.hasEitherForm(Variables.CONSUL_ACL_AGENT_TOKEN)
                        || environment.hasEitherForm(Variables.CONSUL_ACL_DEFAULT_TOKEN));
        boolean areKnown = observed.confirmationOf(Prerequisite.TOKENS).isPresent();
        if (!hasTokensToCreate || areKnown || agent.start() != Start.EXEC) {
            return Optional.empty();
        }
        return Optional.of("with CONSUL_LAUNCHER_MODE=exec nobody creates the agent's and the default token: unless"
                + " the cluster has them, unset it on the servers");
    }

    ProtectionState tls() {
        if (!isSet("ca_file")) {
            return unconfigured(Protection.TLS, "ca_file", Variables.CONSUL_TLS_CA.name());
        }
        Optional<Setting> unverified = turnedOff("verify_outgoing");
        Optional<TlsVerify> asked = agent.variables()
                .environment()
                .readEitherForm(Variables.CONSUL_TLS_VERIFY)
                .value();
        boolean isFirstStep = agent.isServer() && asked.equals(Optional.of(TlsVerify.NONE));
        if (unverified.isPresent()
                && !isFirstStep
                && !variablesOf(Protection.TLS).isEmpty()) {
            return notWorking(overruled(unverified.get(), Protection.TLS));
        }
        boolean isRequired = isTrue("verify_outgoing") || isTrue("verify_server_hostname");
        if (isRequired) {
            return agent.isServer() && !isTrue("verify_incoming")
                    ? partlyOn("RPC to the servers is encrypted, but this server takes plain RPC too", NOT_REQUIRED)
                    : on("RPC to the servers is encrypted");
        }
        return isSet("cert_file") || isTrue("auto_encrypt.tls")
                ? partlyOn("it is offered, but not required", NOT_REQUIRED)
                : off("Consul has an authority, but no certificate, and verify_outgoing is not on");
    }

    /// The state of a protection that the configuration doesn't turn on.
    ///
    /// @param key the configuration key that would turn it on
    /// @param variable the variable that sets this key
    private ProtectionState unconfigured(Protection protection, String key, String variable) {
        if (isTrue("auto_config.enabled")) {
            return unknown("the servers set it, by auto_config");
        }
        if (agent.configuration().filter(ExplicitSettings::isWhollyKnown).isEmpty()) {
            return unknown("Consul's configuration can't be read from here");
        }
        List<String> asked = variablesOf(protection);
        if (asked.isEmpty()) {
            return notSet(variable + " is not set");
        }
        if (agent.role() == AgentRole.DEV) {
            return ProtectionRules.DEV_MODE;
        }
        if (agent.start() == Start.FOREIGN) {
            return notWorking(ProtectionRules.withoutLauncher(asked));
        }
        Optional<Setting> given = find(key);
        if (given.isPresent()) {
            return notWorking(overruled(given.get(), protection));
        }
        if (protection == Protection.TLS && !asked.getFirst().startsWith(variable)) {
            return notWorking(variable + " is not set: set it beside " + String.join(", ", asked));
        }
        return notWorking("Consul doesn't get " + String.join(", ", asked)
                + ": begin the container's command with 'agent', not with 'consul agent'");
    }

    private String overruled(Setting setting, Protection protection) {
        String variables = String.join(", ", variablesOf(protection));
        return setting.by() + " turns it off, and overrides " + variables + ": remove that setting, or unset "
                + variables;
    }

    private List<String> variablesOf(Protection protection) {
        return protection.variablesIn(agent.variables().environment());
    }

    private Optional<Setting> find(String key) {
        return agent.configuration().flatMap(configuration -> configuration.findUnderAnyName(key));
    }

    private boolean isSet(String key) {
        return find(key).filter(setting -> !setting.value().isEmpty()).isPresent();
    }

    private boolean isTrue(String key) {
        return find(key).filter(Setting::isTrue).isPresent();
    }

    private Optional<Setting> turnedOff(String key) {
        return find(key).filter(setting -> !setting.isTrue());
    }
}
