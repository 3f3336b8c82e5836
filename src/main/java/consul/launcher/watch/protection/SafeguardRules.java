package consul.launcher.watch.protection;

import static consul.launcher.watch.protection.ProtectionState.notWorking;
import static consul.launcher.watch.protection.ProtectionState.off;
import static consul.launcher.watch.protection.ProtectionState.on;

import consul.launcher.agent.command.ConfiguredAgent;
import consul.launcher.common.settings.FailSafe;
import consul.launcher.common.settings.LeaveMode;
import consul.launcher.common.settings.RecoveryMode;
import consul.launcher.common.settings.Settings;
import consul.launcher.host.metadata.Identity;
import consul.launcher.host.metadata.NetworkMode;
import consul.launcher.host.metadata.TerminationNotices;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/// Decides which [Safeguard]s an agent gets in its way of starting. Pure.
///
/// @param derivesFlags false for the command `consul agent`
public record SafeguardRules(ConfiguredAgent agent, ProtectionSetup setup, Identity identity, boolean derivesFlags) {

    public Safeguards decide() {
        Map<Safeguard, ProtectionState> states = new EnumMap<>(Safeguard.class);
        for (Safeguard safeguard : Safeguard.values()) {
            if (isOfUse(safeguard)) {
                states.put(safeguard, stateOf(safeguard));
            }
        }
        return new Safeguards(states);
    }

    private boolean isOfUse(Safeguard safeguard) {
        boolean isClient = !agent.isServer();
        return switch (safeguard) {
            case BOOTSTRAP_WAIT -> agent.expectsServers();
            case EMPTY_CLUSTER_CHECK, CUT_OFF_CHECK, RAFT_LOG_CHECK, STEPS_BEFORE_STOP -> agent.isServer();
            case TERMINATION_NOTICE -> agent.isServer() || settings().agent().leave() == LeaveMode.WITH_INSTANCE;
            case CATALOG_CHECK -> true;
            case HANG_RESTART, CHECK_HANDOVER -> isClient;
            case CERTIFICATE_RESTART -> isClient && agent.explicit().isOn("auto_encrypt.tls");
        };
    }

    private ProtectionState stateOf(Safeguard safeguard) {
        if (setup.start() != ProtectionSetup.Start.SUPERVISED) {
            return off(ProtectionRules.IN_EXEC_MODE);
        }
        Optional<String> obstacle = obstacleTo(safeguard);
        if (obstacle.isPresent()) {
            return off(obstacle.get());
        }
        boolean asksInstances = safeguard == Safeguard.EMPTY_CLUSTER_CHECK || safeguard == Safeguard.CUT_OFF_CHECK;
        if (asksInstances && identity.networkMode() == NetworkMode.AWSVPC) {
            return notWorking(
                    "it looks for servers at their instances' addresses, and a task in awsvpc mode has" + " another");
        }
        return on("");
    }

    private Optional<String> obstacleTo(Safeguard safeguard) {
        return switch (safeguard) {
            case BOOTSTRAP_WAIT ->
                withoutRecoveryByTag().or(setup::operatorObstacle).or(this::withoutRoomForFlag);
            case EMPTY_CLUSTER_CHECK -> withoutRecoveryByTag();
            case CUT_OFF_CHECK -> withoutTag().or(this::withoutAws).or(setup::operatorObstacle);
            case RAFT_LOG_CHECK -> withoutRecovery();
            case TERMINATION_NOTICE -> withoutNotices();
            case CERTIFICATE_RESTART -> withoutOtherServers().or(setup::operatorObstacle);
            case CHECK_HANDOVER -> withoutRoomForFlag();
            case STEPS_BEFORE_STOP, CATALOG_CHECK, HANG_RESTART -> Optional.empty();
        };
    }

    private Optional<String> withoutRecoveryByTag() {
        return withoutRecovery()
                .or(this::withoutTag)
                .or(() -> unless(identity.instanceId().isPresent(), "this server's EC2 instance isn't known"));
    }

    private Optional<String> withoutRecovery() {
        return unless(settings().recovery().mode() != RecoveryMode.OFF, "CONSUL_QUORUM_RECOVERY=off")
                .or(this::withoutAws);
    }

    private Optional<String> withoutTag() {
        return unless(settings().agent().tag().isPresent(), "TAG_KEY and TAG_VALUE are not set");
    }

    private Optional<String> withoutAws() {
        return unless(new FailSafe(settings()).allowsAws(), "a variable of the AWS APIs is wrong");
    }

    private Optional<String> withoutRoomForFlag() {
        return unless(agent.explicit().arguments().takesMoreFlags(), "Consul would read no flag after the arguments");
    }

    private Optional<String> withoutNotices() {
        boolean mayBeOnEc2 = TerminationNotices.isPossible(settings().metadata())
                && !new OwnInstance(settings(), identity).isFargate();
        return unless(mayBeOnEc2, "it needs EC2's metadata");
    }

    /// A restart with the same command would only cut a slow request for the certificate short.
    private Optional<String> withoutOtherServers() {
        return unless(derivesFlags, "a command that begins with 'consul agent' gets no other servers at a restart")
                .or(() -> unless(setup.discovery().searchesByTag(), "this client doesn't join by a tag"));
    }

    private Settings settings() {
        return setup.settings();
    }

    private static Optional<String> unless(boolean holds, String obstacle) {
        return holds ? Optional.empty() : Optional.of(obstacle);
    }
}
