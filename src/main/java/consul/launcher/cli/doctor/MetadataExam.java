package consul.launcher.cli.doctor;

import consul.launcher.common.settings.MetadataSettings;
import consul.launcher.host.metadata.Identity;
import consul.launcher.host.metadata.IdentityField;
import consul.launcher.host.metadata.IdentityLookup;
import consul.launcher.start.context.AwsSigns;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Checks that a metadata service identifies this instance.
public record MetadataExam(MetadataSettings settings, IdentityLookup metadata, DoctorReport report) {

    /// Returns the answer, for the other checks.
    ///
    /// @param signs asked for only if no service answers
    public Identity run(Supplier<AwsSigns> signs) {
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
        return switch (metadata.find(settings, wanted)) {
            case IdentityLookup.Found(Identity identity) -> {
                report.ok("metadata", describe(identity));
                yield identity;
            }
            case IdentityLookup.NotFound _
            when !signs.get().exist() -> {
                report.skipped("metadata", AwsSigns.NONE);
                yield Identity.unknown();
            }
            case IdentityLookup.NotFound none -> {
                report.problem("metadata", String.join("; ", none.attempts()), String.join("; or ", none.remedies()));
                yield Identity.unknown();
            }
        };
    }

    private static String describe(Identity identity) {
        return Stream.of(identity.nodeName(), identity.address(), identity.region())
                .flatMap(Optional::stream)
                .map(fact -> fact.value() + " (" + fact.origin().describe() + ")")
                .collect(Collectors.joining(", "));
    }
}
