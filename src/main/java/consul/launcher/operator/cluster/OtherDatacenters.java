package consul.launcher.operator.cluster;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.agent.servers.Agents;
import consul.launcher.operator.aws.DescribeInstancesResult.Instances;
import consul.launcher.operator.aws.Ec2Instance;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Finds the agents of other datacenters, whose instances may carry the same tag. Consul keeps them out of this
/// datacenter's gossip pool, so they hold none of its raft data.
///
/// @param self the local agent's answer
public record OtherDatacenters(Agents agents, Optional<AgentReport> self) {

    /// The addresses whose agents report another datacenter. An agent that has refused the launcher's token is asked
    /// again without a token.
    ///
    /// @param answers by address
    Set<String> among(Map<String, ApiAnswer<AgentReport>> answers, Duration within) {
        Map<String, String> datacenters = new HashMap<>();
        Set<String> refusing = new HashSet<>();
        answers.forEach((address, answer) -> {
            switch (answer) {
                case Ok(AgentReport report) ->
                    datacenters.put(address, report.agent().datacenter());
                case ApiAnswer.Unreachable<?> _ -> {}
                case Failed<?> _ -> refusing.add(address);
            }
        });
        datacenters.putAll(agents.datacenters(refusing, within));
        return outsideOwn(datacenters);
    }

    /// Asks the running instances that gossip doesn't show, and leaves out those of other datacenters.
    public Instances leaveOut(Instances tagged, List<Member> members, Duration within) {

        MemberIndex inGossip = MemberIndex.ofAlive(members);
        List<String> addresses = tagged.all().stream()
                .filter(instance -> isRunning(instance) && !inGossip.has(instance))
                .flatMap(instance -> instance.primaryAddress().stream())
                .toList();
        return without(tagged, outsideOwn(agents.datacenters(addresses, within)));
    }

    /// Without the instances that run at these addresses.
    static Instances without(Instances tagged, Set<String> addresses) {

        return new Instances(tagged.all().stream()
                .filter(instance -> !runsAtAny(instance, addresses))
                .toList());
    }

    private static boolean runsAtAny(Ec2Instance instance, Set<String> addresses) {
        return isRunning(instance) && instance.isAtAny(addresses);
    }

    private static boolean isRunning(Ec2Instance instance) {
        return instance.state() == Ec2Instance.State.RUNNING;
    }

    /// Empty while the local agent's datacenter isn't known.
    private Set<String> outsideOwn(Map<String, String> datacenters) {
        if (datacenters.isEmpty()) {
            return Set.of();
        }
        ApiAnswer<String> name = self.isPresent() ? new Ok<>(self.get().agent().datacenter()) : agents.datacenter();
        if (!(name instanceof Ok(String own))) {
            return Set.of();
        }
        Set<String> addresses = new HashSet<>(datacenters.keySet());
        addresses.removeIf(address -> own.equals(datacenters.get(address)));
        return Collections.unmodifiableSet(addresses);
    }
}
