package consul.launcher.testkit;

import static consul.launcher.testkit.Unchecked.io;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// What must hold of a running cluster with ACLs and TLS. A check that fails throws an AssertionError.
public record SecureChecks(LocalCluster cluster, String managementToken) {

    private static final int OK = 200;
    private static final int FORBIDDEN = 403;

    /// @param freeAddress for a server with a foreign certificate
    public void runAll(String freeAddress) {
        cluster.useToken(managementToken);
        cluster.awaitFormed();
        applicationRegistersAndResolves();
        requestsWithoutTokenAreRefused();
        LocalAgent server = first(LocalAgent.Role.SERVER);
        LocalCluster.until("the server to be ready", server::isReady);
        cluster.ask(server, "snapshot", "save").exits(0);
        noSecretIsShown();
        foreignServerGetsNoVote(freeAddress);
    }

    public void requestsWithoutTokenAreRefused() {
        for (LocalAgent agent : cluster.running()) {
            requireRefused(agent, "/v1/kv/without-a-token", "value");
            requireRefused(agent, "/v1/agent/maintenance?enable=false", "");
        }
        requireRefused(first(LocalAgent.Role.SERVER), "/v1/agent/service/register", "{\"Name\": \"web\"}");
    }

    private static void requireRefused(LocalAgent agent, String path, String body) {
        int status = agent.as("").put(path, body);
        require(status == FORBIDDEN, agent + " answers " + path + " without a token with " + status);
    }

    /// Registers a service at the client without a token, and looks it up by DNS.
    public void applicationRegistersAndResolves() {
        LocalAgent client = first(LocalAgent.Role.CLIENT).as("");
        String name = "web-" + System.nanoTime();
        String service = "{\"Name\": \"" + name + "\", \"Port\": 80}";
        LocalCluster.until("an application to register", () -> client.put("/v1/agent/service/register", service) == OK);
        String address = client.spec().address();
        LocalCluster.until("DNS to answer", () -> Dns.resolve(name, client).equals(Optional.of(address)));
    }

    /// Looks at each agent's log, plan and arguments, and at the files in its configuration that others can read.
    public void noSecretIsShown() {
        Map<String, String> secrets =
                new TreeMap<>(first(LocalAgent.Role.SERVER).environment());
        secrets.keySet().removeIf(name -> !name.matches("CONSUL_(ACL_.*_TOKEN|ENCRYPT|TLS_KEY)"));
        for (LocalAgent agent : cluster.running()) {
            String shown = shownBy(agent).replace("-", "");
            secrets.forEach((name, value) -> {
                String part = value.lines()
                        .filter(line -> !line.startsWith("-----"))
                        .findFirst()
                        .orElseThrow();
                require(!shown.contains(part.replace("-", "")), agent + " shows " + name);
            });
        }
    }

    private String shownBy(LocalAgent agent) {
        StringBuilder shown = new StringBuilder(agent.log());
        String role = "-server=" + (agent.spec().role() == LocalAgent.Role.SERVER);
        shown.append(cluster.ask(agent, "plan", "agent", role).exits(0));
        agent.processes("consul").forEach(process -> shown.append(process.info()));
        for (Path file :
                Unchecked.tree(Path.of(String.valueOf(agent.environment().get("CONSUL_CONFIG_DIR"))))) {
            String mode = PosixFilePermissions.toString(io(() -> Files.getPosixFilePermissions(file)));
            if (Files.isRegularFile(file) && !mode.endsWith("------")) {
                shown.append(Unchecked.read(file));
            }
        }
        return shown.toString();
    }

    /// Starts a server that has every secret but the right certificate. Only a server that follows the leader is
    /// ever promoted.
    private void foreignServerGetsNoVote(String address) {
        LocalAgent server = first(LocalAgent.Role.SERVER);
        Map<String, String> variables = new TreeMap<>(server.environment());
        variables.keySet().removeIf(name -> !name.matches("CONSUL_(ACL_.*|TLS_.*|ENCRYPT)"));
        variables.putAll(ClusterSecrets.certificates(cluster));
        LocalAgent foreign = cluster.start(LocalAgent.Spec.server("i-0ff00000000000001", address), variables);
        server.awaitStatus(foreign.spec().id(), "alive");
        Pattern refusal = Pattern.compile(Pattern.quote(address + ":8300") + ".*(x509|certificate)");
        LocalCluster.until(
                "a server to refuse the foreign certificate",
                () -> cluster.running().stream()
                        .anyMatch(agent -> !agent.equals(foreign)
                                && refusal.matcher(agent.log()).find()));
        String raft = server.get("/v1/operator/raft/configuration").orElseThrow();
        Pattern voter = Pattern.compile(Pattern.quote(address + ":8300") + "[^}]*\"Voter\":true");
        require(!voter.matcher(raft).find(), "the foreign server is a voter: " + raft);
        require(foreign.leader().isEmpty(), "the foreign server follows the leader");
        foreign.kill();
    }

    private LocalAgent first(LocalAgent.Role role) {
        return cluster.running().stream()
                .filter(agent -> agent.spec().role() == role)
                .findFirst()
                .orElseThrow();
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new AssertionError(otherwise);
        }
    }
}
