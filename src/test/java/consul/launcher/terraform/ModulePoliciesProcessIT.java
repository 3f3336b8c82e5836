package consul.launcher.terraform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The module's IAM policies against what launcher, Consul and ECS ask of AWS.
@Tag("slow")
final class ModulePoliciesProcessIT {

    /// Consul's own call, for `-retry-join provider=aws`. A client's launcher makes no other.
    private static final String JOIN = "ec2:DescribeInstances";

    private static final String READ_SECRET = "secretsmanager:GetSecretValue";

    private final AppliedModule module = AppliedModule.get();

    @Test
    void serversMayMakeEachCallOfTheProductAndNoOther() {
        RolePolicy role = RolePolicy.of(module, "server", "task");
        Set<String> needed = new TreeSet<>(AwsCalls.actions());
        needed.add(JOIN);

        assertEquals(needed, role.actions());
        for (String action : needed) {
            String resource = resourceOf(action);
            assertTrue(role.allows(action, resource), action + " on " + resource);
            if (!resource.equals("*")) {
                assertFalse(role.allows(action, resource.replace("consul", "other")), action + " on others' resources");
            }
        }
    }

    @Test
    void clientsMayOnlyFindServers() {
        RolePolicy role = RolePolicy.of(module, "client", "task");

        assertEquals(Set.of(JOIN), role.actions());
        assertTrue(role.allows(JOIN, "*"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"server", "client"})
    void ecsMayReadEachSecretOfATask(String agent) {
        RolePolicy role = RolePolicy.of(module, agent, "execution");

        for (String variable : module.secretSources(agent).keySet()) {
            assertTrue(role.allows(READ_SECRET, secretArn(agent, variable)), variable);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"task", "execution"})
    void clientsCannotReadTheServersSecretsOrSnapshots(String kind) {
        RolePolicy role = RolePolicy.of(module, "client", kind);
        String environment = module.environment("client").toString();

        for (String variable : List.of("CONSUL_ACL_MANAGEMENT_TOKEN", "CONSUL_TLS_KEY")) {
            assertFalse(role.allows(READ_SECRET, secretArn("server", variable)), variable);
            assertFalse(environment.contains(module.variable("server", variable)), variable);
        }
        assertFalse(role.allows("s3:GetObject", resourceOf("s3:GetObject")));
    }

    private String secretArn(String agent, String variable) {
        return Objects.requireNonNull(module.secretSources(agent).get(variable)).replaceFirst(":::.*", "");
    }

    /// What IAM checks an action against, for a server with the module's environment.
    private String resourceOf(String action) {
        URI store = URI.create(module.variable("server", "CONSUL_SNAPSHOT_URL"));
        String bucket = "arn:aws:s3:::" + store.getHost();
        return switch (action) {
            case JOIN, "autoscaling:DescribeLifecycleHooks" -> "*";
            case "autoscaling:CompleteLifecycleAction", "autoscaling:RecordLifecycleActionHeartbeat" ->
                "arn:aws:autoscaling:eu-central-1:123456789012:autoScalingGroup:id:autoScalingGroupName/"
                        + module.variable("server", "CONSUL_AUTOSCALING_GROUP");
            case "s3:ListBucket" -> bucket;
            case "s3:GetObject", "s3:PutObject", "s3:DeleteObject" -> bucket + store.getPath() + "/name";
            default -> throw new AssertionError("name the resource of " + action + " here");
        };
    }
}
