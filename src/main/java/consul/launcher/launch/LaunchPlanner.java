package consul.launcher.launch;

import consul.launcher.config.Settings;
import consul.launcher.config.Settings.Part;
import consul.launcher.config.VariableNames;
import consul.launcher.container.ContainerCommand;
import consul.launcher.metadata.IdentityLookup;
import java.io.IOException;
import java.util.List;

/// Decides what a launch does: which command, as whom, with which flags, and what is changed before. Reads files and
/// asks the metadata service, but changes nothing.
public record LaunchPlanner(LauncherContext context, IdentityLookup metadata) {

    public LaunchPlanner(LauncherContext context) {
        this(context, context.metadata());
    }

    /// @param arguments the container's
    public PlanResult plan(List<String> arguments) {
        ContainerCommand command = ContainerCommand.parse(arguments, this::help);
        Findings findings = new Findings();
        // A mistake in an agent's settings stops no other command.
        if (command.startsAgent()) {
            Settings settings = context.settings();
            findings.diagnostics().problems().addAll(settings.problems(Part.CONTAINER));
            findings.diagnostics().warnings().addAll(VariableNames.warnings(settings.environment()));
        }
        return switch (command.kind()) {
            case AGENT -> new AgentPlanner(context, metadata, command, findings).plan();
            case EXPLICIT_AGENT -> new GivenCommandPlanner(context, command, findings).planAgent();
            case CONSUL, OTHER -> new GivenCommandPlanner(context, command, findings).planOther();
        };
    }

    private String help(String word) {
        try {
            return context.runner().run(List.of("consul", "--help", word)).output();
        } catch (IOException e) {
            return "";
        }
    }
}
