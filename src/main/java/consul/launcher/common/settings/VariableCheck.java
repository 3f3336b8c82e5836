package consul.launcher.common.settings;

import consul.launcher.common.variable.Environment;
import consul.launcher.common.variable.Part;
import consul.launcher.common.variable.Problem;
import consul.launcher.common.variable.Variable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Finds the problems of the variables. A variable that has no effect, given the others, has no problem.
public record VariableCheck(Environment environment) {

    public List<Problem> problems(Part part) {
        List<Variable<?>> used = new ArrayList<>(Variables.of(part));
        used.removeAll(unused(part));

        List<Problem> problems = new ArrayList<>();
        if (part == Part.AGENT) {
            halfTag().ifPresent(problems::add);
        }
        for (Variable<?> variable : used) {
            problems.addAll(environment.read(variable).problems());
        }
        // Only the search by tag needs a region.
        if (part == Part.AGENT && new AgentSettings(environment).tag().isPresent()) {
            problems.addAll(AwsRegion.read(environment).problems());
        }
        return List.copyOf(problems);
    }

    private Optional<Problem> halfTag() {
        boolean hasKey = environment.has(Variables.TAG_KEY);
        boolean hasValue = environment.has(Variables.TAG_VALUE);
        if (hasKey && !hasValue) {
            return Optional.of(Variables.TAG_KEY.problem("is set without " + Variables.TAG_VALUE));
        }
        if (hasValue && !hasKey) {
            return Optional.of(Variables.TAG_VALUE.problem("is set without " + Variables.TAG_KEY));
        }
        return Optional.empty();
    }

    private List<Variable<?>> unused(Part part) {
        return switch (part) {
            // The region depends on the tag and the endpoint, and is checked separately.
            case AGENT -> List.of(Variables.AWS_REGION, Variables.AWS_DEFAULT_REGION);
            case CONTAINER -> unusedByLauncherMode();
            case METADATA -> unusedByMetadataMode();
            case EC2_API, SNAPSHOT, HOOKS -> unusedEndpoints();
            case PROXY -> unusedProxies();
            case CONSUL_API, RECOVERY, SECRETS, STARTER -> List.of();
        };
    }

    private List<Variable<?>> unusedByLauncherMode() {
        return switch (environment.valueOrDefault(Variables.CONSUL_LAUNCHER_MODE)) {
            case SUPERVISE -> List.of();
            case EXEC -> List.of(Variables.CONSUL_STOP_TIMEOUT);
        };
    }

    /// The variables of a service that isn't asked. A wrong mode counts as `auto`, since any service may be meant.
    private List<Variable<?>> unusedByMetadataMode() {
        List<Variable<?>> unused = new ArrayList<>();
        switch (environment.valueOrDefault(Variables.CONSUL_METADATA)) {
            case AUTO -> {}
            case EC2 -> unused.add(Variables.ECS_CONTAINER_METADATA_URI_V4);
            case ECS -> {
                unused.add(Variables.AWS_EC2_METADATA_SERVICE_ENDPOINT);
                unused.add(Variables.AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE);
                unused.add(Variables.AWS_EC2_METADATA_DISABLED);
                unused.add(Variables.AWS_EC2_METADATA_V1_DISABLED);
            }
            case NONE -> unused.addAll(Variables.of(Part.METADATA));
        }
        if (environment.value(Variables.AWS_EC2_METADATA_SERVICE_ENDPOINT).isPresent()) {
            unused.add(Variables.AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE);
        }
        return unused;
    }

    private List<Variable<?>> unusedEndpoints() {
        if (environment.valueOrDefault(Variables.AWS_IGNORE_CONFIGURED_ENDPOINT_URLS)) {
            return List.of(
                    Variables.AWS_ENDPOINT_URL,
                    Variables.AWS_ENDPOINT_URL_EC2,
                    Variables.AWS_ENDPOINT_URL_S3,
                    Variables.AWS_ENDPOINT_URL_AUTO_SCALING);
        }
        List<Variable<?>> unused = new ArrayList<>();
        // Any text but `true` counts as false.
        unused.add(Variables.AWS_IGNORE_CONFIGURED_ENDPOINT_URLS);
        if (environment.has(Variables.AWS_ENDPOINT_URL_EC2)) {
            unused.add(Variables.AWS_ENDPOINT_URL);
        }
        boolean usesS3 = environment.value(Variables.CONSUL_SNAPSHOT_URL).orElse(null)
                instanceof SnapshotSettings.Location.Bucket;
        if (!usesS3) {
            unused.add(Variables.AWS_ENDPOINT_URL_S3);
        }
        return List.copyOf(unused);
    }

    private List<Variable<?>> unusedProxies() {
        List<Variable<?>> unused = new ArrayList<>();
        if (environment.has(Variables.HTTP_PROXY)) {
            unused.add(Variables.HTTP_PROXY_LOWER_CASE);
        }
        if (environment.has(Variables.HTTPS_PROXY)) {
            unused.add(Variables.HTTPS_PROXY_LOWER_CASE);
        }
        return unused;
    }
}
