package consul.launcher.start.launch;

import consul.launcher.agent.command.AgentCommandBuilder;
import consul.launcher.agent.command.AgentRole;
import consul.launcher.agent.command.ConfiguredAgent;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.agent.config.Flag;
import consul.launcher.agent.data.StoredNode;
import consul.launcher.common.log.Log;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.variable.Origin;
import consul.launcher.host.process.ExecCommand;
import consul.launcher.start.context.LauncherContext;
import consul.launcher.start.plan.CloudAutoJoin;
import consul.launcher.start.plan.LaunchPlan;
import consul.launcher.start.plan.PassedServers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Replaces the [PassedServers] of the first start by current ones, for a restart of Consul.
final class JoinRenewal {

    /// One member that answers is enough.
    private static final int MAX_MEMBERS = 16;

    private final LaunchPlan plan;
    private final LauncherContext context;
    private final Log changes;

    private volatile Optional<PassedServers> passed;
    private volatile Optional<PassedServers> next = Optional.empty();

    JoinRenewal(LaunchPlan plan, LauncherContext context) {
        this.plan = plan;
        this.context = context;
        this.changes = context.log().withoutRepetitions();
        this.passed = plan.membership().servers();
    }

    /// What the running Consul was started with.
    PassedServers passed() {
        return passed.orElse(PassedServers.NONE);
    }

    /// Searches by tag, even if Consul's own search seems to work. The order is random, since Consul waits 10 s for
    /// each address that doesn't answer.
    PassedServers search() {
        PassedServers found = cloudAutoJoin().search(plan.discovery(), changes::warn, context.log());
        List<String> addresses = new ArrayList<>(found.addresses().value());
        Collections.shuffle(addresses);
        return found.withAddresses(addresses, found.addresses().origin());
    }

    /// Saves the next restart its own search.
    void passAtNextStart(PassedServers servers) {
        next = Optional.of(servers);
    }

    /// The command for a restart. Empty if no better addresses are known than those of the last start.
    Optional<ExecCommand> command() {
        if (plan.membership().servers().isEmpty()) {
            return Optional.empty();
        }
        PassedServers first = plan.membership().servers().get();
        PassedServers current = next.orElseGet(() -> findCurrent(first));
        next = Optional.empty();
        List<Flag> flags = flags(current);
        if (current.obstacle().isPresent() && flags.isEmpty()) {
            return Optional.empty();
        }
        passed = Optional.of(current);
        LaunchPlanLog.writeFlags(flags, context.log());
        return Optional.of(replace(first, flags).with(current.environment()));
    }

    private PassedServers findCurrent(PassedServers first) {
        if (plan.role().equals(Optional.of(AgentRole.SERVER))) {
            return fromGossip(first);
        }
        return cloudAutoJoin().serversToPass(plan.discovery(), context.log()::warn, context.log());
    }

    private CloudAutoJoin cloudAutoJoin() {
        Settings settings = context.settings().with(plan.discovery().implied());
        return new CloudAutoJoin(settings, plan.membership().identity(), context.runner(), plan.hasRoomForOperator());
    }

    /// A server can't wait for EC2: new servers may bootstrap a second cluster if it is away for a minute. It was a
    /// member until its stop, and can join through any other member.
    private PassedServers fromGossip(PassedServers first) {
        if (first.obstacle().isEmpty()) {
            return first;
        }
        List<String> members = new StoredNode(plan.dataDirectory(), Optional.empty()).liveMembers(MAX_MEMBERS);
        return first.withAddresses(members, Origin.byDefault("the members that this server last saw alive"));
    }

    private List<Flag> flags(PassedServers servers) {
        var agent = new ConfiguredAgent(context.settings().agent(), ExplicitSettings.of(plan.agentArguments()));
        return AgentCommandBuilder.joinFlags(agent, plan.membership().identity(), servers.addresses());
    }

    /// The planned command without the first start's servers, and with these flags.
    private ExecCommand replace(PassedServers first, List<Flag> flags) {
        ExecCommand planned = plan.invocation().execution();
        List<String> words = new ArrayList<>(planned.leading());
        List<String> outdated = Flag.wordsOf(plan.flagsFrom(first.addresses().origin()));
        int start = Collections.lastIndexOfSubList(words, outdated);
        words.subList(start, start + outdated.size()).clear();
        words.addAll(start, Flag.wordsOf(flags));

        Map<String, String> environment = new HashMap<>(planned.environment());
        environment.keySet().removeAll(first.environment().keySet());
        return new ExecCommand(words, planned.tail(), planned.trailing(), environment);
    }
}
