package consul.launcher.examples;

import static consul.launcher.testkit.Unchecked.list;
import static consul.launcher.testkit.Unchecked.read;
import static consul.launcher.testkit.Unchecked.tree;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import consul.launcher.contract.Needs;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.Running.Finished;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Needs({"botocore.py", "yaml.py", "npm"})
final class ExamplesProcessIT {

    private static final Path EXAMPLES = Path.of("docs/examples");

    /// On a new machine the first check installs and fetches what it needs.
    private static final Duration PATIENCE = Duration.ofMinutes(10);

    @TempDir
    private Path directory;

    /// A mistake of each kind that the models can find, then of those that show only between the parts: the file,
    /// what is right, what is wrong, what is told. Also placeholders left, mistyped flags and variables, a client
    /// that can't be a member of the servers' cluster, and a rollback of servers.
    private static final String MISTAKES = """
            server-task.json | "stopTimeout" | "stopTimeOut" | stopTimeOut
            server-task.json | "host", | "hosts", | networkMode
            client-service.json | "DAEMON" | "DEMON" | schedulingStrategy
            server-discovery.json | "A" | "B" | Type
            security-group-ingress.json | "FromPort": 8300 | "FromPort": "8300" | FromPort
            task-role-policy.json | DescribeInstances | DescribeInstance | DescribeInstance
            trust-policy.json | "Principal" | "Resource" | unknown element
            cluster.yaml | MinSize: | MinimumSize: | MinimumSize
            cluster.yaml | AWS::ECS::Service | AWS::ECS::Services | AWS::ECS::Services
            cluster.yaml | MaxSize: {Ref: Servers} | MaxSize: {Ref: Server} | nothing called Server
            cluster.yaml | StopTimeout: 60 | StopTimeout: soon | StopTimeout
            server-service.json | "minimumHealthyPercent": 66 | "minimumHealthyPercent": 67 | of 3 tasks 3 must stay
            server-service.json | "minimumHealthyPercent": 66 | "minimumHealthyPercent": 33 | stops 2 of 3 servers at once
            server-service.json | "desiredCount": 3 | "desiredCount": 5 | BOOTSTRAP_EXPECT is 3
            server-service.json | "taskDefinition": "consul-server" | "taskDefinition": "consul" | no example has the task definition
            client-service.json | "minimumHealthyPercent": 50 | "minimumHealthyPercent": 51 | no deployment ever begins
            client-service.json | "minimumHealthyPercent": 50 | "minimumHealthyPercent": 0 | all instances at once
            client-service.json | not_exists | is_missing | no expression
            cluster.yaml | MinimumHealthyPercent: 66 | MinimumHealthyPercent: 60 | stops 2 of 5 servers at once
            cluster.yaml | Name: CONSUL_STOP_TIMEOUT, Value: 100s | Name: CONSUL_STOP_TIMEOUT, Value: 120s | not below stopTimeout
            cluster.yaml | CONSUL_ACL_AGENT_TOKEN | CONSUL_ACL_AGENT_TOKNE | did you mean CONSUL_ACL_AGENT_TOKEN?
            cluster.yaml | ValueFrom: {Ref: AgentToken} | Value: {Ref: AgentToken} | ValueFrom is missing
            cluster.yaml | Condition: HasAcl | Condition: HasAcls | there is no condition HasAcls
            cluster.yaml | Retries: 10 | Retries: 3 | after 90 s without a leader
            cluster.yaml | SourceVolume: data | SourceVolume: date | no volume date
            server-task.json | "interval": 30 | "interval": 301 | not from 5 to 300
            server-task.json | /consul/data | /consul/date | nothing keeps /consul/data
            server-task.json | secret:consul/gossip | secret:gossip | allow to read
            application-task.json | "containerName": "wait-for-consul" | "containerName": "consul" | no container consul
            application-task.json | "essential": false | "essential": true | must not be essential
            application-task.json | "SUCCESS" | "HEALTHY" | no health check to wait for
            server-task-awsvpc.json | "CONSUL_RETRY_JOIN" | "TAG_KEY" | tag leads to the instances
            server-task.json | role/consul-server | role/ACCOUNT | ACCOUNT stands for your own
            server-task.json | iam::123456789012 | iam::ACCOUNT | ACCOUNT is no account
            client-task.json | 123456789012.dkr | ACCOUNT.dkr | ACCOUNT is no account
            registrator-task.json | ecr.eu-central-1 | ecr.REGION | REGION is no region
            execution-role-policy.json | secretsmanager:eu-central-1 | secretsmanager:eu-central-1a | eu-central-1a is no region
            application-task.json | "awslogs-region": "eu-central-1" | "awslogs-region": "REGION" | REGION is no region
            client-task.json | -datacenter=dc1 | -datacenter=REGION | REGION stands for your own
            server-task.json | "-server" | "-sever" | no flag -sever: did you mean -server?
            client-task.json | -datacenter= | -datacentre= | no flag -datacentre: did you mean -datacenter?
            cluster.yaml | Command: [agent, -server] | Command: [agent, -server, -nod, x] | no flag -nod: did you mean -node?
            cluster.yaml | Command: [agent, -server] | Command: [agent, server] | in the command is no flag
            client-task.json | "TAG_KEY" | "TAG_KYE" | no variable TAG_KYE: did you mean TAG_KEY?
            server-task.json | "CONSUL_ENCRYPT" | "CONSUL_ENCRPYT" | did you mean CONSUL_ENCRYPT?
            client-task.json | "value": "main" | "value": "mian" | the tag consul-cluster=mian isn't that of the servers
            client-task.json | -datacenter=dc1 | -datacenter=eu-west-1 | the datacenter eu-west-1 isn't that of the servers
            client-task.json | gossip-AbCdEf | gossip-AbCdEg | the gossip key
            cluster.yaml | Key: consul-cluster, Value: {Ref: "AWS::StackName"} | Key: consul-cluster, Value: main | no autoscaling group gives its instances the tag
            server-service.json | "rollback": false | "rollback": true | puts an older Consul onto
            server-service-awsvpc.json | "rollback": false | "rollback": true | puts an older Consul onto
            cluster.yaml | Rollback: false | Rollback: true | puts an older Consul onto
            cluster.yaml | DeploymentCircuitBreaker: {Enable: {"Fn::If": [HasCircuitBreaker, true, false]}, Rollback: false} | Alarms: {AlarmNames: [a], Enable: true, Rollback: true} | alarms.rollback puts an older Consul onto
            client-task.json | "restartAttemptPeriod": 60 | "restartAttemptPeriod": 59 | is 59, not from 60 to 1800
            cluster.yaml | RestartAttemptPeriod: 60 | RestartAttemptPeriod: 1801 | is 1801, not from 60 to 1800
            server-task.json | {"enabled": true, "restart | {"restart | Missing required parameter
            cluster.yaml | RestartAttemptPeriod: | RestartPeriod: | RestartPolicy has no property RestartPeriod
            application-task.json | "essential": false | "essential": false, "restartPolicy": {"enabled": true} | is to end, and its restartPolicy
            client-task.json | "50s" | "25s" | with-instance serves for 15 s
            client-task.json | /consul/data | /consul/date | nothing keeps /consul/data
            server-task-awsvpc.json | /consul/data | /consul/date | nothing keeps /consul/data
            client-standby-task.json | consul-launcher ready | false | never healthy
            client-standby-task.json | "enabled": true | "enabled": false | it needs a restartPolicy
            client-standby-task.json | "cpu": 128 | "portMappings": [{"containerPort": 8500}] | remove portMappings
            client-standby-task.json | {"name": "data", "host": {"sourcePath": "/var/lib/consul"}} | {"name": "data"} | the same sourcePath
            """;

