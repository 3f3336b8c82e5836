package consul.launcher.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.mockec2.Ec2Mock;
import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Unchecked;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/// Plays one row of [DropInConsulIT], in a network without a way out. Agents share that network, so each of several
/// binds to an address of its own; the network mode is what the task's metadata says.
///
/// @param line the servers' variables and command, as a line of shell
record DropInSetup(Place place, Metadata metadata, Ec2Access ec2, int servers, Circumstance circumstance, String line) {
    static final String VALUE = "written";

    /// Takes the test kit's settings away, so that only the row's own are left.
    private static final String ENTRYPOINT = """
            #!/usr/bin/env bash
            unset CONSUL_LOCAL_CONFIG CONSUL_RETRY_JOIN CONSUL_SERVER BOOTSTRAP_EXPECT $UNSET
            agent() { exec "$LAUNCHER" run agent "$@"; }
            BY_TAG='provider=aws region=eu-central-1 tag_key=Role tag_value=consul'
            ADDRESSES='127.0.0.1 127.0.0.2 127.0.0.3'
            JOIN_ADDRESSES=$(printf ' -retry-join=%s' $ADDRESSES)
            """;

    /// `DOCKER` is an EC2 instance without ECS. The last four are ECS tasks.
    enum Place {
        LAPTOP,
        DOCKER,
        HOST,
        BRIDGE,
        AWSVPC,
        FARGATE
    }

    enum Metadata {
        NONE("off"),
        V1("v1"),
        V2("v2"),
        /// Both versions are allowed, but the session token never arrives.
        HOP_LIMIT("both");

        private final String ofMock;

        Metadata(String ofMock) {
            this.ofMock = ofMock;
        }
    }

    enum Ec2Access {
        ALLOWED,
        DENIED,
        SILENT
    }

    /// The last three say what runs on one more instance with the servers' tag and autoscaling group.
    enum Circumstance {
        NOTHING,
        JOIN_BY_HAND,
        /// A server's task is replaced, and loses its data directory.
        NO_VOLUME,
        NO_AGENT,
        CLIENT,
        TLS_CLIENT
    }

    /// Prints the value that it has written and read.
    ///
    /// @param args the row, the directory of [Ec2Names], and one for the agents
    public static void main(String[] args) {
        String[] cells = args[0].split(" +\\| ", -1);
        var setup = new DropInSetup(
                Place.valueOf(cells[0]),
                Metadata.valueOf(cells[1]),
                Ec2Access.valueOf(cells[2]),
                Integer.parseInt(cells[3]),
                Circumstance.valueOf(cells[4]),
                cells[5]);
        var names = new Ec2Names(Path.of(args[1]));
        try (LocalCluster cluster = LocalCluster.ofBuiltLauncher(Path.of(args[2]), List.of(), names.mock())) {
            System.out.println(setup.play(cluster, setup.variables(cluster, names)));
        }
    }

    private String play(LocalCluster cluster, Map<String, String> variables) {
        createInstances(cluster.ec2());
        for (int number = 1; number <= servers; number++) {
            start(cluster, number, variables, line);
        }
        switch (circumstance) {
            case NOTHING, NO_AGENT -> {}
            case JOIN_BY_HAND -> cluster.agents().forEach(server -> put(server, "/v1/agent/join/127.0.0.1"));
            case NO_VOLUME -> {
                LocalAgent old = cluster.agents().getLast();
                put(old, "/v1/kv/earlier");
                old.stop();
                Unchecked.delete(old.data());
                start(cluster, servers, variables, line);
            }
            case CLIENT, TLS_CLIENT -> {
                variables.keySet().removeAll(ClusterSecrets.SERVERS_ONLY);
                start(cluster, servers + 1, variables, "TAG_KEY=Role TAG_VALUE=consul agent");
            }
        }
        cluster.running().forEach(agent -> put(agent, "/v1/kv/key"));
        LocalAgent last = cluster.agents().getLast();
        last.awaitPeers(servers);
        return LocalCluster.value(last::logTail, () -> last.get("/v1/kv/key?raw"));
    }

