package consul.launcher.common.settings;

import consul.launcher.common.variable.Environment;
import consul.launcher.common.variable.Part;
import consul.launcher.common.variable.Problem;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// All settings, read once from the environment. A wrong value is replaced by a safe one or counts as unset, and
/// [#problems] reports it. The secrets for Consul are read by [SecretSettings], once it is known which are used.
public record Settings(
        Environment environment,
        ContainerSettings container,
        AgentSettings agent,
        MetadataSettings metadata,
        Ec2ApiSettings ec2Api,
        ConsulApiSettings consulApi,
        RecoverySettings recovery,
        SnapshotSettings snapshot,
        HookSettings hooks) {

    public static Settings read(Environment environment) {
        return new Settings(
                environment,
                ContainerSettings.from(environment),
                new AgentSettings(environment),
                MetadataSettings.from(environment),
                Ec2ApiSettings.from(environment),
                ConsulApiSettings.from(environment),
                RecoverySettings.from(environment),
                SnapshotSettings.from(environment),
                HookSettings.from(environment));
    }

    public SecuritySettings security() {
        return consulApi.security();
    }

    /// The settings as if these variables were set too.
    public Settings with(Map<String, String> variables) {
        if (variables.isEmpty()) {
            return this;
        }
        Map<String, String> all = new HashMap<>(environment.variables());
        all.putAll(variables);
        return read(new Environment(all));
    }

    /// What is wrong with the variables of a part. Files that they name are not read.
    public List<Problem> problems(Part part) {
        return new VariableCheck(environment).problems(part);
    }

    /// Whether ECS says that this task runs on Fargate.
    public boolean isFargate() {
        return environment().value(Variables.AWS_EXECUTION_ENV).orElse("").endsWith("_FARGATE");
    }
}
