package consul.launcher.cluster;

import consul.launcher.common.json.Json;
import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.Unchecked;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.TreeMap;

/// A server and a client with ACLs and TLS, and a standby for that client.
abstract class WithStandby extends WithSnapshots {

    static final int CLIENT = 4;

    /// Returns the client.
    LocalAgent startCluster() {
        prepare("");
        variables.remove("CONSUL_SNAPSHOT_URL");
        variables.putAll(ClusterSecrets.all(cluster));
        cluster.useToken(variables.getOrDefault(ClusterSecrets.MANAGEMENT, ""));
        LocalAgent server = ready(startServer(1));
        variables.put("CONSUL_LEAVE", "with-instance");
        variables.put("PATH", wrapConsul() + ":" + server.environment().get("PATH"));
        return ready(startClient(CLIENT));
    }

    /// Returns the directory of a `consul` that implements [#pauseNextLauncher].
    private Path wrapConsul() {
        Path programs = cluster.share("programs");
        String script = """
                #!/bin/sh
                if [ "$1" = agent ] && rm '%s' 2>/dev/null; then
                    kill -STOP "$PPID"
                fi
                exec '%s' "$@"
                """.formatted(pauseFile(), cluster.consul().binary());
        Path wrapper = Unchecked.io(() -> Files.writeString(programs.resolve("consul"), script));
        Unchecked.io(() -> Files.setPosixFilePermissions(wrapper, PosixFilePermissions.fromString("rwxr-xr-x")));
        return programs;
    }

    /// The next launcher that starts Consul is paused from then on, until it gets CONT.
    void pauseNextLauncher() {
        Unchecked.io(() -> Files.createFile(pauseFile()));
    }

    private Path pauseFile() {
        return directory.resolve("pause");
    }

    /// Returns when the standby has asked the client. It joins by tag, so it logs the servers then.
    LocalAgent startStandby(LocalAgent client) {
        Map<String, String> ofStandby = new TreeMap<>(variables);
        ofStandby.keySet().removeAll(ClusterSecrets.SERVERS_ONLY);
        ofStandby.put("CONSUL_STANDBY", "true");
        ofStandby.put("CONSUL_LOCAL_CONFIG", "{}");
        int logged = client.log().length();
        LocalAgent standby = cluster.start(client.spec(), ofStandby);
        Eventually.until(
                standby::logTail, () -> standby.log().substring(logged).contains("the servers for a takeover are"));
        return standby;
    }

    /// Returns the standby, once it runs in the client's place.
    LocalAgent takeOver(LocalAgent client) {
        LocalAgent standby = startStandby(client);
        client.stop();
        return ready(standby);
    }

    /// Returns the next client, once the standby has ended.
    LocalAgent handBack(LocalAgent standby) {
        LocalAgent client = startClient(CLIENT);
        standby.process().await();
        return client;
    }

    /// Waits until the agent is ready, and has finished any handover.
    static LocalAgent ready(LocalAgent agent) {
        Eventually.until(agent::logTail, () -> agent.isReady() && agent.leader().isPresent());
        Eventually.until("the handover's end", () -> !hasCopies(agent));
        return agent;
    }

    static boolean hasCopies(LocalAgent agent) {
        Path launcher = agent.data().resolve("launcher");
        return Files.exists(launcher)
                && Unchecked.list(launcher).stream()
                        .anyMatch(file -> file.getFileName().toString().startsWith("check-"));
    }

    /// Repeats an application's request until Consul acknowledges it.
    ///
    /// @param path below `/v1/agent/`
    static void request(LocalAgent agent, String path, String body) {
        Eventually.until(agent::logTail, () -> agent.as("").put("/v1/agent/" + path, body) == 200);
    }

    /// Two fields of each of the agent's `checks` or `services`.
    static Map<String, String> listed(LocalAgent agent, String kind, String key, String value) {
        Map<String, String> fields = new TreeMap<>();
        Json.objectOrMissing(agent.get("/v1/agent/" + kind).orElseThrow())
                .forEach(each ->
                        fields.put(each.path(key).asText(), each.path(value).asText()));
        return fields;
    }
}
