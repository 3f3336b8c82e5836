package consul.launcher.common.protocol;

import com.fasterxml.jackson.databind.JsonNode;
import consul.launcher.common.log.Log;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/// One line between the launcher and its operator.
public sealed interface Message {

    /// The operator's first message: the facts that it can't read from its environment.
    ///
    /// @param variables the agent's address and data directory, and the cluster settings that follow from the
    ///     agent's configuration
    /// @param nodeId the agent's `-node-id`, if it has that flag
    /// @param clockOrigin of the launcher's [SteadyClock], so that both processes have the same time
    record Assignment(
            Map<String, String> variables,
            Optional<String> instanceId,
            Optional<String> region,
            Optional<String> nodeId,
            ServerSetup server,
            Instant clockOrigin)
            implements Message {}

    /// What a new server's operator needs to bootstrap or restore a cluster.
    ///
    /// @param waitsForEarlierCluster whether the server has the safeguard "wait before a bootstrap"
    /// @param isSecondary whether another datacenter is the primary one
    record ServerSetup(int rpcPort, boolean waitsForEarlierCluster, boolean isSecondary) {
        /// For an operator that only searches for servers.
        public static final ServerSetup NONE = new ServerSetup(0, false, false);
    }

    /// Asks for one step of a duty.
    ///
    /// @param earlierCalls how many calls there were for the same need, including those to an earlier operator
    ///     process
    /// @param logCompleteAt when this server's raft log was last known to be complete
    /// @param notes the notes from the duty's last reply
    record Call(Duty duty, Need need, int earlierCalls, Optional<Instant> logCompleteAt, JsonNode notes)
            implements Message {}

    /// @param notes what the duty must remember. The launcher keeps them for the next operator
    record Reply(Duty duty, Next next, JsonNode notes) implements Message {}

    /// A fault that any duty may find. The launcher logs it, because only the launcher knows what earlier operator
    /// processes have already reported.
    sealed interface FaultReport extends Message {

        /// Warns of a new fault, and logs when a topic's faults are fixed.
        default void logIfNew(Log log) {
            switch (this) {
                case FaultFound found -> log.warnOnce(found.topic(), found.fault(), found.line());
                case FaultGone(String topic, String line) -> log.fixed(topic, line);
            }
        }
    }

    /// @param fault identifies the fault, whatever the wording of the line
    /// @param isTimeout whether a request to AWS got no answer in time
    record FaultFound(String topic, String fault, String line, boolean isTimeout) implements FaultReport {}

    /// The topic has no fault.
    record FaultGone(String topic, String line) implements FaultReport {}

    /// Reports a checked prerequisite to the launcher, which keeps the state of the protections.
    record Observed(Prerequisite.Observation observation) implements Message {}

    record StopConsul() implements Message {}

    /// Starts Consul with its old state.
    record StartAsBefore() implements Message {}

    /// @param hash of the recovery plan whose `peers.json` Consul is to read
    record StartWithPlan(String hash) implements Message {}

    record RestartToBootstrap() implements Message {}

    /// The launcher's answer to a request to stop or start Consul.
    sealed interface Receipt extends Message {}

    record RequestServed() implements Receipt {}

    record RequestFailed(String why) implements Receipt {}

    record Heartbeat() implements Message {}
}
