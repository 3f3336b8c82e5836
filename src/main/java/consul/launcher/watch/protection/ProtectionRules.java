package consul.launcher.watch.protection;

import static consul.launcher.common.protocol.Prerequisite.EC2_INSTANCE;
import static consul.launcher.common.protocol.Prerequisite.LIFECYCLE_HOOKS;
import static consul.launcher.common.protocol.Prerequisite.RULES_FOR_LAUNCH_HOOK;
import static consul.launcher.common.protocol.Prerequisite.RULES_FOR_SNAPSHOTS;
import static consul.launcher.common.protocol.Prerequisite.RULES_TO_LEAVE;
import static consul.launcher.common.protocol.Prerequisite.RULES_TO_RECOVER;
import static consul.launcher.common.protocol.Prerequisite.RULES_TO_REJOIN;
import static consul.launcher.common.protocol.Prerequisite.SEARCH_BY_TAG;
import static consul.launcher.common.protocol.Prerequisite.SERVERS_ANSWER;
import static consul.launcher.common.protocol.Prerequisite.SNAPSHOT_ROUND;
import static consul.launcher.watch.protection.ProtectionState.notSet;
import static consul.launcher.watch.protection.ProtectionState.notWorking;
import static consul.launcher.watch.protection.ProtectionState.off;
import static consul.launcher.watch.protection.ProtectionState.on;

import consul.launcher.agent.command.AgentRole;
import consul.launcher.agent.config.ApiExposure;
import consul.launcher.common.log.Docs;
import consul.launcher.common.protocol.Prerequisite.Observation;
import consul.launcher.common.settings.FailSafe;
import consul.launcher.common.settings.HookSettings;
import consul.launcher.common.settings.LeaveMode;
import consul.launcher.common.settings.RecoveryMode;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Part;
import consul.launcher.common.variable.Problem;
import consul.launcher.common.variable.Variable;
import consul.launcher.watch.protection.ProtectionSetup.Start;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Decides for each protection whether it is on, off, or configured but not working. Pure. A prerequisite that hasn't
/// been checked counts as met.
public final class ProtectionRules {

    static final ProtectionState DEV_MODE = off("this agent runs with -dev");

    static final String IN_EXEC_MODE = "with CONSUL_LAUNCHER_MODE=exec no launcher keeps running to do it";
    public static final ProtectionState SERVERS_ONLY = off("it is for servers");

    private final ProtectionSetup agent;
    private final Settings settings;
    private final Observations observed;

    private ProtectionRules(ProtectionSetup agent, Observations observed) {
        this.agent = agent;
        this.settings = agent.settings();
        this.observed = observed;
    }

    public static Protections decide(ProtectionSetup agent, Observations observed) {
        var rules = new ProtectionRules(agent, observed);
        Map<Protection, ProtectionState> states = new EnumMap<>(Protection.class);
        for (Protection protection : Protection.values()) {
            states.put(protection, rules.stateOf(protection));
        }
        return new Protections(states);
    }

    private ProtectionState stateOf(Protection protection) {
        var security = new SecurityRules(agent, observed);
        return switch (protection) {
            case GOSSIP_KEY -> security.gossipKey();
            case ACLS -> security.acls();
            case TLS -> security.tls();
            case REJOIN -> agent.role() == AgentRole.DEV ? DEV_MODE : rejoin();
            case RECOVERY -> agent.isServer() ? recovery() : SERVERS_ONLY;
            case SNAPSHOTS -> snapshots();
            case RESTORE -> agent.isServer() ? restore() : SERVERS_ONLY;
            case HOOKS -> agent.isServer() ? hooks() : SERVERS_ONLY;
            case ALARMS -> agent.isServer() ? alarms() : SERVERS_ONLY;
        };
    }

    private ProtectionState rejoin() {
        if (agent.start() == Start.EXEC) {
            // Off, not "not working": the tag may be set only for Consul's first join.
            return off(IN_EXEC_MODE);
        }
        if (agent.operatorObstacle().isPresent() && wrongTag().isEmpty()) {
            return off(agent.operatorObstacle().get());
        }
        Optional<String> obstacle = unsupervised(Protection.REJOIN).or(this::wrongTag);
        if (obstacle.isPresent()) {
            return unavailable(Protection.REJOIN, obstacle.get());
        }
        if (!hasTag()) {
            return rejoinWithoutTag();
        }
        Optional<String> fault = wrongValueIn(Part.EC2_API).or(() -> observed.faultOf(SEARCH_BY_TAG, RULES_TO_REJOIN));
        return onUnless(fault, "by the tag " + settings.recovery().tag().orElseThrow());
    }