    @Test
    void isToldWhatAwsWouldRefuse() throws IOException {
        Map<String, String[]> spoilt = new TreeMap<>();
        for (String row : MISTAKES.lines().toList()) {
            String[] mistake = row.split(" \\| ", -1);
            Path copies = copyOfTheExamples("mistake" + spoilt.size());
            replace(copies.resolve(mistake[0]), mistake[1], mistake[2]);
            spoilt.put(copies.toString(), mistake);
        }

        Finished checked =
                check(EXAMPLES, "check", spoilt.keySet().toArray(String[]::new)).exits(0);

        assertAll(spoilt.entrySet().stream()
                .map(each -> () -> assertTrue(
                        checked.stdout()
                                .lines()
                                .anyMatch(line -> line.startsWith(each.getKey() + ": ")
                                        && line.contains(each.getValue()[0])
                                        && line.contains(each.getValue()[3])),
                        () -> String.join(" | ", each.getValue()))));
        assertFalse(
                checked.stdout().contains(EXAMPLES.toAbsolutePath() + ": "),
                () -> "nothing is wrong with them as they are: " + checked);
    }

    private static void replace(Path file, String right, String wrong) throws IOException {
        String text = Files.readString(file);
        assertTrue(text.contains(right), "nothing to spoil in " + file + ": " + right);
        Files.writeString(file, text.replace(right, wrong));
    }

