package consul.launcher.cli;

import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.host.container.CommandRunner;
import consul.launcher.host.container.SetupStep;
import consul.launcher.start.plan.LaunchPlan;
import consul.launcher.start.plan.LaunchPlanner;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.RealConsul;
import consul.launcher.testkit.Running;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// Runs a real Consul by a launch plan, without the launcher. It gets a network namespace without a way out, since it
/// may listen at 0.0.0.0, or search by tag.
final class PlannedConsul {

    static final String VERSION = RealConsul.find().version();

    /// Consul prints this once it has accepted its configuration, and has opened its ports.
    static final String RUNNING = "Consul agent running!";

    private PlannedConsul() {}

    /// The plan for the real Consul's version.
    static LaunchPlan plan(CommandLine launcher, Path home, List<String> command) {
        launcher.help = new CommandRunner.Result(0, VERSION);
        return new LaunchPlanner(launcher.context(Path.of("/proc"), home.resolve("etc"), ""))
                .plan(command)
                .orThrow();
    }

    static Running start(LaunchPlan plan) throws IOException {
        for (SetupStep step : plan.invocation().steps()) {
            step.change().make(CommandRunner.real());
        }
        return Command.of(
                        List.of("bin/lib/apart", "sh", "-c", "ip address add 10.0.0.9 dev lo && exec \"$@\"", "sh"),
                        RealConsul.find().binary(),
                        "agent",
                        plan.agentArguments())
                .without("CONSUL_")
                .with("CHECKPOINT_DISABLE", "1")
                .start();
    }

    /// Fails with Consul's output if it ends first.
    ///
    /// @param subject what is tested, for the failure's message
    static void awaitOutput(Object subject, Running consul, String text) {
        Eventually.until(
                () -> subject + ": " + text + " in " + consul,
                () -> consul.stdoutSoFar().contains(text) || !consul.isAlive());
        assertTrue(consul.isAlive(), () -> subject + ": " + consul);
    }
}
