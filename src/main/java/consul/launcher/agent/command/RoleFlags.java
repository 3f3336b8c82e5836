package consul.launcher.agent.command;

import consul.launcher.agent.config.Flag;
import consul.launcher.common.settings.LeaveMode;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Origin;
import java.util.List;
import java.util.Optional;

/// Derives `-server`, `-ui`, `-bootstrap-expect`, `autopilot.min_quorum`, `raft_multiplier` and `leave_on_terminate`.
record RoleFlags(ConfiguredAgent agent) {

    List<Flag> server() {
        if (!agent.isServer()) {
            return List.of();
        }
        return List.of(Flag.of(Variables.CONSUL_SERVER.origin(), "-server"));
    }

    List<Flag> ui() {
        if (!agent.variables().ui().orElse(false)) {
            return List.of();
        }
        return List.of(Flag.of(Variables.CONSUL_UI.origin(), "-ui"));
    }

    List<Flag> uiOfServer() {
        if (!agent.isServer() || agent.variables().ui().isPresent()) {
            return List.of();
        }
        return List.of(Flag.of(Origin.byDefault("for servers"), "-ui"));
    }

    /// Left out if `-bootstrap` is set, since Consul accepts only one of the two.
    List<Flag> bootstrapExpect() {
        Optional<Integer> servers = agent.variables().bootstrapExpect();
        boolean bootstrapsAlone = agent.explicit().bootstrap().isPresent();
        if (servers.isEmpty() || bootstrapsAlone || !agent.mayBeServer()) {
            return List.of();
        }
        return List.of(Flag.of(Variables.BOOTSTRAP_EXPECT.origin(), "-bootstrap-expect=" + servers.get()));
    }

    /// Keeps a failed server as a voter until its replacement is a voter. Otherwise autopilot removes a server that is
    /// unreachable for a few seconds, and that server's return can't help a cluster that has lost another server
    /// meanwhile.
    List<Flag> minQuorum() {
        int size = agent.clusterSize();
        if (!agent.isServer() || size < ConfiguredAgent.SMALLEST_REDUNDANT_CLUSTER) {
            return List.of();
        }
        Origin origin = Origin.byDefault("the expected number of servers");
        return List.of(Flag.of(origin, "-hcl=autopilot{min_quorum=" + size + "}"));
    }

    List<Flag> raftMultiplier() {
        Optional<Integer> multiplier = agent.variables().value(Variables.CONSUL_RAFT_MULTIPLIER);
        if (multiplier.isEmpty() || !agent.isServer()) {
            return List.of();
        }
        String setting = "performance{raft_multiplier=" + multiplier.get() + "}";
        return List.of(Flag.of(Variables.CONSUL_RAFT_MULTIPLIER.origin(), "-hcl=" + setting));
    }

    /// By default a client leaves on SIGTERM and a server stays a member. The option has no flag, so it is set with
    /// `-hcl`.
    List<Flag> leaveOnTerminate() {
        LeaveMode mode = agent.variables().leave();
        boolean leaves = mode == LeaveMode.ALWAYS;
        boolean isDefault = agent.explicit().isComplete() && leaves == agent.isClient();
        if (mode == LeaveMode.AUTO || isDefault) {
            return List.of();
        }
        return List.of(Flag.of(Variables.CONSUL_LEAVE.origin(), "-hcl=leave_on_terminate=" + leaves));
    }

    /// The note for an overridden `CONSUL_LEAVE`; none if the variable wouldn't have produced a flag.
    List<String> unusedLeave() {
        return leaveOnTerminate().isEmpty() ? List.of() : List.of(Variables.CONSUL_LEAVE + " not passed on");
    }
}
