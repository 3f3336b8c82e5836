package consul.launcher.start.plan;

import consul.launcher.agent.command.ConfiguredAgent;
import consul.launcher.common.settings.MetadataSettings;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.variable.Part;
import consul.launcher.common.variable.Problem;
import consul.launcher.host.metadata.Identity;
import consul.launcher.host.metadata.IdentityField;
import consul.launcher.host.metadata.IdentityLookup;
import consul.launcher.start.context.IdentityRule;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Finds the identity for an agent's launch by the [IdentityRule], and tells the user what came of it.
///
/// @param settings including the tag that the agent's own configuration implies
record IdentityPlanner(Settings settings, ConfiguredAgent agent, IdentityRule rule, LaunchProblems problems) {

    /// The identity is unknown if the service doesn't answer, or if its settings are wrong.
    Identity find() {
        if (!settings.problems(Part.METADATA).isEmpty()) {
            return Identity.unknown();
        }
        if (settings.metadata().mode() == MetadataSettings.Mode.NONE) {
            explainConsulsChoice("CONSUL_METADATA is none", Optional.empty());
        }
        return switch (rule.choose(agent.wanted())) {
            case IdentityRule.FromMetadata found -> {
                found.warning().ifPresent(problems.diagnostics()::warn);
                yield withInstanceId(found.identity());
            }
            case IdentityRule.LeftToConsul left -> {
                explainConsulsChoice(left.reason(), left.remedy());
                yield left.identity();
            }
            case IdentityRule.Unanswered(IdentityLookup.NotFound failure) -> {
                var problem = new Problem("can't find out who this instance is", String.join("; ", failure.remedies()));
                problems.add(LaunchProblem.Kind.METADATA, List.of(problem));
                failure.attempts().forEach(problems.diagnostics()::warn);
                yield Identity.unknown();
            }
        };
    }

    private void explainConsulsChoice(String reason, Optional<String> remedy) {
        List<String> flags = new ArrayList<>();
        if (agent.wanted().contains(IdentityField.NODE_NAME)) {
            flags.add("-node");
        }
        if (agent.wanted().contains(IdentityField.ADDRESS)) {
            flags.add("-advertise");
        }
        if (flags.isEmpty()) {
            return;
        }
        String text = String.join(" and ", flags) + " not taken from metadata: " + reason;
        if (remedy.isPresent()) {
            problems.diagnostics()
                    .warn(text + ". If that is intended, set CONSUL_METADATA=none. Otherwise: " + remedy.get());
        } else {
            problems.diagnostics().note(text);
        }
    }

    /// A tagged server needs its instance's id even if its flags need nothing from EC2. The other servers know its
    /// instance by the node metadata `instance-id`. EC2 is asked once, and the start goes on without an answer.
    Identity withInstanceId(Identity identity) {
        boolean isTaggedServer = agent.isServer() && settings.agent().tag().isPresent();
        if (!isTaggedServer || identity.nodeName().isPresent()) {
            return identity;
        }
        if (rule.findInstanceOnce(identity).orElse(null) instanceof IdentityRule.FromMetadata(Identity found, var _)) {
            return found.withAddressesOf(identity);
        }
        return identity;
    }
}
