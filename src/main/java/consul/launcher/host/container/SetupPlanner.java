package consul.launcher.host.container;

import consul.launcher.common.settings.ContainerSettings;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Environment;
import consul.launcher.common.variable.Origin;
import consul.launcher.common.variable.Problem;
import consul.launcher.host.container.DirectoryPlanner.Need;
import consul.launcher.host.container.DirectoryPlanner.Outcome;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Plans what must change in the file system before a command starts. Changes nothing itself.
///
/// Each kind of command has a method that lists what it needs. An instance makes one plan.
public final class SetupPlanner {

    /// @param steps in the order in which they must be made
    /// @param withheld `-data-dir` or `-config-dir` with the reason, if the directory is unusable and not needed
    /// @param problems what stops the launch
    public record Plan(List<SetupStep> steps, Map<String, String> withheld, List<Problem> problems) {

        public static final Plan NOTHING = new Plan(List.of(), Map.of(), List.of());
    }

    /// What the launcher generated in the configuration directory up to format 8, beside the secrets.
    private static final String FORMER_CHECKS = "launcher-checks.json";

    private static final List<String> FORMER_OTHERS = List.of("launcher-tls", ".local.json.launcher");

    private final ContainerSettings settings;
    private final Environment environment;
    private final ProcessCredentials self;
    private final Privileges owner;
    private final Optional<String> localConfig;
    private final Optional<FileOwner> consul;
    private final DirectoryPlanner directories;
    private final Path configuredData;
    private final Path config;

    private final List<SetupStep> steps = new ArrayList<>();
    private final Map<String, String> withheld = new HashMap<>();
    private final List<Problem> problems = new ArrayList<>();

    /// @param owner the user who gets the directories and files
    /// @param localConfig the text for `local.json`
    public SetupPlanner(Settings settings, ProcessCredentials self, Privileges owner, Optional<String> localConfig) {
        this.settings = settings.container();
        this.environment = settings.environment();
        this.self = self;
        this.owner = owner;
        this.localConfig = localConfig;
        this.consul = FileOwner.of(owner);
        this.directories = new DirectoryPlanner(self, consul);
        this.configuredData = this.settings.dataDirectory().value();
        this.config = this.settings.configDirectory().value();
    }

    /// For `agent …` as a server or a client.
    ///
    /// @param data the agent's data directory; empty for an empty `-data-dir`, which is left to Consul
    public Plan forAgent(Optional<Path> data, GeneratedConfig secrets, GeneratedFiles files) {
        require(configuredDataDirectory(data), "set CONSUL_DATA_DIR");
        otherDataDirectory(data);
        configDirectory(localConfig.isEmpty() ? Need.READ : Need.WRITE);
        replaceLocalConfig();
        removal(GeneratedFiles.FORMER_SECRETS).ifPresent(steps::add);
        removal(FORMER_CHECKS).ifPresent(steps::add);
        FORMER_OTHERS.forEach(name -> removal(name).map(SetupStep::optional).ifPresent(steps::add));
        if (!secrets.isEmpty()) {
            steps.add(SetupStep.writeSecrets(files, secrets, owner));
        }
        privilegedPorts();
        return plan();
    }

    /// For `agent -dev …`, which gets no secrets.
    public Plan forDevAgent(Optional<Path> data) {
        withholdIfUnusable(configuredDataDirectory(data), "-data-dir");
        otherDataDirectory(data);
        configDirectory(localConfig.isEmpty() ? Need.READ : Need.WRITE);
        replaceLocalConfig();
        privilegedPorts();
        return plan();
    }

    /// For `consul agent …`, which gets no directory from the launcher.
    public Plan forExplicitAgent() {
        steps.addAll(directories.provideAndOwn(configuredData, Need.NONE).steps());
        configDirectory(localConfig.isEmpty() ? Need.NONE : Need.WRITE);
        replaceLocalConfig();
        removal(FORMER_CHECKS).map(SetupStep::optional).ifPresent(steps::add);
        privilegedPorts();
        return plan();
    }

    /// For Consul's other commands, such as `members`.
    public Plan forConsulCommand() {
        steps.addAll(directories.provideAndOwn(configuredData, Need.NONE).steps());
        configDirectory(Need.NONE);
        offerLocalConfig();
        privilegedPorts();
        return plan();
    }

    /// For another program, which may be a wrapper that starts an agent.
    public Plan forOtherProgram() {
        offerLocalConfig();
        return plan();
    }