    /// A client holds no data of an older Consul, so its service may be rolled back.
    @Test
    void allowsARollbackOfClients() throws IOException {
        Path copies = copyOfTheExamples("rollback");
        replace(
                copies.resolve("client-service.json"),
                "\"maximumPercent\": 100",
                "\"maximumPercent\": 100, \"deploymentCircuitBreaker\": {\"enable\": true, \"rollback\": true}");

        check(copies, "check").exits(0);
    }

    /// A sidecar's node ends with its task.
    @Test
    void allowsAClientWithoutAVolumeInAwsvpcMode() throws IOException {
        Files.writeString(directory.resolve("a-task-awsvpc.json"), """
                {"family": "a", "networkMode": "awsvpc", "containerDefinitions": [
                  {"name": "consul", "image": "consul-launcher", "command": ["agent"]}]}
                """);

        check(directory, "check").exits(0);
    }

    @Test
    void limitsTheStopTimeoutOnFargateOnly() throws IOException {
        Path copies = copyOfTheExamples("stop");
        Path task = copies.resolve("server-task-awsvpc.json");
        replace(task, "\"stopTimeout\": 120", "\"stopTimeout\": 300");
        check(copies, "check").exits(0);

        replace(task, "[\"EC2\"]", "[\"EC2\", \"FARGATE\"]");
        Finished refused = check(copies, "check").exits(1);

        assertTrue(refused.toString().contains("above Fargate's limit of 120"), refused::toString);
    }

    private Path copyOfTheExamples(String name) throws IOException {
        Path copies = Files.createDirectory(directory.resolve(name));
        for (Path example : list(EXAMPLES)) {
            Files.copy(example, copies.resolve(example.getFileName()));
        }
        return copies;
    }

    /// The pages' commands, and what a planted mistake in one comes to.
    @Test
    void pagesNameCommandsThatAwsHas() throws IOException {
        String[] pages = tree(Path.of("docs")).stream()
                .map(Path::toString)
                .filter(file -> file.endsWith(".md") || file.endsWith(".yaml"))
                .toArray(String[]::new);
        check(Path.of("README.md"), "pages", pages).exits(0);

        Path wrong = Files.writeString(directory.resolve("wrong.md"), """
                `aws ecs update-service --cluster consul --force-new-deploy`, or `aws ecs restart-service`
                """);
        Finished refused = check(wrong, "pages").exits(1);
        assertTrue(refused.stdout().contains("no option --force-new-deploy"), refused::toString);
        assertTrue(refused.stdout().contains("restart-service: there is no such command"), refused::toString);
    }

