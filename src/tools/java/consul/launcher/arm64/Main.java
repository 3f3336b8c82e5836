package consul.launcher.arm64;

import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.RealConsul;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// The program behind `bin/arm64-test`: `Main LAUNCHER CONSUL DIRECTORY`. It takes one server with ACLs and TLS from
/// its start to its stop.
public final class Main {

    private static final LocalAgent.Spec SERVER = LocalAgent.Spec.server("i-0a640000000000001", "127.0.64.1");

    private Main() {}

    public static void main(String[] args) {
        Path launcher = Path.of(args[0]);
        Path java = launcher.resolveSibling("runtime/bin/java");
        String properties = Command.of(java, "-XshowSettings:properties", "-version")
                .run()
                .exits(0)
                .stderr();
        check("the JVM is one for aarch64", properties.contains("os.arch = aarch64"));
        var consul = new RealConsul(Path.of(args[1]));
        try (var cluster = new LocalCluster(launcher, consul, Path.of(args[2]), List.of(SERVER.address()))) {
            play(cluster);
        }
        System.out.println("arm64-test: all checks passed");
    }

    private static void play(LocalCluster cluster) {
        Map<String, String> variables = ClusterSecrets.all(cluster);
        variables.put("CONSUL_SNAPSHOT_URL", "file://" + cluster.share("snapshots"));
        LocalAgent server = cluster.start(SERVER, variables);
        await(server, "the launcher reads its name from the metadata", "flag -node=" + SERVER.id());
        await(server, "it starts Consul, and finds it ready", "ready: the agent knows a leader");
        check("it runs in QEMU", !server.processes("qemu-aarch64").isEmpty());
        await(server, "the operator creates the tokens", "created the token of CONSUL_ACL_AGENT_TOKEN");
        await(server, "the operator takes a snapshot", "saved snapshot");
        server.process().signal("HUP");
        await(server, "HUP reaches Consul", "signal=hangup");
        int exitCode = server.stop();
        await(server, "TERM reaches Consul", "signal=terminated");
        check("the exit code is that of a stopped Consul server", exitCode == 1);
    }

    private static void await(LocalAgent server, String claim, String logLine) {
        LocalCluster.until(
                server::log,
                () -> server.log().contains(logLine) || !server.process().isAlive());
        if (!server.log().contains(logLine)) {
            System.out.println(server.log());
        }
        check(claim, server.log().contains(logLine));
    }

    private static void check(String claim, boolean holds) {
        if (!holds) {
            throw new AssertionError("not so: " + claim);
        }
        System.out.println("ok  " + claim);
    }
}
