package consul.launcher.cli.doctor;

import consul.launcher.common.settings.MetadataSettings;
import consul.launcher.host.metadata.Identity;
import consul.launcher.host.metadata.IdentityField;
import consul.launcher.host.metadata.IdentityLookup;
import consul.launcher.start.context.IdentityRule;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Checks that a metadata service identifies this instance.
record MetadataExam(MetadataSettings settings, IdentityRule rule, DoctorReport report) {

    /// Returns the answer, for the other checks.
    Identity run() {
        if (settings.mode() == MetadataSettings.Mode.NONE) {
            report.skipped("metadata", "not asked: CONSUL_METADATA=none");
            return Identity.unknown();
        }
        Set<IdentityField> wanted = EnumSet.of(
                IdentityField.NODE_NAME,
                IdentityField.ADDRESS,
                IdentityField.REGION,
                IdentityField.NODE_META,
                IdentityField.NETWORK_MODE);
        return switch (rule.choose(wanted)) {
            case IdentityRule.FromMetadata(Identity identity, var _) -> {
                report.ok("metadata", describe(identity));
                yield identity;
            }
            case IdentityRule.LeftToConsul left -> {
                report.skipped("metadata", left.reason());
                yield left.identity();
            }
            case IdentityRule.Unanswered(IdentityLookup.NotFound none) -> {
                report.problem("metadata", String.join("; ", none.attempts()), String.join("; or ", none.remedies()));
                yield Identity.unknown();
            }
        };
    }

    private static String describe(Identity identity) {
        return Stream.of(identity.nodeName(), identity.address(), identity.region())
                .flatMap(Optional::stream)
                .map(fact -> fact.value() + " (" + fact.origin().detail() + ")")
                .collect(Collectors.joining(", "));
    }
}
