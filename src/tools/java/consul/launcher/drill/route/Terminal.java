package consul.launcher.drill.route;

import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.Running;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Runs the manual's commands as a person would who fills their placeholders in.
final class Terminal {

    private static final Path STAND_INS = Path.of("bin/lib/route-stand-ins.sh").toAbsolutePath();

    /// A word in capitals, or a directory of an instance or its container.
    private static final Pattern PLACEHOLDER = Pattern.compile("\\b[A-Z_]++\\b|/consul/data|/var/lib/consul|/root/");

    /// A restore returns when there is a leader.
    private static final Duration LONGEST_COMMAND = Duration.ofMinutes(4);

    private final Stage stage;
    private final RouteAws aws;
    private final Map<String, String> placeholders = new HashMap<>();

    Terminal(Stage stage, RouteAws aws) {
        this.stage = stage;
        this.aws = aws;
    }

    void fill(String placeholder, Object value) {
        placeholders.put(placeholder, value.toString());
    }

    /// Runs a block of `aws` commands.
    void onOwnMachine(String block) {
        String calls = Command.of(bash(block, placeholders)).run().exits(0).stdout();
        for (String call : calls.lines().toList()) {
            stage.report().note("aws " + call);
            aws.call(call);
        }
    }

    /// Runs a block on an agent's instance, and returns its output. It must succeed.
    String on(LocalAgent agent, String block) {
        return tryOn(agent, block).exits(0).stdout();
    }

    Running.Finished tryOn(LocalAgent agent, String block) {
        Map<String, String> values = new HashMap<>(placeholders);
        values.put("/consul/data", agent.data().toString());
        values.put("/var/lib/consul", agent.data().toString());
        values.put("/root/", homeOn(agent) + "/");
        block.lines().forEach(line -> stage.report().note(agent.spec().id() + "$ " + line));
        return stage.cluster()
                .commandBeside(agent, bash(block, values))
                .with("TASK_OF_CONTAINER", agent.spec().id())
                .in(homeOn(agent))
                .run(LONGEST_COMMAND);
    }

    /// Stands for root's home directory on an agent's instance.
    Path homeOn(LocalAgent agent) {
        return stage.cluster().share("home-" + agent.spec().id());
    }

    private static List<String> bash(String block, Map<String, String> values) {
        String filled = PLACEHOLDER
                .matcher(block)
                .replaceAll(found -> Matcher.quoteReplacement(values.getOrDefault(found.group(), found.group())));
        return List.of("bash", "-euo", "pipefail", "-c", ". \"$0\"\n" + filled, STAND_INS.toString());
    }
}
