package consul.launcher.cli.doctor;

import static consul.launcher.cli.doctor.MoveFindings.KEEP_CONFIGURATION;
import static consul.launcher.cli.doctor.MoveFindings.difference;

import consul.launcher.agent.api.RunningConfig;
import consul.launcher.agent.api.RunningConfig.Acls;
import consul.launcher.agent.api.RunningConfig.RpcTls;
import consul.launcher.agent.config.ApiExposure;
import consul.launcher.agent.config.ExplicitSettings.Setting;
import consul.launcher.agent.data.Keyring;
import consul.launcher.common.variable.Problem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Compares whether ACLs, TLS and gossip encryption are on in a running agent and in a launch plan. One that would be
/// weaker opens the cluster, or shuts the agent out of it.
///
/// @param data the plan's data directory
record SecurityComparison(PlannedSettings planned, Path data, MoveFindings findings) {

    void run(RunningConfig running) {
        if (isSetByServers()) {
            findings.notCompared().add("ACLs, TLS and gossip encryption, which the servers set by auto_config");
            return;
        }
        compareAcls(running.acls());
        compareTls(running);
        compareGossip(running.encryptsGossip());
    }

    /// For an agent that has denied a request, and so has ACLs.
    ///
    /// @param hadToken if not, the agent's default policy is `deny`
    void compareAclsByDenial(boolean hadToken) {
        if (isSetByServers()) {
            return;
        }
        if (!hadToken) {
            compareAcls(Acls.DENY);
        } else if (plannedAcls() == Acls.OFF) {
            findings.losses().add(difference("ACLs are", "on", shown(Acls.OFF), keep("CONSUL_ACL_POLICY")));
        } else {
            findings.notCompared().add("the default policy of ACLs");
        }
    }

    private void compareAcls(Acls now) {
        Acls then = plannedAcls();
        report("ACLs are", shown(now), shown(then), then.compareTo(now), "CONSUL_ACL_POLICY");
    }

    private Acls plannedAcls() {
        String policy = find("acl.default_policy").map(Setting::value).orElse("allow");
        return Acls.of(new ApiExposure(planned.withGenerated()).hasAcls(), policy);
    }

    private void compareTls(RunningConfig running) {
        RpcTls now = running.tls();
        boolean verifiesOutgoing =
                isTrue("verify_outgoing") || isTrue("verify_server_hostname") || isTrue("auto_encrypt.tls");
        RpcTls then = RpcTls.of(isSet("cert_file"), verifiesOutgoing, planned.isServer() && isTrue("verify_incoming"));
        report("TLS is", shown(now), shown(then), then.compareTo(now), "the CONSUL_TLS_… variables");
        if (then == now && running.verifiesServerName() && !isTrue("verify_server_hostname")) {
            findings.losses().add(difference("verify_server_hostname is", "on", "off", KEEP_CONFIGURATION));
        }
        boolean keepsHttps =
                !running.listeners().getOrDefault("https", List.of()).isEmpty() && planned.port("https") > 0;
        if (keepsHttps
                && running.verifiesHttpsCallers()
                && !new ApiExposure(planned.withGenerated()).verifiesCallers()) {
            findings.losses().add(difference("verify_incoming for HTTPS is", "on", "off", KEEP_CONFIGURATION));
        }
    }

    private void compareGossip(boolean now) {
        Path keyring = new Keyring(data).file();
        boolean hasKeyring =
                Files.exists(keyring) && !planned.withFlags().isOn("-disable-keyring-file", "disable_keyring_file");
        boolean then = isSet("encrypt") || hasKeyring;
        report(
                "gossip encryption is",
                now ? "on" : "off",
                then ? "on" : "off",
                Boolean.compare(then, now),
                "CONSUL_ENCRYPT");
        if (now && hasKeyring && !isSet("encrypt")) {
            findings.changes()
                    .add(new Problem(
                            "only " + keyring
                                    + " would have the gossip key, so an agent on a new instance couldn't join",
                            "set CONSUL_ENCRYPT, or give -encrypt"));
        }
    }

    /// @param change negative if the plan is weaker, and positive if it is stronger
    private void report(String subject, String now, String then, int change, String variables) {
        if (change < 0) {
            findings.losses().add(difference(subject, now, then, keep(variables)));
        } else if (change > 0) {
            String remedy = "to keep it, leave out that configuration or " + variables + " until after the move";
            findings.changes().add(difference(subject, now, then, remedy));
        }
    }

    private static String keep(String variables) {
        return KEEP_CONFIGURATION + ", or set " + variables;
    }

    private static String shown(Acls acls) {
        return switch (acls) {
            case OFF -> "off";
            case ALLOW -> "on with the default policy allow";
            case DENY -> "on with the default policy deny";
        };
    }

    private static String shown(RpcTls tls) {
        return switch (tls) {
            case OFF -> "off";
            case OFFERED -> "offered without verify_outgoing";
            case OUTGOING -> "on";
            case MUTUAL -> "on with verify_incoming";
        };
    }

    private boolean isSetByServers() {
        return isTrue("auto_config.enabled");
    }

    private boolean isSet(String key) {
        return find(key).filter(setting -> !setting.value().isEmpty()).isPresent();
    }

    private boolean isTrue(String key) {
        return find(key).filter(Setting::isTrue).isPresent();
    }

    private Optional<Setting> find(String key) {
        return planned.withGenerated().findUnderAnyName(key);
    }
}
