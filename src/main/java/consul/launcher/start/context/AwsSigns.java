package consul.launcher.start.context;

import consul.launcher.agent.command.Discovery;
import consul.launcher.common.files.KernelFile;
import consul.launcher.common.settings.MetadataSettings;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.settings.Variables;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/// The signs that an agent runs on AWS, apart from its data and from an answer of the metadata service.
record AwsSigns(LauncherContext context, Discovery discovery) {

    /// The DMI data that names Amazon, on Nitro and on Xen.
    /// <https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/identify_ec2_instances.html>
    private static final List<String> DMI_FILES = List.of("sys_vendor", "bios_version");

    boolean areInVariables() {
        Settings settings = context.settings();
        List<String> present = settings.environment()
                .present(
                        Variables.ECS_CONTAINER_METADATA_URI_V4,
                        Variables.AWS_EXECUTION_ENV,
                        Variables.AWS_EC2_METADATA_SERVICE_ENDPOINT,
                        Variables.AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE);
        MetadataSettings.Mode mode = settings.metadata().mode();
        boolean namesService = mode == MetadataSettings.Mode.EC2 || mode == MetadataSettings.Mode.ECS;
        return namesService || !present.isEmpty() || settings.hooks().impliesServerGroup();
    }

    /// Whether the agent joins by a tag.
    boolean areInJoin() {
        List<String> present = context.settings().environment().present(Variables.TAG_KEY, Variables.TAG_VALUE);
        return !present.isEmpty() || discovery.searchesEc2();
    }

    /// Whether the launcher should wait for the metadata service, though it does without an answer: the user has set
    /// how long or a region, or the resolver has a VPC's search domain, which Docker hands on to its containers.
    boolean askForPatience() {
        List<String> present = context.settings()
                .environment()
                .present(
                        Variables.AWS_METADATA_SERVICE_TIMEOUT,
                        Variables.AWS_METADATA_SERVICE_NUM_ATTEMPTS,
                        Variables.AWS_REGION,
                        Variables.AWS_DEFAULT_REGION);
        String resolver = text(context.etc().resolve("resolv.conf"));
        return !present.isEmpty() || resolver.contains("ec2.internal") || resolver.contains(".compute.internal");
    }

    boolean areInDmiData() {
        return DMI_FILES.stream().anyMatch(this::namesAmazon);
    }

    private boolean namesAmazon(String name) {
        return text(context.proc().resolveSibling("sys/class/dmi/id").resolve(name))
                .contains("amazon");
    }

    private static String text(Path file) {
        return KernelFile.text(file).toLowerCase(Locale.ROOT);
    }
}
