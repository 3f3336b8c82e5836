package consul.launcher.start.plan;

import com.fasterxml.jackson.databind.node.TextNode;
import consul.launcher.agent.config.ConsulOption;
import consul.launcher.agent.version.ConsulTrait;
import consul.launcher.agent.version.ConsulVersion;
import consul.launcher.common.log.Docs;
import consul.launcher.common.settings.SecuritySettings;
import consul.launcher.common.settings.SecuritySettings.AclDefault;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Reading;
import consul.launcher.common.variable.Variable;
import java.util.Locale;
import java.util.Optional;

/// Turns ACLs on, for `CONSUL_ACL_POLICY` and `CONSUL_ACL_MANAGEMENT_TOKEN`.
record AclPlanner(Settings settings, ConsulVersion version, ConfigDraft draft) {

    void plan() {
        Reading<AclDefault> given = settings.environment().readEitherForm(Variables.CONSUL_ACL_POLICY);
        AclDefault policy = draft.value(given).orElse(AclDefault.DENY);
        draft.set("acl.enabled", true);
        draft.set("acl.default_policy", TextNode.valueOf(policy.name().toLowerCase(Locale.ROOT)));
        setRecoveryToken();
        if (draft.agent().isServer()) {
            planServer();
        } else {
            draft.warnIfOnClient(Variables.CONSUL_ACL_MANAGEMENT_TOKEN);
        }
        boolean hasAgentToken =
                draft.has(Variables.CONSUL_ACL_AGENT_TOKEN) || draft.agent().sets("acl.tokens.agent");
        boolean isTurnedOff =
                draft.agent().sets("acl.enabled") && !draft.agent().explicit().isOn("acl.enabled");
        if (policy == AclDefault.DENY && !hasAgentToken && !isTurnedOff) {
            draft.diagnostics()
                    .warn("ACLs deny by default, so this agent can't register itself: set CONSUL_ACL_AGENT_TOKEN");
        }
    }

    private void setRecoveryToken() {
        String key = hasOldNames() ? "acl.tokens.agent_master" : "acl.tokens.agent_recovery";
        SecuritySettings security = settings.security();
        Optional<String> token = isStrictServer() ? security.strictRecoveryToken() : security.recoveryToken();
        Variable<?> source =
                isStrictServer() ? Variables.CONSUL_ACL_MANAGEMENT_TOKEN : Variables.CONSUL_ACL_AGENT_TOKEN;
        if (token.isPresent() && !draft.agent().sets(key)) {
            draft.setSecret(key, token.get(), source);
        }
    }

    private void planServer() {
        SecuritySettings security = settings.security();
        if (isStrictServer()
                && draft.agent().explicit().find(ConsulOption.CLIENT).isEmpty()) {
            draft.set("addresses.http", TextNode.valueOf("127.0.0.1"));
        }
        if (!security.serversUseDefaultToken()) {
            // Check the value anyway: this server doesn't use the default token, but it creates it.
            draft.diagnostics()
                    .problems()
                    .addAll(security.read(Variables.CONSUL_ACL_DEFAULT_TOKEN).problems());
        }
        if (draft.agent().explicit().isSecondary()) {
            planSecondaryServer();
        } else {
            planPrimaryServer();
        }
    }

    /// A secondary datacenter gets its tokens and policies from the primary. Only the launcher uses the management
    /// token there.
    private void planSecondaryServer() {
        var _ = draft.value(settings.security().read(Variables.CONSUL_ACL_MANAGEMENT_TOKEN));
        String primary = draft.agent().explicit().primaryDatacenter();
        draft.diagnostics().note("this server creates no token or policy: they come from datacenter " + primary);
        if (settings.security().hasManagementToken() && draft.environment().has(Variables.CONSUL_ACL_DEFAULT_KV_READ)) {
            draft.diagnostics()
                    .warn(
                            "CONSUL_ACL_DEFAULT_KV_READ has no effect in a secondary datacenter: set it on the servers of "
                                    + primary);
        }
        if (!draft.has(Variables.CONSUL_ACL_REPLICATION_TOKEN) && !draft.agent().sets("acl.tokens.replication")) {
            draft.diagnostics()
                    .warn("this secondary datacenter can't replicate ACLs, so its tokens depend on " + primary
                            + " being reachable: set CONSUL_ACL_REPLICATION_TOKEN; see " + Docs.page("datacenters.md"));
        }
    }

    private void planPrimaryServer() {
        SecuritySettings security = settings.security();
        if (!security.hasManagementToken()) {
            draft.diagnostics()
                    .warn(
                            "this server creates no token: set CONSUL_ACL_MANAGEMENT_TOKEN, unless the cluster has its tokens");
        }
        Optional<String> management = draft.value(security.read(Variables.CONSUL_ACL_MANAGEMENT_TOKEN));
        if (management.isEmpty()) {
            return;
        }
        String key = hasOldNames() ? "acl.tokens.master" : "acl.tokens.initial_management";
        draft.setSecret(key, management.get(), Variables.CONSUL_ACL_MANAGEMENT_TOKEN);
    }

    private boolean isStrictServer() {
        return draft.agent().isServer() && settings.security().isStrict();
    }

    private boolean hasOldNames() {
        return !version.has(ConsulTrait.RENAMED_TOKENS);
    }
}
