package consul.launcher.host.container;

import consul.launcher.common.settings.ContainerSettings;
import consul.launcher.common.settings.SecretSettings;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Environment;
import consul.launcher.common.variable.Origin;
import consul.launcher.common.variable.Problem;
import consul.launcher.common.variable.Secret;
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
    /// @param warnings of files that another agent has written into the configuration directory
    public record Plan(
            List<SetupStep> steps,
            ConfigWriter writer,
            Map<String, String> withheld,
            List<Problem> problems,
            List<String> warnings) {

        public static final Plan NOTHING = new Plan(List.of(), ConfigWriter.NO_AGENT, Map.of(), List.of(), List.of());
    }

    private final ContainerSettings settings;
    private final Environment environment;
    private final ProcessCredentials self;
    private final ConfigWriter writer;
    private final Optional<String> localConfig;
    private final Optional<FileOwner> consul;
    private final DirectoryPlanner directories;
    private final Path configuredData;
    private final Path config;

    private final List<SetupStep> steps = new ArrayList<>();
    private final Map<String, String> withheld = new HashMap<>();
    private final List<Problem> problems = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    /// @param owner the user who gets the directories and files
    /// @param localConfig the text for `local.json`
    public SetupPlanner(
            Settings settings,
            ProcessCredentials self,
            Privileges owner,
            ConfigWriter writer,
            Optional<String> localConfig) {
        this.settings = settings.container();
        this.environment = settings.environment();
        this.self = self;
        this.writer = writer;
        this.localConfig = localConfig;
        this.consul = switch (owner) {
            case Privileges.Dropped user -> Optional.of(new FileOwner(user.uid(), user.gid()));
            case Privileges.Kept _ -> Optional.empty();
        };
        this.directories = new DirectoryPlanner(self, consul);
        this.configuredData = this.settings.dataDirectory().value();
        this.config = this.settings.configDirectory().value();
    }

    /// For `agent …` as a server or a client.
    ///
    /// @param data the agent's data directory; empty for an empty `-data-dir`, which is left to Consul
    public Plan forAgent(Optional<Path> data, GeneratedConfig secrets) {
        require(configuredDataDirectory(data), "set CONSUL_DATA_DIR");
        otherDataDirectory(data);
        configDirectory(localConfig.isEmpty() && secrets.isEmpty() ? Need.READ : Need.WRITE, secrets.secretsAndFiles());
        replaceLocalConfig();
        replaceSecrets(secrets);
        replaceTlsFiles(secrets);
        privilegedPorts();
        return plan();
    }

    /// For `agent -dev …`. The secrets file is kept, since it may belong to another agent that is running.
    public Plan forDevAgent(Optional<Path> data) {
        withholdIfUnusable(configuredDataDirectory(data), "-data-dir");
        otherDataDirectory(data);
        configDirectory(localConfig.isEmpty() ? Need.READ : Need.WRITE, List.of());
        replaceLocalConfig();
        privilegedPorts();
        return plan();
    }

    /// For `consul agent …`, which gets no directory from the launcher.
    public Plan forExplicitAgent() {
        steps.addAll(directories.provideAndOwn(configuredData, Need.NONE).steps());
        configDirectory(localConfig.isEmpty() ? Need.NONE : Need.WRITE, List.of());
        replaceLocalConfig();
        privilegedPorts();
        return plan();
    }

    /// For Consul's other commands, such as `members`.
    public Plan forConsulCommand() {
        steps.addAll(directories.provideAndOwn(configuredData, Need.NONE).steps());
        configDirectory(Need.NONE, List.of());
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
        return new Plan(List.copyOf(steps), writer, Map.copyOf(withheld), List.copyOf(problems), List.copyOf(warnings));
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

    private void configDirectory(Need need, List<Secret> secrets) {
        if (need != Need.NONE) {
            MissingDirectory.problem(Variables.CONSUL_CONFIG_DIR, config).ifPresent(problems::add);
        }
        Outcome outcome = directories.provideAndOwn(config, need);
        boolean isDefault = settings.configDirectory().origin().kind() == Origin.Kind.DEFAULT;
        if (need != Need.WRITE && isDefault && !Files.exists(config)) {
            withholdIfUnusable(outcome, "-config-dir");
        } else {
            require(outcome, configRemedy(secrets));
        }
    }

    private String configRemedy(List<Secret> secrets) {
        List<String> variables = new ArrayList<>();
        if (localConfig.isPresent()) {
            variables.add(Variables.CONSUL_LOCAL_CONFIG.name());
        }
        secrets.forEach(secret -> variables.add(secret.variable()));
        if (variables.isEmpty()) {
            return "set CONSUL_CONFIG_DIR";
        }
        return "set CONSUL_CONFIG_DIR, or put the configuration there as a file instead of "
                + String.join(", ", variables);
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

    /// Writes `local.json` for an agent, or removes the one that an earlier start of it wrote.
    private void replaceLocalConfig() {
        ConfigFile file = file(ContainerSettings.LOCAL_CONFIG_FILE);
        if (localConfig.isEmpty()) {
            if (ConfigFile.isUnchanged(file.path())) {
                removeOrWarn(file, "written by the launcher from a CONSUL_LOCAL_CONFIG that is no longer set");
            }
        } else if (Files.isDirectory(file.path())) {
            problems.add(new Problem(
                    file.path() + " is a directory, as Docker makes one where a file to mount is missing",
                    "remove it, or mount the file and unset CONSUL_LOCAL_CONFIG"));
        } else {
            file.warningIfReplacedBy(localConfig.get()).ifPresent(warnings::add);
            steps.add(writeLocalConfig(file, localConfig.get()));
        }
    }

    /// Tries to write `local.json` if it differs. Never removes it, since a running agent may use it.
    private void offerLocalConfig() {
        ConfigFile file = file(ContainerSettings.LOCAL_CONFIG_FILE);
        if (localConfig.isPresent() && !file.holds(localConfig.get())) {
            steps.add(writeLocalConfig(file, localConfig.get()).optional());
        }
    }

    private SetupStep writeLocalConfig(ConfigFile file, String text) {
        if (consul.isPresent() && !self.canChangeOwners()) {
            // Consul's user can't become the owner, so the file must be readable for all users.
            return SetupStep.writeLocalConfig(file, text, Optional.empty(), SetupStep.Readers.ALL);
        }
        return SetupStep.writeLocalConfig(file, text, consul, SetupStep.Readers.GROUP);
    }

    private void replaceSecrets(GeneratedConfig secrets) {
        ConfigFile file = file(SecretSettings.FILE);
        if (!secrets.isEmpty()) {
            file.warningIfReplacedBy(secrets.json()).ifPresent(warnings::add);
            steps.add(SetupStep.writeSecrets(file, secrets, consul));
        } else if (Files.exists(file.path())) {
            removeOrWarn(file, "whose variables are no longer set");
        }
    }

    /// The step for the secrets writes the files that this agent uses.
    private void replaceTlsFiles(GeneratedConfig secrets) {
        if (!Files.isDirectory(config.resolve(GeneratedConfig.TLS_DIRECTORY), LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        for (String name : GeneratedConfig.TLS_FILES) {
            ConfigFile file = file(GeneratedConfig.TLS_DIRECTORY + "/" + name);
            Optional<Secret> used = secrets.tlsFiles().stream()
                    .filter(pem -> pem.key().equals(name))
                    .findFirst();
            if (used.isPresent()) {
                file.warningIfReplacedBy(used.get().value()).ifPresent(warnings::add);
            } else if (ConfigFile.isUnchanged(file.path()) && file.isOwn()) {
                steps.add(SetupStep.remove(file, "which this agent doesn't use"));
            }
        }
    }

    private void removeOrWarn(ConfigFile file, String why) {
        file.warningIfKept().ifPresentOrElse(warnings::add, () -> steps.add(SetupStep.remove(file, why)));
    }

    private ConfigFile file(String name) {
        return new ConfigFile(config.resolve(name), writer);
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
