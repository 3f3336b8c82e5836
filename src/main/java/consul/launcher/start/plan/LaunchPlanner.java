package consul.launcher.start.plan;

import consul.launcher.agent.command.Diagnostics;
import consul.launcher.agent.command.Discovery;
import consul.launcher.common.settings.ContainerSettings;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Part;
import consul.launcher.common.variable.Problem;
import consul.launcher.host.container.ContainerCommand;
import consul.launcher.host.container.UserIds;
import consul.launcher.host.metadata.IdentityLookup;
import consul.launcher.host.metadata.MetadataEndpoint;
import consul.launcher.start.advice.VariableNames;
import consul.launcher.start.context.LauncherContext;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Decides what a launch does: which command runs, as which user, with which flags, and which files are changed first.
/// Reads files and asks the metadata service, but changes nothing.
///
/// @param knownServers takes the place of the launcher's search for the servers
/// @param runningUser the user of the agent that runs already, if the plan is made to check that agent
public record LaunchPlanner(
        LauncherContext context,
        IdentityLookup metadata,
        Optional<PassedServers> knownServers,
        Optional<UserIds> runningUser) {

    public LaunchPlanner(LauncherContext context) {
        this(context, context.metadata(), Optional.empty(), Optional.empty());
    }

    /// @param arguments the container's arguments
    public LaunchPlanResult plan(List<String> arguments) {
        ContainerCommand command = ContainerCommand.parse(arguments, this::help);
        LaunchProblems problems = new LaunchProblems();
        // A mistake in an agent's settings doesn't stop any other command.
        if (command.startsAgent()) {
            Settings settings = context.settings();
            checkContainer(settings, problems.diagnostics());
            VariableNames.warnings(settings.environment()).forEach(problems.diagnostics()::warn);
        }
        var container = new ContainerPlanner(context, command, runningUser, problems);
        LaunchPlanResult result = switch (command.kind()) {
            case AGENT -> new AgentPlanner(container, metadata).plan(knownServers);
            case EXPLICIT_AGENT -> new GivenCommandPlanner(container).planAgent(metadata);
            case CONSUL, OTHER -> new GivenCommandPlanner(container).planOther();
        };
        return result instanceof LaunchPlan plan ? withMetadataMode(plan) : result;
    }

    /// Consul's own search by tag asks the metadata service for credentials, and by IPv4 unless it is told otherwise.
    private LaunchPlan withMetadataMode(LaunchPlan plan) {
        Discovery discovery = plan.discovery();
        boolean searches = discovery.searchesByTag() || discovery.searchesEc2() || discovery.searchesWan();
        if (!searches || !MetadataEndpoint.isChosenByRoute(context.settings().metadata())) {
            return plan;
        }
        String mode = Variables.AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE.name();
        plan.diagnostics().note("Consul gets " + mode + "=IPv6, since only IPv6 leads to the metadata service");
        return plan.with(Map.of(mode, "IPv6"));
    }

    private static void checkContainer(Settings settings, Diagnostics diagnostics) {
        for (Problem problem : settings.problems(Part.CONTAINER)) {
            if (problem.variable().orElseThrow().wrongValueEndsStart()) {
                diagnostics.problems().add(problem);
            } else {
                diagnostics.fault(problem);
            }
        }
        if (settings.container().isStandby()) {
            checkStandby(settings, diagnostics.problems());
        }
    }

    private static void checkStandby(Settings settings, List<Problem> problems) {
        if (settings.container().mode() == ContainerSettings.Mode.EXEC) {
            problems.add(new Problem(
                    "with CONSUL_LAUNCHER_MODE=exec no launcher is left to hand a standby's data directory back",
                    "use supervise, or unset CONSUL_STANDBY"));
        }
        if (!settings.agent().leave().keepsClientAsMember()) {
            problems.add(new Problem(
                    "with CONSUL_STANDBY each handover would make the agent leave, which ends its services and sessions",
                    "set CONSUL_LEAVE to with-instance or never, in both tasks"));
        }
    }

    private String help(String word) {
        try {
            return context.runner().run(List.of("consul", "--help", word)).output();
        } catch (IOException e) {
            return "";
        }
    }
}
