package consul.launcher.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// All settings, read once from the environment. A wrong value is replaced by a usable one, and its problem is kept
/// with the part that it belongs to: it only stops a launch that uses this part. The secrets for Consul are read by
/// [SecretSettings], once it is known which of them are used.
///
/// @param faults what is wrong; of the agent's variables see [AgentSettings#faults]
public record Settings(
        Environment environment,
        ContainerSettings container,
        AgentSettings agent,
        MetadataSettings metadata,
        Ec2ApiSettings ec2Api,
        ConsulApiSettings consulApi,
        RecoverySettings recovery,
        SnapshotSettings snapshot,
        HookSettings hooks,
        List<Fault> faults) {

    public enum Part {
        CONTAINER,
        METADATA,
        EC2_API,
        /// The proxy for the EC2 API. Consul may know what to do with one that the launcher can't use.
        PROXY,
        CONSUL_API,
        RECOVERY,
        SNAPSHOT,
        HOOKS
    }

    public record Fault(Part part, Problem problem) {}

    public Settings {
        faults = List.copyOf(faults);
    }

    public static Settings read(Environment environment) {
        List<Fault> faults = new ArrayList<>();
        AgentSettings agent = AgentSettings.from(environment);
        return new Settings(
                environment,
                ContainerSettings.from(environment, of(Part.CONTAINER, faults)),
                agent,
                MetadataSettings.from(environment, of(Part.METADATA, faults)),
                Ec2ApiSettings.from(environment, of(Part.EC2_API, faults), of(Part.PROXY, faults)),
                ConsulApiSettings.from(environment, of(Part.CONSUL_API, faults)),
                RecoverySettings.from(environment, agent.tag(), of(Part.RECOVERY, faults)),
                SnapshotSettings.from(environment, of(Part.SNAPSHOT, faults)),
                HookSettings.from(environment, of(Part.HOOKS, faults)),
                faults);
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

    private static Consumer<Problem> of(Part part, List<Fault> faults) {
        return problem -> faults.add(new Fault(part, problem));
    }

    public List<Problem> problems(Part part) {
        return faults.stream()
                .filter(fault -> fault.part() == part)
                .map(Fault::problem)
                .toList();
    }
}
