package consul.launcher.start.plan;

import consul.launcher.agent.command.ConfiguredAgent;
import consul.launcher.agent.command.Diagnostics;
import consul.launcher.agent.command.Discovery;
import consul.launcher.agent.config.ApiExposure;
import consul.launcher.common.log.Docs;
import consul.launcher.common.protocol.Duty;
import consul.launcher.common.settings.ContainerSettings;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Environment;
import consul.launcher.common.variable.Part;
import consul.launcher.common.variable.Variable;
import consul.launcher.host.container.CgroupMemory;
import consul.launcher.host.container.CgroupMemory.Limit;
import consul.launcher.host.metadata.TaskMemory;
import consul.launcher.start.plan.LaunchPlan.Memory;
import consul.launcher.watch.duty.DutyProfile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Decides whether the memory limit has room for an operator beside a supervised Consul, and warns once if it hasn't.
///
/// Under a limit that is too small the kernel kills nothing. It drops the programs' code from the page cache and reads
/// it again and again, so that Consul takes seconds for an answer.
///
/// @param settings including the tag that the agent's own configuration implies
record MemoryPlanner(ConfiguredAgent agent, Settings settings, Discovery discovery, Diagnostics diagnostics) {

    /// The least limit for an operator of the usual size, by `bin/bench limits`, as all these limits.
    private static final int ENOUGH_MIB = 256;

    /// The least limit at which a server with ACLs or TLS answers quickly beside a small operator.
    private static final int SECURE_SERVER_MIB = 224;

    /// The least limit for any other agent, the launcher and a small operator. From here on the operator always runs.
    private static final int WITH_OPERATOR_MIB = 192;

    /// The least limit at which a client answers in time during a search, with a disk as slow as a gp3 volume.
    private static final int WITHOUT_STALLS_MIB = 136;

    /// The least limit at which a small operator can make one search, if the programs are cached or the disk is fast.
    private static final int WITH_SEARCH_MIB = 128;

    /// The least limit at which Consul answers quickly beside the launcher.
    private static final int WITH_LAUNCHER_MIB = 100;

    /// @param obstacle why no operator may run beside Consul at all
    record Room(Memory memory, Optional<String> obstacle) {
        static final Room ENOUGH = new Room(Memory.ENOUGH, Optional.empty());
        static final Room MODEST = new Room(Memory.MODEST, Optional.empty());
    }

    Room plan(Path proc) {
        if (!agent.isClusterMember() || settings.container().mode() == ContainerSettings.Mode.EXEC) {
            return Room.ENOUGH;
        }
        return readLimit(proc)
                .filter(limit -> limit.mebibytes() < ENOUGH_MIB)
                .map(this::decide)
                .orElse(Room.ENOUGH);
    }

    /// ECS gives no container a higher limit than its task, so the task's only counts if the container has none.
    private Optional<Limit> readLimit(Path proc) {
        CgroupMemory cgroup = CgroupMemory.read(proc);
        return cgroup.limit().isEmpty() && cgroup.mayHideLimit() ? TaskMemory.ask(settings.metadata()) : cgroup.limit();
    }

    private Room decide(Limit limit) {
        Set<Duty> duties = DutyProfile.of(agent.role().orElseThrow(), settings, discovery, Optional.empty())
                .duties();
        if (duties.isEmpty()) {
            if (limit.mebibytes() < WITH_LAUNCHER_MIB) {
                warn(limit, "so Consul may answer slowly: raise it to " + WITH_LAUNCHER_MIB + " MiB");
            }
            return Room.ENOUGH;
        }
        int advised = isSecureServer() ? SECURE_SERVER_MIB : WITH_OPERATOR_MIB;
        String raise = "raise it to " + advised + " MiB";
        if (limit.mebibytes() < WITH_OPERATOR_MIB) {
            return decideWithoutRoom(limit, duties, raise);
        }
        if (limit.mebibytes() < advised) {
            warn(limit, "so a server with ACLs or TLS may answer slowly while the operator runs: " + raise);
        }
        return Room.MODEST;
    }

    private Room decideWithoutRoom(Limit limit, Set<Duty> duties, String raise) {
        Set<String> asking = variablesAskingFor(duties);
        if (!asking.isEmpty()) {
            warn(
                    limit,
                    "too little for the operator, which still runs for " + String.join(", ", asking)
                            + ". Consul may then take seconds for an answer: " + raise);
            return Room.MODEST;
        }
        if (!agent.isServer() && limit.mebibytes() >= WITH_SEARCH_MIB) {
            warn(limit, "so lost servers are searched for only about once a minute: " + raise);
            Memory memory = limit.mebibytes() < WITHOUT_STALLS_MIB ? Memory.TIGHT : Memory.SMALL;
            return new Room(memory, Optional.empty());
        }
        int needed = agent.isServer() ? WITH_OPERATOR_MIB : WITH_SEARCH_MIB;
        warn(limit, "too little for the operator, so " + whatIsOff(duties) + ": " + raise);
        String obstacle =
                "the memory limit is " + limit.mebibytes() + " MiB, and the operator needs " + needed + " MiB";
        return new Room(Memory.TIGHT, Optional.of(obstacle));
    }

    private boolean isSecureServer() {
        return agent.isServer() && (new ApiExposure(agent.explicit()).hasAcls() || agent.sets("cert_file"));
    }

    /// The variables that are set and ask for one of these duties. A tag isn't among them, since it may be set only for
    /// Consul's own search.
    private Set<String> variablesAskingFor(Set<Duty> duties) {
        Environment environment = settings.environment();
        List<Variable<?>> variables = new ArrayList<>(List.of(Variables.CONSUL_LAUNCHER_MODE));
        for (Duty duty : duties) {
            variables.addAll(
                    switch (duty) {
                        case QUORUM -> variablesOfQuorum();
                        case SNAPSHOT, BOOTSTRAP -> List.of(Variables.CONSUL_SNAPSHOT_URL);
                        case LAUNCH_HOOK -> List.of(Variables.CONSUL_LAUNCH_HOOK);
                        case TERMINATION_HOOK -> List.of(Variables.CONSUL_TERMINATION_HOOK);
                        case TOKENS -> List.of(environment.formOf(Variables.CONSUL_ACL_MANAGEMENT_TOKEN));
                        case FIND_SERVERS, TAG_CHECK, FIRST_JOIN, REJOIN, REJOIN_BY_NAME -> List.of();
                    });
        }
        return new TreeSet<>(environment.present(variables.toArray(Variable<?>[]::new)));
    }

    /// The group's name makes new servers wait for each silent instance of the group before a bootstrap.
    private static List<Variable<?>> variablesOfQuorum() {
        List<Variable<?>> variables = new ArrayList<>(Variables.of(Part.RECOVERY));
        variables.add(Variables.CONSUL_AUTOSCALING_GROUP);
        return variables;
    }

    private static String whatIsOff(Set<Duty> duties) {
        if (!duties.contains(Duty.QUORUM)) {
            return "rejoin is off";
        }
        return duties.contains(Duty.REJOIN) ? "rejoin and recovery are off" : "recovery is off";
    }

    private void warn(Limit limit, String effectAndRemedy) {
        String exec = limit.mebibytes() < WITH_LAUNCHER_MIB
                ? "; below " + WITH_LAUNCHER_MIB + " MiB only CONSUL_LAUNCHER_MODE=exec leaves Consul enough"
                : "";
        diagnostics.warn("the memory limit is " + limit.mebibytes() + " MiB (" + limit.source() + "), "
                + effectAndRemedy + exec + "; see \"Memory limits\" in " + Docs.page("reference.md"));
    }
}