    /// The first example that anybody sees.
    @Test
    void theReadmesTaskDefinitionIsOne() throws IOException {
        String readme = Files.readString(Path.of("README.md"));
        int from = readme.indexOf("```json\n") + "```json\n".length();
        Path copy = directory.resolve("readme-task.json");
        Files.writeString(copy, readme.substring(from, readme.indexOf("```", from)));

        check(directory, "check").exits(0);
        Finished commands = check(directory, "commands");
        JsonNode container = new ObjectMapper().readTree(commands.stdout()).get(0);
        assertTrue(planned(container).contains("-retry-join"));
    }

    @TestFactory
    Stream<DynamicTest> areWhatTheLauncherUnderstands() throws IOException {
        Finished commands = check(EXAMPLES, "commands").exits(0);
        List<JsonNode> containers = new ArrayList<>();
        new ObjectMapper().readTree(commands.stdout()).forEach(containers::add);
        assertTrue(containers.size() >= 9, "too few containers: " + commands.stdout());
        return containers.stream()
                .map(container -> DynamicTest.dynamicTest(
                        container.get("file").asText() + " " + container.get("command"), () -> understood(container)));
    }

    private void understood(JsonNode container) throws IOException {
        Map<String, String> environment = environment(container);
        for (String name : environment.keySet()) {
            boolean isForTheCommand = container.get("command").toString().contains("$" + name);
            assertTrue(isForTheCommand || isKnown(name), "the launcher doesn't know " + name);
        }
        for (JsonNode secret : container.get("secrets")) {
            assertTrue(isKnown(secret.asText()), "the launcher doesn't know " + secret);
        }
        List<String> words = words(container.get("command"));
        List<String> entryPoint = words(container.get("entryPoint"));
        if (entryPoint.equals(List.of("consul-launcher", "wait"))) {
            words.replaceAll(word -> word.endsWith("s") && Character.isDigit(word.charAt(0)) ? "1ms" : word);
            words.addFirst("wait");
            environment.put("CONSUL_HTTP_ADDR", "127.0.0.1:1");
            // Nobody listens there: understood, and not ready.
            assertEquals(1, Command.launcher(words).with(environment).run().exitCode());
            return;
        }
        assertEquals(List.of(), entryPoint, "another entry point than the image's");
        assertTrue(planned(container).contains("  -retry-join "));
        List<String> check = environment.containsKey("CONSUL_STANDBY")
                ? List.of("CMD-SHELL", "consul-launcher ready || consul-launcher health")
                : List.of("CMD", "consul-launcher", "health");
        assertEquals(check, words(container.get("healthCheck")));
    }

    /// What `plan` prints for a container, after it has succeeded.
    private String planned(JsonNode container) {
        Finished plan = Command.launcher("plan", words(container.get("command")))
                .with(environment(container))
                .with("CONSUL_METADATA", "none")
                .with("CONSUL_DISABLE_PERM_MGMT", "true")
                .with("CONSUL_DATA_DIR", directory.resolve("data"))
                .with("CONSUL_CONFIG_DIR", directory.resolve("config"))
                .run()
                .exits(0);
        return plan.stdout();
    }

    private static Map<String, String> environment(JsonNode container) {
        Map<String, String> environment = new TreeMap<>();
        container
                .get("environment")
                .properties()
                .forEach(variable ->
                        environment.put(variable.getKey(), variable.getValue().asText()));
        return environment;
    }

    private static List<String> words(JsonNode array) {
        List<String> words = new ArrayList<>();
        array.forEach(word -> words.add(word.asText()));
        return words;
    }

    /// Whether some source of the launcher names the variable.
    private static boolean isKnown(String variable) {
        return tree(Path.of("src/main/java")).stream()
                .filter(Files::isRegularFile)
                .anyMatch(source -> read(source).contains('"' + variable + '"'));
    }

    private static Finished check(Path first, String what, String... more) {
        return Command.of("bin/lib/check-examples", first, what, more)
                .allowingDownloads()
                .run(PATIENCE);
    }
}