    private ProtectionState rejoinWithoutTag() {
        String noTag = "TAG_KEY and TAG_VALUE are not set";
        if (agent.isServer()) {
            return off(noTag + ", and a server rejoins only by a tag");
        }
        return agent.discovery().names().isEmpty() ? notSet(noTag) : on("by the addresses of -retry-join");
    }

    private ProtectionState recovery() {
        RecoveryMode mode = settings.recovery().mode();
        if (mode == RecoveryMode.OFF) {
            return off("CONSUL_QUORUM_RECOVERY=off");
        }
        Optional<String> obstacle =
                unsupervised(Protection.RECOVERY).or(agent::operatorObstacle).or(this::withoutInstances);
        if (obstacle.isPresent()) {
            return unavailable(Protection.RECOVERY, obstacle.get());
        }
        Optional<String> fault = wrongValueIn(Part.RECOVERY)
                .or(() -> wrongValueIn(Part.EC2_API))
                .or(this::closedApi)
                .or(() -> observed.faultOf(SEARCH_BY_TAG, RULES_TO_RECOVER, SERVERS_ANSWER));
        String seen =
                observed.confirmationOf(SERVERS_ANSWER).map(text -> "; " + text).orElse("");
        return fault.map(ProtectionState::notWorking).orElse(ProtectionState.onInMode(mode, seen));
    }

    private ProtectionState snapshots() {
        // Snapshots are taken by the leader, or by a job that runs `snapshot save`. The store shows whether that works.
        Optional<Observation> store = observed.of(SNAPSHOT_ROUND);
        if (!agent.isServer()) {
            return store.map(seen -> seen.holds() ? on(seen.text()) : notWorking(seen.text()))
                    .orElse(SERVERS_ONLY);
        }
        Optional<String> confirmation = observed.confirmationOf(SNAPSHOT_ROUND);
        if (agent.start() != Start.SUPERVISED && confirmation.isPresent()) {
            return on("not by this server; " + confirmation.get());
        }
        if (!agent.asksForSnapshots()) {
            return withoutStore(Protection.SNAPSHOTS);
        }
        Optional<String> obstacle = wrongStore().or(() -> unsupervised(Protection.SNAPSHOTS));
        if (obstacle.isPresent()) {
            return unavailable(Protection.SNAPSHOTS, obstacle.get());
        }
        String how =
                confirmation.orElse("into " + settings.snapshot().location().orElseThrow());
        return onUnless(observed.faultOf(RULES_FOR_SNAPSHOTS, SNAPSHOT_ROUND), how);
    }

    private ProtectionState restore() {
        RecoveryMode mode = settings.snapshot().restore();
        if (mode == RecoveryMode.OFF) {
            return off("CONSUL_SNAPSHOT_RESTORE=off");
        }
        if (!agent.asksForSnapshots()) {
            return withoutStore(Protection.RESTORE);
        }
        // Only EC2 can prove that the cluster from which the snapshots were taken is lost.
        Optional<String> obstacle = wrongStore()
                .or(() -> unsupervised(Protection.RESTORE))
                .or(agent::operatorObstacle)
                .or(this::withoutInstances)
                .or(this::withoutBootstrap);
        if (obstacle.isPresent()) {
            return unavailable(Protection.RESTORE, obstacle.get());
        }
        Optional<String> fault = wrongValueOf(Variables.CONSUL_SNAPSHOT_RESTORE)
                .or(() -> wrongValueIn(Part.EC2_API))
                .or(this::closedApi)
                .or(() -> observed.faultOf(SEARCH_BY_TAG));
        return fault.map(ProtectionState::notWorking).orElse(ProtectionState.onInMode(mode, ""));
    }

    /// A restore is a bootstrap with a snapshot, so a server that can only join begins none.
    private Optional<String> withoutBootstrap() {
        if (settings.agent().bootstrapExpect().orElse(0) > 0) {
            return Optional.empty();
        }
        return agent.configuration()
                .filter(configuration -> configuration.expectedServers().orElse(0) == 0)
                .filter(configuration -> configuration.bootstrap().isEmpty())
                .map(_ -> "it can't work on a server that only joins: set BOOTSTRAP_EXPECT to the number of servers");
    }

    private ProtectionState hooks() {
        if (variablesOf(Protection.HOOKS).isEmpty()) {
            return notSet("CONSUL_LAUNCH_HOOK and CONSUL_TERMINATION_HOOK are not set");
        }
        HookSettings hooks = settings.hooks();
        Optional<String> fault = unsupervised(Protection.HOOKS)
                .or(() -> wrongValueIn(Part.HOOKS))
                .or(() -> wrongValueIn(Part.EC2_API))
                .or(() -> observed.faultOf(EC2_INSTANCE, LIFECYCLE_HOOKS, RULES_FOR_LAUNCH_HOOK))
                .or(() -> hooks.termination().flatMap(_ -> obstacleToLeaving()));
        List<String> names = new ArrayList<>();
        hooks.launch().ifPresent(name -> names.add("launch hook " + name));
        hooks.termination().ifPresent(name -> names.add("termination hook " + name));
        return onUnless(fault, String.join(", ", names));
    }

