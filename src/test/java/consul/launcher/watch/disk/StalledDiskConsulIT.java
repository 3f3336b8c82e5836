package consul.launcher.watch.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.contract.NeedsRoot;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Subnet;
import consul.launcher.testkit.WithStallingServers;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A leader whose disk stalls, with ACLs and TLS.
@Tag("slow")
@NeedsRoot
final class StalledDiskConsulIT extends WithStallingServers {

    @BeforeEach
    void prepare() {
        mountDisks();
        variables.putAll(secrets());
    }

    @Test
    void givesWayWhileItsLogBlocksAndVotesAgainAfterwards() {
        variables.put("CONSUL_DISK_STALL_TIMEOUT", "20s");
        pipeLogs();
        form();
        awaitWrite("before");
        String reader = blockLog(leader);
        blockGossip();

        diskOf(leader).stall();
        awaitWrite("during");
        diskOf(leader).resume();
        Running.send("CONT", reader);

        leader.awaitLog("Consul no longer waits for this server's disk");
        cluster.awaitVoter(leader);
        awaitHealth(leader);
        for (String key : List.of("before", "during")) {
            LocalCluster.until(
                    leader::logTail,
                    () -> leader.get("/v1/kv/" + key + "?stale").isPresent());
        }
    }

    @Test
    void givesWayWithoutTheVariableIfAHookHoldsItsInstance() {
        formWithTerminationHook();
        String instance = leader.spec().id();

        diskOf(leader).stall();
        assertEquals(0, followers.getFirst().put("/v1/kv/hangs", "value"));
        cluster.ec2().command("notice", "kind=autoscaling,id=" + instance);
        awaitWrite("during");

        leader.awaitLog("the other servers elect (the instance is being terminated)");
        assertTrue(cluster.ec2().groupWaitsFor(instance));
        diskOf(leader).resume();
        leader.awaitLog("completed: this server has left the cluster");
    }

    /// The leader logs a new member while it holds the lock of its members.
    private void blockGossip() {
        String address = Subnet.reserve().address(21);
        Command client = cluster.consul()
                .command(
                        List.of(
                                "agent",
                                "-bind=" + address,
                                "-client=" + address,
                                "-data-dir=" + cluster.share("client")),
                        List.of(
                                "-encrypt=" + variables.get("CONSUL_ENCRYPT"),
                                "-retry-join=" + leader.spec().address()));
        try (Running joining = client.start()) {
            LocalCluster.until(
                    joining::toString,
                    () -> leader.get("/v1/operator/raft/configuration?stale", 200, 3000)
                            .isEmpty());
        }
    }

    private void formWithTerminationHook() {
        cluster.ec2().command("group", "name=servers,termination=leave,timeout=120");
        for (LocalAgent.Spec server : instances) {
            cluster.ec2()
                    .command("launch", server.instance() + ",tag:Role=consul,tag:aws:autoscaling:groupName=servers");
        }
        variables.put("AWS_ENDPOINT_URL_AUTO_SCALING", cluster.apiEndpoint());
        variables.put("CONSUL_TERMINATION_HOOK", "leave");
        form();
    }

    private void awaitWrite(String key) {
        LocalCluster.until(
                () -> "a write; the first leader says:\n" + leader.logTail(),
                () -> followers.getFirst().put("/v1/kv/" + key, "value", 3000) == 200);
    }
}
