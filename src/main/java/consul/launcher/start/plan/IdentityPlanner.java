package consul.launcher.start.plan;

import consul.launcher.agent.command.AgentDefinition;
import consul.launcher.common.settings.MetadataSettings;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.variable.Part;
import consul.launcher.common.variable.Problem;
import consul.launcher.host.metadata.Identity;
import consul.launcher.host.metadata.IdentityField;
import consul.launcher.host.metadata.IdentityLookup;
import consul.launcher.start.context.AwsSigns;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Asks the metadata service for what an agent's launch needs.
///
/// @param settings including the tag that the agent's own configuration implies
record IdentityPlanner(Settings settings, IdentityLookup metadata, Findings findings) {

    /// The identity is unknown if the service doesn't answer, or if its settings are wrong.
    Identity find(AgentDefinition agent, AwsSigns signs) {
        if (!settings.problems(Part.METADATA).isEmpty()) {
            return Identity.unknown();
        }
        if (settings.metadata().mode() == MetadataSettings.Mode.NONE) {
            noteConsulsDefaults(agent, "CONSUL_METADATA is none");
        }
        return switch (metadata.find(settings.metadata(), agent.wanted())) {
            case IdentityLookup.Found(Identity found) -> withInstanceId(agent, found);
            case IdentityLookup.NotFound _
            when !signs.exist() -> {
                noteConsulsDefaults(agent, AwsSigns.NONE);
                yield Identity.unknown();
            }
            case IdentityLookup.NotFound failure -> {
                var problem = new Problem("can't find out who this instance is", String.join("; ", failure.remedies()));
                findings.add(LaunchProblem.Kind.METADATA, List.of(problem));
                findings.diagnostics().warnings().addAll(failure.attempts());
                yield Identity.unknown();
            }
        };
    }

    private void noteConsulsDefaults(AgentDefinition agent, String why) {
        List<String> flags = new ArrayList<>();
        if (agent.wanted().contains(IdentityField.NODE_NAME)) {
            flags.add("-node");
        }
        if (agent.wanted().contains(IdentityField.ADDRESS)) {
            flags.add("-advertise");
        }
        if (!flags.isEmpty()) {
            findings.diagnostics().note(String.join(" and ", flags) + " not taken from metadata: " + why);
        }
    }

    /// A tagged server needs its instance's id even if its flags need nothing from EC2. The other servers know its
    /// instance by the node metadata `instance-id`. EC2 is asked once, and the start goes on without an answer.
    Identity withInstanceId(AgentDefinition agent, Identity identity) {
        boolean isTaggedServer = agent.isServer() && settings.agent().tag().isPresent();
        if (!isTaggedServer || identity.nodeName().isPresent()) {
            return identity;
        }
        Optional<IdentityLookup.Result> answer = metadata.findInstanceOnce(settings.metadata(), identity);
        if (answer.orElse(null) instanceof IdentityLookup.Found(Identity found)) {
            return new Identity(
                    found.nodeName(), identity.address(), found.region(), found.nodeMeta(), found.networkMode());
        }
        return identity;
    }
}
