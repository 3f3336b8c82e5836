package consul.launcher.examples;

import static consul.launcher.testkit.Unchecked.io;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import consul.launcher.contract.Needs;
import consul.launcher.testkit.Command;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What cluster.yaml creates for the values of its parameters `Acl`, `Tls` and `StandbyClient`.
@Tag("slow")
@Needs({"botocore.py", "yaml.py", "npm"})
final class SecureTemplateProcessIT {

    private static final String TEMPLATE = "docs/examples/cluster.yaml";
    private static final List<String> CONTAINER_SETTINGS =
            List.of("Environment", "HealthCheck", "LogConfiguration", "RestartPolicy", "StopTimeout");

    /// With a policy, a newer AMI or other user data would replace instances while the same update deploys tasks.
    @Test
    void leavesReplacingInstancesToARefresh() {
        assertFalse(resources(TEMPLATE).get("ServerGroup").has("UpdatePolicy"));
    }

    @Test
    void replacesNoInstanceOfAnExistingStack() {
        JsonNode existing = resources("src/test/resources/formats/2/cluster.yaml");

        assertEquals(withoutHarmlessSettings(existing), withoutHarmlessSettings(resources(TEMPLATE)));
    }

    /// A change of these is an ordinary deployment, or touches nothing that runs.
    private static JsonNode withoutHarmlessSettings(JsonNode stack) {
        for (JsonNode containers : stack.findValues("ContainerDefinitions")) {
            containers.forEach(container -> ((ObjectNode) container).remove(CONTAINER_SETTINGS));
        }
        stack.withObject("/ServerGroup/Properties").remove("InstanceMaintenancePolicy");
        stack.withObject("/ServerGroup").remove("UpdatePolicy");
        // A new version of the launch template applies only to later instances, since the group has no UpdatePolicy.
        stack.withObject("/ServerTemplate/Properties/LaunchTemplateData").remove("BlockDeviceMappings");
        stack.withObject("/ServerTask").remove("UpdateReplacePolicy");
        stack.withObject("/ClientTask").remove("UpdateReplacePolicy");
        stack.withObject("/ServerRole/Properties").remove("Policies");
        stack.withObject("/SnapshotBucket/Properties").remove("LifecycleConfiguration");
        stack.findParents("AssumeRolePolicyDocument")
                .forEach(role -> ((ObjectNode) role).remove("AssumeRolePolicyDocument"));
        ((ObjectNode) stack).remove("SessionPolicy");
        return stack;
    }

    @Test
    void endsAServersInstanceBeforeItLaunchesTheNext() {
        JsonNode policy = resources(TEMPLATE).at("/ServerGroup/Properties/InstanceMaintenancePolicy");

        assertEquals(100, policy.path("MaxHealthyPercentage").asInt());
        assertEquals(66, policy.path("MinHealthyPercentage").asInt());
    }

    @Test
    void addsAStandbyThatIsDeployedAfterTheClientsAndChangesNothingElse() {
        ObjectNode with = (ObjectNode) resources(TEMPLATE, "StandbyClient=on");
        JsonNode service = with.remove("StandbyClientService");
        with.remove("StandbyClientTask");

        assertEquals("ClientService", service.path("DependsOn").asText());
        assertEquals(resources(TEMPLATE, "StandbyClient=off"), with);
    }

    @Test
    void givesTheStandbyTheClientsSettingsAndSecrets() {
        JsonNode stack = resources(TEMPLATE, "StandbyClient=on", "Acl=deny", "Tls=all");
        String standby = stack.at("/StandbyClientTask/Properties").toString();

        String asClient = standby.replace("client-standby", "client")
                .replace("{\"Name\":\"CONSUL_STANDBY\",\"Value\":\"true\"},", "")
                .replace(
                        "\"CMD-SHELL\",\"consul-launcher ready || consul-launcher health\"",
                        "\"CMD\",\"consul-launcher\",\"health\"");

        assertEquals(stack.at("/ClientTask/Properties").toString(), asClient);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            allow | off      | GossipKey AgentToken DefaultToken    | ManagementToken
            off   | none     | GossipKey                            | Ca Server
            off   | outgoing | GossipKey Ca                         | Server
            deny  | all      | GossipKey AgentToken DefaultToken Ca | ManagementToken Server
            """)
    void givesEachAgentItsSecretsAndNoOthers(String acl, String tls, String ofAll, String ofServers) {
        JsonNode stack = resources(TEMPLATE, "Acl=" + acl, "Tls=" + tls, "TlsCaSecret=Ca", "TlsServerSecret=Server");

        assertSecrets(stack, "ClientTask", ofAll);
        assertSecrets(stack, "ServerTask", ofAll + " " + ofServers);
        assertEquals(acl, valueOrOff(stack, "ClientTask", "CONSUL_ACL_POLICY"));
        assertEquals(acl, valueOrOff(stack, "ServerTask", "CONSUL_ACL_POLICY"));
        assertEquals(tls, valueOrOff(stack, "ServerTask", "CONSUL_TLS_VERIFY"));
    }

    private static void assertSecrets(JsonNode stack, String task, String names) {
        Set<String> given = new TreeSet<>();
        for (String source : stack.get(task).findValuesAsText("ValueFrom")) {
            given.add(source.replaceFirst(":.*", ""));
        }
        assertEquals(Set.of(names.split(" ", -1)), given, task);

        String role =
                stack.get(task).at("/Properties/ExecutionRoleArn/Fn::GetAtt/0").asText();
        Set<String> readable = new TreeSet<>();
        for (JsonNode resource : stack.get(role).findValues("Resource")) {
            if (resource.isArray()) {
                resource.forEach(each -> readable.add(each.asText()));
            } else {
                readable.add(resource.asText());
            }
        }
        assertEquals(given, readable, role);
    }

    private static String valueOrOff(JsonNode stack, String task, String name) {
        for (JsonNode variable : stack.get(task).findValue("Environment")) {
            if (variable.get("Name").asText().equals(name)) {
                return variable.get("Value").asText();
            }
        }
        return "off";
    }

    private static JsonNode resources(String template, String... parameters) {
        String json = Command.of("bin/lib/check-examples", template, "resources", parameters)
                .allowingDownloads()
                .run(Duration.ofMinutes(5))
                .exits(0)
                .stdout();
        return io(() -> new ObjectMapper().readTree(json));
    }
}
