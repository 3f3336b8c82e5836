package consul.launcher.operator.restore;

import consul.launcher.agent.api.ExpectedNode;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.data.NewServerMark;
import consul.launcher.agent.data.StoredNode;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.agent.servers.Agents;
import consul.launcher.agent.version.ConsulVersion;
import consul.launcher.common.protocol.Message.ServerSetup;
import consul.launcher.host.container.CommandRunner;
import consul.launcher.operator.evidence.RecoveryFacts;
import consul.launcher.operator.restore.RaftSeed.Self;
import consul.launcher.operator.snapshot.ConsulAnswers;
import consul.launcher.operator.store.StoreOwner.Server;
import java.io.IOException;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;

/// Finds out who this server is in raft. Without a leader the agent may deny the launcher's token, and Consul's files
/// are read instead.
public record OwnServer(Agents agents, ExpectedNode node, ServerSetup setup, CommandRunner runner) {

    Self identify(RecoveryFacts facts) throws IOException {
        Optional<Instant> emptySince = new NewServerMark(node.dataDirectory()).read();
        if (facts.self().isPresent()) {
            AgentReport self = facts.self().get();
            String name = facts.instanceId().orElse(self.agent().nodeName());
            var server = new Server(self.raftId(), name, self.address(), emptySince);
            return new Self(server, self.agent().datacenter(), self.agent().version());
        }
        String datacenter = ConsulAnswers.value(agents.datacenter(), "for its datacenter");
        Optional<String> id = node.id();
        Optional<String> host = new StoredNode(node.dataDirectory(), node.given()).advertisedHost();
        if (id.isEmpty() || host.isEmpty()) {
            throw new IOException("neither the agent nor its files say which id and address it has: give the launcher"
                    + " a token that works without a leader");
        }
        String address = Member.hostAndPort(host.get(), setup.rpcPort());
        String name = facts.instanceId().orElse(address);
        var server = new Server(id.get().toLowerCase(Locale.ROOT), name, address, emptySince);
        return new Self(server, datacenter, ConsulVersion.askOrNewest(runner).toString());
    }
}
