package consul.launcher.cli.doctor;

import static consul.launcher.cli.doctor.MoveFindings.difference;
import static consul.launcher.cli.doctor.MoveFindings.give;

import consul.launcher.agent.api.AgentSelf;
import consul.launcher.agent.api.ExpectedNode;
import consul.launcher.agent.api.RunningConfig;
import consul.launcher.agent.config.ConsulOption;
import consul.launcher.agent.data.StoredNode;
import consul.launcher.common.variable.Problem;
import consul.launcher.host.container.Executables;
import consul.launcher.host.container.RaftStoreLock;
import consul.launcher.start.context.LauncherContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Compares who a running agent is with who it would be by a launch plan: role, datacenter, name, id and data.
///
/// @param data the plan's data directory. Containers may mount one volume at different paths, so its files are
///     compared, and not its path
record IdentityComparison(LauncherContext context, PlannedSettings planned, Path data, MoveFindings findings) {

    /// The host name that Docker gives a container with a network of its own.
    private static final Pattern CONTAINER_ID = Pattern.compile("[0-9a-f]{12}");

    void run(RunningConfig running) {
        AgentSelf self = running.self();
        compareRole(self.server());
        compareDatacenter(self.datacenter());
        compareName(self.nodeName());
        if (!holdsDataOf(self)) {
            reportMissingData("the directory that it has at " + running.dataDirectory());
            return;
        }
        compareId(self.nodeId());
        if (self.server()) {
            checkThatDataIsNoCopy(running.dataDirectory());
        }
    }

    /// For an agent that doesn't say who it is. Each agent with a data directory keeps serf's file there.
    void compareByData() {
        if (Files.notExists(data.resolve("serf/local.snapshot"))) {
            reportMissingData("its data directory");
        } else if (!planned.isServer() && new StoredNode(data, Optional.empty()).hasRaftData()) {
            findings.losses()
                    .add(new Problem(data + " has a server's data, but the agent would be a client", give("-server")));
        }
    }

    void compareDatacenter(String now) {
        String then = planned.withFlags().datacenter();
        if (!then.equals(now)) {
            findings.losses().add(difference("the datacenter is", now, then, give("-datacenter=" + now)));
        }
    }

    private void compareRole(boolean isServer) {
        if (isServer && !planned.isServer()) {
            findings.losses().add(difference("the agent is", "a server", "a client", give("-server")));
        } else if (!isServer && planned.isServer()) {
            String remedy = "to keep it, remove -server, and CONSUL_SERVER";
            findings.losses().add(difference("the agent is", "a client", "a server", remedy));
        }
    }

    private void compareName(String now) {
        String hostName = context.hostName();
        String then = given(ConsulOption.NODE).orElse(hostName);
        boolean isNamedByUser = planned.withGenerated().value(ConsulOption.NODE).equals(Optional.of(now));
        if (!planned.isServer() && !isNamedByUser && CONTAINER_ID.matcher(now).matches()) {
            // This container has that host name too if it shares the network, but the next one won't.
            findings.changes()
                    .add(new Problem(
                            "the node name " + now + " is the container's id, and changes with each task. With EC2's"
                                    + " metadata it would be the instance's id",
                            "if the name matters, as for an ACL policy, give -node"));
        } else if (!then.equals(now)) {
            String remedy = now.equals(hostName)
                    ? "to keep the host name, give this flag without a value: -node="
                    : give("-node=" + now);
            findings.losses().add(difference("the node name is", now, then, remedy));
        }
    }

    private void compareId(String now) {
        String then = given(ConsulOption.NODE_ID).or(this::storedId).orElse("a new one");
        if (!then.equalsIgnoreCase(now)) {
            findings.losses().add(difference("the node id is", now, then, give("-node-id=" + now)));
        }
    }

    /// With `-node-id` Consul neither reads nor writes the file `node-id`. Then only serf's file shows the agent.
    private boolean holdsDataOf(AgentSelf self) {
        var stored = new StoredNode(data, Optional.empty());
        if (self.server() && !stored.hasRaftData()) {
            return false;
        }
        if (storedId().filter(self.nodeId()::equalsIgnoreCase).isPresent()) {
            return true;
        }
        boolean mayIgnoreFile =
                storedId().isEmpty() || given(ConsulOption.NODE_ID).isPresent();
        return mayIgnoreFile && stored.latestNameOf(List.of(self.nodeName())).isPresent();
    }

    private void checkThatDataIsNoCopy(String original) {
        if (Executables.find(context.settings().environment(), "flock").isEmpty()) {
            findings.notCompared().add("whether " + data + " is only a copy, since the program flock is missing");
        } else if (RaftStoreLock.lockedFile(data, context.runner()).isEmpty()) {
            findings.losses()
                    .add(new Problem(
                            data + " has only a copy of the running server's data, since no server has locked it",
                            "mount the directory that the server has at " + original + " there"));
        }
    }

    private void reportMissingData(String itsDirectory) {
        findings.losses()
                .add(new Problem(
                        data + " doesn't have the running agent's data, so the agent would start with a new node id,"
                                + " and without what it has stored",
                        "mount " + itsDirectory + " there, or name it in CONSUL_DATA_DIR"));
    }

    private Optional<String> storedId() {
        return new ExpectedNode(Optional.empty(), data).id();
    }

    /// Consul takes an empty value for none.
    private Optional<String> given(ConsulOption option) {
        return planned.withFlags().value(option).map(String::strip).filter(value -> !value.isEmpty());
    }
}