    private Optional<String> obstacleToLeaving() {
        if (settings.agent().leave() == LeaveMode.NEVER) {
            return wrongValueOf(Variables.CONSUL_LEAVE)
                    .or(() -> Optional.of(
                            "with CONSUL_LEAVE=never the termination hook isn't completed: unset one of them"));
        }
        return observed.faultOf(RULES_TO_LEAVE);
    }

    private ProtectionState alarms() {
        if (variablesOf(Protection.ALARMS).isEmpty()) {
            return notSet("CONSUL_STATUS_LOG is not set");
        }
        Optional<String> fault = unsupervised(Protection.ALARMS).or(() -> wrongValueOf(Variables.CONSUL_STATUS_LOG));
        return onUnless(fault, "the status line is logged each minute");
    }

    /// The state of a protection that can't work here: not working if one of its variables is set, and otherwise off.
    private ProtectionState unavailable(Protection protection, String obstacle) {
        return variablesOf(protection).isEmpty() ? off(obstacle) : notWorking(obstacle);
    }

    private static ProtectionState onUnless(Optional<String> fault, String how) {
        return fault.map(ProtectionState::notWorking).orElse(on(how));
    }

    private Optional<String> unsupervised(Protection protection) {
        String otherWay =
                protection == Protection.SNAPSHOTS ? ", or run 'consul-launcher snapshot save' regularly" : "";
        return switch (agent.start()) {
            case SUPERVISED -> Optional.empty();
            case EXEC -> Optional.of(IN_EXEC_MODE + ": use supervise" + otherWay);
            case FOREIGN -> Optional.of(withoutLauncher(variablesOf(protection)));
        };
    }

    /// The message for a Consul that another entry point has started.
    ///
    /// @param variables the launcher's variables that are set
    public static String withoutLauncher(List<String> variables) {
        if (variables.isEmpty()) {
            return "the launcher didn't start this Consul";
        }
        return "the launcher didn't start this Consul, so nothing acts on " + String.join(", ", variables)
                + ": keep the image's entry point, as " + Docs.page("move.md") + " shows";
    }

    /// Why the launcher can't ask EC2 about the servers' instances; empty if it can.
    private Optional<String> withoutInstances() {
        Optional<String> obstacle = observed.faultOf(EC2_INSTANCE).or(this::wrongTag);
        if (obstacle.isPresent() || hasTag()) {
            return obstacle;
        }
        return Optional.of(
                "it can't work without TAG_KEY and TAG_VALUE: set them to the tag of the servers' instances");
    }

    /// The other servers' launchers must ask this server what its raft log holds.
    private Optional<String> closedApi() {
        boolean isOnlyServer = settings.agent().bootstrapExpect().equals(Optional.of(1));
        return agent.configuration()
                .filter(_ -> !isOnlyServer)
                .flatMap(configuration -> new ApiExposure(configuration).closedToOtherHosts())
                .map(reason -> "other servers can't ask this one, whose API stays on 127.0.0.1: " + reason.line());
    }

    private ProtectionState withoutStore(Protection protection) {
        String why = "CONSUL_SNAPSHOT_URL is not set";
        return variablesOf(protection).isEmpty() ? notSet(why) : notWorking(why);
    }

    private Optional<String> wrongStore() {
        if (new FailSafe(settings).takesSnapshots()) {
            return Optional.empty();
        }
        return wrongValueOf(
                        Variables.CONSUL_SNAPSHOT_URL,
                        Variables.CONSUL_SNAPSHOT_INTERVAL,
                        Variables.AWS_ENDPOINT_URL_S3)
                .or(() -> wrongValueIn(Part.EC2_API));
    }

    private boolean hasTag() {
        return settings.agent().tag().isPresent();
    }

    private Optional<String> wrongTag() {
        return hasTag() ? Optional.empty() : wrongValueOf(Variables.TAG_KEY, Variables.TAG_VALUE);
    }

    private Optional<String> wrongValueIn(Part part) {
        return explainFirst(settings.problems(part).stream());
    }

    private Optional<String> wrongValueOf(Variable<?>... variables) {
        List<Variable<?>> meant = List.of(variables);
        return explainFirst(settings.problems(variables[0].part()).stream()
                .filter(problem -> problem.variable().filter(meant::contains).isPresent()));
    }

    private static Optional<String> explainFirst(Stream<Problem> problems) {
        return problems.findFirst().map(FailSafe::explained).map(Problem::line);
    }

    private List<String> variablesOf(Protection protection) {
        return protection.variablesIn(agent.variables().environment());
    }
}
