package consul.launcher.drill.route;

import consul.launcher.drill.stage.EcsService;
import consul.launcher.drill.stage.ServiceTemplate;
import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalAgent.Role;
import consul.launcher.testkit.RealConsul;
import consul.launcher.testkit.Unchecked;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/// Carries the manual's `aws` commands out: those of ECS by an [EcsService] for each role, and those of S3 in a
/// directory. An image is a Consul binary behind this build's launcher, or behind the script.
final class RouteAws implements AutoCloseable {

    /// The shortest gap between two tasks, in which autopilot already drops a server unless `min_quorum` is set.
    private static final EcsService.Pace PACE = new EcsService.Pace(3, Duration.ofSeconds(15), Duration.ofSeconds(15));

    /// Is set in a task of the script, which has no health check.
    private static final String BY_SCRIPT = "BY_SCRIPT";

    private final Stage stage;
    private final Map<String, String> serverVariables;
    private final EcsService servers;
    private final EcsService clients;

    /// By the name of a task definition, or of its file.
    private final Map<String, RealConsul> images = new HashMap<>();

    /// @param serverVariables what the servers get with the launcher
    RouteAws(Stage stage, Map<String, String> serverVariables) {
        this.stage = stage;
        this.serverVariables = new HashMap<>(serverVariables);
        this.servers = new EcsService(stage, template(stage, Role.SERVER), PACE);
        this.clients = new EcsService(stage, template(stage, Role.CLIENT).forOneTask(), PACE);
    }

    /// Without the examples' variables, since a moved task keeps its own.
    private static ServiceTemplate template(Stage stage, Role role) {
        ServiceTemplate example = ServiceTemplate.of(stage.cluster().launcher(), role);
        return example.forScript("test -n \"$" + BY_SCRIPT + "\" || " + example.check());
    }

    /// Forms a cluster of three servers and a client, and returns the client. Each has the official script and its
    /// instance's id as `-node`, which is what a script that was patched with `curl` passes.
    LocalAgent formByScript(RealConsul consul) {
        for (Role role : Role.values()) {
            stage.starter().setForRole(role, Map.of("PATH", pathWith(consul), BY_SCRIPT, "true"));
        }
        stage.starter().useScript(LocalAgent.Spec::id);
        stage.instances()
                .firstServers()
                .forEach(_ -> servers.adopt(stage.instances().launch()));
        LocalAgent client = clients.adopt(stage.instances().launchClient());
        stage.cluster().awaitFormed();
        stage.await().voters(stage.servers().getFirst(), stage.servers().size());
        servers.awaitHealthy();
        clients.awaitHealthy();
        return client;
    }

    EcsService servers() {
        return servers;
    }

    EcsService clients() {
        return clients;
    }

    /// Writes an image into a task definition, or into its file.
    void define(String name, RealConsul image) {
        images.put(name, image);
    }

    /// For the servers' next task definition.
    void setServerVariable(String name, String value) {
        serverVariables.put(name, value);
    }

    /// @param call the arguments of `aws`
    void call(String call) {
        List<String> words = List.of(call.split(" ", -1));
        switch (words.get(0) + " " + words.get(1)) {
            case "s3 cp" -> copy(Path.of(words.get(2)), Path.of(words.get(3)));
            case "ecs register-task-definition" -> register(option(words, "--cli-input-json"));
            case "ecs update-service" -> update(roleOf(option(words, "--service")), words);
            case "ecs update-task-protection" -> setProtection(words);
            case "ecs wait" -> service(roleOf(option(words, "--services"))).awaitHealthy();
            default -> throw new AssertionError("the drill has no stand-in for aws " + call);
        }
    }

    private static void copy(Path from, Path to) {
        Unchecked.io(() -> Files.createDirectories(to.resolveSibling("")));
        Unchecked.io(() -> Files.copy(from, to, StandardCopyOption.REPLACE_EXISTING));
    }

    /// The examples' files are named `ROLE-task.json`, and their families `consul-ROLE`.
    private void register(String url) {
        String file = url.substring("file://".length());
        define("consul-" + file.replace("-task.json", ""), image(file));
    }

    private void update(Role role, List<String> words) {
        if (words.contains("--task-definition")) {
            deploy(role, image(option(words, "--task-definition")));
        }
        if (!words.contains("--desired-count")) {
            return;
        }
        if (option(words, "--desired-count").equals("0")) {
            service(role).scaleToZero();
        } else {
            service(role).scaleUp();
        }
    }

    /// Begins a deployment of the launcher with this Consul.
    void deploy(Role role, RealConsul image) {
        Map<String, String> variables = new HashMap<>(role == Role.SERVER ? serverVariables : Map.of());
        variables.put("PATH", pathWith(image));
        stage.starter().useLauncher();
        stage.starter().setForRole(role, variables);
        service(role).beginDeployment();
    }

    /// A task is named after its instance here.
    private void setProtection(List<String> words) {
        LocalAgent.Spec instance =
                stage.cluster().agent(option(words, "--tasks")).spec();
        if (words.contains("--protection-enabled")) {
            servers.protect(instance);
        } else if (words.contains("--no-protection-enabled")) {
            servers.release(instance);
        }
    }

    private String pathWith(RealConsul consul) {
        return String.join(
                File.pathSeparator,
                consul.binary().resolveSibling("").toString(),
                System.getenv("PATH"),
                stage.cluster().launcher().resolveSibling("").toString());
    }

    private RealConsul image(String name) {
        return Objects.requireNonNull(images.get(name), "there is no task definition " + name);
    }

    private EcsService service(Role role) {
        return role == Role.SERVER ? servers : clients;
    }

    private static Role roleOf(String service) {
        return Role.valueOf(service.substring("consul-".length()).toUpperCase(Locale.ROOT));
    }

    private static String option(List<String> words, String name) {
        Stage.require(words.contains(name), words + " has " + name);
        return words.get(words.indexOf(name) + 1);
    }

    @Override
    public void close() {
        clients.close();
        servers.close();
    }
}