    private static void put(LocalAgent agent, String path) {
        LocalCluster.until(agent::log, () -> !agent.process().isAlive() || agent.put(path, VALUE) == 200);
        assertTrue(agent.process().isAlive(), agent::log);
    }

    private Map<String, String> variables(LocalCluster cluster, Ec2Names names) {
        Map<String, String> variables = new TreeMap<>();
        if (place == Place.LAPTOP) {
            return variables;
        }
        // In this namespace the API's real names lead to the mock.
        variables.put("NO_PROXY", "*");
        variables.put("SSL_CERT_FILE", names.certificate());
        variables.put("AWS_CA_BUNDLE", names.certificate());
        variables.put("AWS_CONTAINER_CREDENTIALS_FULL_URI", cluster.apiEndpoint() + "/ecs/credentials");
        if (metadata == Metadata.HOP_LIMIT) {
            variables.put("AWS_METADATA_SERVICE_TIMEOUT", "4");
        }
        if (circumstance == Circumstance.TLS_CLIENT) {
            variables.putAll(ClusterSecrets.certificates(cluster));
        }
        return variables;
    }

    private void createInstances(Ec2Mock mock) {
        boolean sharesGroup =
                EnumSet.range(Circumstance.NO_AGENT, Circumstance.TLS_CLIENT).contains(circumstance);
        int instances = sharesGroup ? servers + 1 : servers;
        for (int number = 1; number <= instances; number++) {
            LocalAgent.Spec spec = instance(number);
            String tags = "tag:Role=consul,tag:aws:autoscaling:groupName=ecs";
            mock.command(
                    "launch",
                    "id=%s,address=%s,imds=%s,%s".formatted(spec.id(), spec.address(), metadata.ofMock, tags));
        }
        if (metadata == Metadata.HOP_LIMIT) {
            mock.command("fault", "api=token,hang=true,times=-1");
        }
        switch (ec2) {
            case ALLOWED -> {}
            case DENIED -> mock.command("fault", "api=ec2,code=UnauthorizedOperation,times=-1");
            case SILENT -> mock.command("fault", "api=ec2,hang=true,times=-1");
        }
    }

    private LocalAgent.Spec instance(int number) {
        String id = "i-0d10000000000000" + number;
        String address = "127.0.0." + number;
        return number > servers ? LocalAgent.Spec.client(id, address) : LocalAgent.Spec.server(id, address);
    }

    private void start(LocalCluster cluster, int number, Map<String, String> common, String command) {
        LocalAgent.Spec spec = instance(number);
        Map<String, String> variables = new TreeMap<>(common);
        variables.put("LAUNCHER", cluster.launcher().toString());
        variables.put("UNSET", unset());
        variables.put("NAME", "consul-" + number);
        variables.put("ADDRESS", spec.address());
        task(spec.address()).ifPresent(attributes -> {
            String id = UUID.randomUUID().toString().replace("-", "");
            cluster.ec2().command("task", "id=" + id + "," + attributes);
            variables.put("ECS_CONTAINER_METADATA_URI_V4", cluster.apiEndpoint() + "/ecs/" + id);
        });
        Path script = cluster.share(spec.id()).resolve("entrypoint");
        Unchecked.io(() -> Files.writeString(script, ENTRYPOINT + command));
        Unchecked.io(() -> Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x")));
        cluster.useLauncher(spec, script);
        cluster.start(spec, variables);
    }

    private String unset() {
        String endpoint = place == Place.LAPTOP ? "AWS_EC2_METADATA_SERVICE_ENDPOINT " : "";
        boolean isAlone = servers == 1 && circumstance != Circumstance.NO_AGENT;
        return isAlone ? endpoint + "CONSUL_BIND CONSUL_CLIENT" : endpoint;
    }

    private Optional<String> task(String address) {
        return switch (place) {
            case LAPTOP, DOCKER -> Optional.empty();
            case HOST -> Optional.of("network=host");
            case BRIDGE -> Optional.of("network=bridge,address=172.17.0.2");
            case AWSVPC -> Optional.of("network=awsvpc,address=" + address);
            case FARGATE -> Optional.of("network=awsvpc,launch-type=FARGATE,address=" + address);
        };
    }
}