    private Plan plan() {
        return new Plan(List.copyOf(steps), Map.copyOf(withheld), List.copyOf(problems));
    }

    private Outcome configuredDataDirectory(Optional<Path> data) {
        boolean isUsed = data.equals(Optional.of(configuredData));
        if (isUsed) {
            MissingDirectory.problem(Variables.CONSUL_DATA_DIR, configuredData).ifPresent(problems::add);
        }
        return directories.provideAndOwn(configuredData, isUsed ? Need.WRITE : Need.NONE);
    }

    /// A directory that the user's flags name keeps its owner.
    private void otherDataDirectory(Optional<Path> data) {
        if (data.isPresent() && !data.get().equals(configuredData)) {
            require(directories.provide(data.get(), Need.WRITE), "give another -data-dir");
        }
    }

    private void configDirectory(Need need) {
        if (need != Need.NONE) {
            MissingDirectory.problem(Variables.CONSUL_CONFIG_DIR, config).ifPresent(problems::add);
        }
        Outcome outcome = directories.provideAndOwn(config, need);
        boolean isDefault = settings.configDirectory().origin().kind() == Origin.Kind.DEFAULT;
        if (need != Need.WRITE && isDefault && !Files.exists(config)) {
            withholdIfUnusable(outcome, "-config-dir");
        } else {
            String asFile = ", or put the configuration there as a file instead of CONSUL_LOCAL_CONFIG";
            require(outcome, "set CONSUL_CONFIG_DIR" + (localConfig.isPresent() ? asFile : ""));
        }
    }

    private void require(Outcome directory, String otherRemedy) {
        steps.addAll(directory.steps());
        if (directory.obstacle().isPresent()) {
            int uid = consul.map(FileOwner::uid).orElse(self.uid());
            String remedy = "mount a writable directory that uid " + uid + " owns, or " + otherRemedy;
            problems.add(new Problem(directory.obstacle().get(), remedy));
        }
    }

    private void withholdIfUnusable(Outcome directory, String flag) {
        steps.addAll(directory.steps());
        directory.obstacle().ifPresent(why -> withheld.put(flag, why));
    }

    private void replaceLocalConfig() {
        if (localConfig.isEmpty()) {
            return;
        }
        ConfigFile file = localJson();
        if (Files.isDirectory(file.path())) {
            problems.add(new Problem(
                    file.path() + " is a directory, as Docker makes one where a file to mount is missing",
                    "remove it, or mount the file and unset CONSUL_LOCAL_CONFIG"));
        } else {
            steps.add(writeLocalConfig(file, localConfig.get()));
        }
    }

    /// Tries to write `local.json` if it differs.
    private void offerLocalConfig() {
        ConfigFile file = localJson();
        if (localConfig.isPresent() && !file.holds(localConfig.get())) {
            steps.add(writeLocalConfig(file, localConfig.get()).optional());
        }
    }

    private SetupStep writeLocalConfig(ConfigFile file, String text) {
        if (consul.isPresent() && !self.canChangeOwners()) {
            // Consul's user can't become the owner, so the file must be readable for all users.
            return SetupStep.writeLocalConfig(file, text, Optional.empty(), 0644);
        }
        return SetupStep.writeLocalConfig(file, text, consul, 0640);
    }

    private ConfigFile localJson() {
        return new ConfigFile(config.resolve(ContainerSettings.LOCAL_CONFIG_FILE));
    }

    private Optional<SetupStep> removal(String name) {
        Path path = config.resolve(name);
        return Files.exists(path, LinkOption.NOFOLLOW_LINKS) ? Optional.of(SetupStep.remove(path)) : Optional.empty();
    }

    private void privilegedPorts() {
        if (consul.isEmpty() || !settings.allowsPrivilegedPorts()) {
            return;
        }
        Optional<Path> binary = Executables.find(environment, "consul");
        if (binary.isEmpty()) {
            // The start reports a missing Consul, with a shell's exit code.
            return;
        }
        if (Executables.find(environment, "setcap").isEmpty()) {
            problems.add(new Problem(
                    "CONSUL_ALLOW_PRIVILEGED_PORTS is set, but setcap is not on the PATH",
                    "install it (package libcap), or unset the variable and use ports above 1023"));
            return;
        }
        steps.add(SetupStep.allowPrivilegedPorts(Executables.real(binary.get())));
    }
}
