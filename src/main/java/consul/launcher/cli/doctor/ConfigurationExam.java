package consul.launcher.cli.doctor;

import consul.launcher.agent.config.AgentArguments;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.agent.config.SettingsLayer;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Problem;
import consul.launcher.host.container.CgroupMemory;
import consul.launcher.host.container.CommandRunner;
import consul.launcher.host.container.Executables;
import consul.launcher.host.container.SetupStep;
import consul.launcher.host.metadata.TaskMemory;
import consul.launcher.start.context.LauncherContext;
import consul.launcher.start.plan.LaunchPlan;
import consul.launcher.start.plan.LaunchPlanResult;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// Has `consul validate` check the syntax, keys and types of an agent's files. Later checks don't count: it takes
/// none of the agent's flags, which may complete or override any value. An instance makes one check.
final class ConfigurationExam {

    private static final String FAILED = "Config validation failed: ";
    private static final String STDIN = "/dev/stdin";
    private static final int MOST_PARTS = 10;

    /// The heap of `consul validate` (about 16 MiB), and the code of Consul and the JVMs, which must stay in the
    /// page cache for the agent to answer in time.
    private static final long ROOM_MIB = 112;

    /// Consul takes up to 125 MiB more for 1 MB of service definitions.
    private static final long HEAP_PER_BYTE = 128;

    /// For a task's limit, whose use can't be seen: a small server, the launcher, the operator and `doctor`.
    private static final long ASSUMED_USE_MIB = 128;

    /// The name of a key. A word with more digits, or other signs, may be a secret in the place of a key.
    private static final String KEY = "(?:[A-Za-z_.\\[\\]-]|(?<=\\[)[0-9]{1,3}){1,80}+[0-9]?+";

    /// The parts of Consul's message that are shown. The rest may quote the file.
    private static final Pattern KNOWN = Pattern.compile("At [0-9]{1,9}:[0-9]{1,9}|Unknown token|illegal char"
            + "|literal not terminated|value out of range|expected (?:closing RBRACE|start of object|comma or list end)"
            + "|'" + KEY + "':? (?:expected (?:type '\\w{1,9}'|a map)|source data must be an array)"
            + "|invalid config key(?: " + KEY + "(?!\\S))?");

    /// @param obstacle why some of the configuration is unchecked
    record Findings(List<Problem> refused, Optional<String> obstacle) {}

    private final LauncherContext context;
    private final List<Problem> refused = new ArrayList<>();
    private final List<String> obstacles = new ArrayList<>();

    ConfigurationExam(LauncherContext context) {
        this.context = context;
    }

    /// @param running the arguments of the running agent, if that is the one to check
    Findings run(LaunchPlanResult planned, Optional<List<String>> running) {
        try {
            if (running.isPresent()) {
                checkRunning(AgentArguments.parse(running.get()));
            } else if (planned instanceof LaunchPlan plan) {
                checkPlanned(plan);
            } else {
                obstacles.add("the agent can't start");
            }
        } catch (IOException e) {
            obstacles.add("Consul can't be asked: " + e.getMessage());
        }
        return new Findings(refused, obstacles.stream().findFirst());
    }

    private void checkRunning(AgentArguments arguments) throws IOException {
        for (File given : pathsIn(arguments)) {
            if (!given.isAbsolute()) {
                obstacles.add(given + " is relative to the agent's working directory");
                return;
            }
            if (!given.canRead()) {
                obstacles.add(given + " can't be read here");
            }
        }
        checkFiles(arguments, List.of());
    }

    private void checkPlanned(LaunchPlan plan) throws IOException {
        AgentArguments arguments = AgentArguments.parse(plan.agentArguments());
        checkFiles(
                arguments,
                plan.invocation().steps().stream().map(SetupStep::path).toList());
        Optional<String> localConfig = context.settings().container().localConfig();
        if (localConfig.isPresent()) {
            String format = arguments.configFormat().isEmpty() ? "json" : arguments.configFormat();
            ask(format, List.of(new File(STDIN)), localConfig.get());
        }
    }

    /// @param replaced the files that the start writes or removes
    private void checkFiles(AgentArguments arguments, List<Path> replaced) throws IOException {
        SettingsLayer read = ExplicitSettings.of(arguments.words()).ofFiles();
        obstacles.addAll(read.unreadable());
        List<File> files = new ArrayList<>();
        for (Path file : read.files()) {
            // The launcher reports invalid JSON itself, with the line and column that Consul doesn't give.
            boolean isReported = read.invalidJson().containsKey(file.toString());
            if (isReported || replaced.contains(file) || !Files.isRegularFile(file) || !Files.isReadable(file)) {
                continue;
            }
            // For a link in a directory, Consul takes the format from the name of its target.
            Path named = pathsIn(arguments).contains(file.toFile()) ? file.toAbsolutePath() : file.toRealPath();
            files.add(named.toFile());
        }
        if (!files.isEmpty()) {
            ask(arguments.configFormat(), files, "");
        }
    }

    private static List<File> pathsIn(AgentArguments arguments) {
        return arguments.all("config-file", "config-dir").map(File::new).toList();
    }

    private void ask(String format, List<File> files, String input) throws IOException {
        Path consul = Executables.find(context.settings().environment(), "consul")
                .orElseThrow(() -> new IOException("it is not on the PATH"));
        requireRoom(input.length() + files.stream().mapToLong(File::length).sum());
        List<String> command = new ArrayList<>(List.of(consul.toString(), "validate", "-config-format=" + format));
        files.forEach(file -> command.add(file.toString()));
        CommandRunner.Result result = CommandRunner.runWithInput(command, input);
        String output = result.output();
        for (File file : files) {
            String[] parts = output.split(Pattern.quote(FAILED + "failed to parse " + file + ": "), 2);
            if (parts.length == 2) {
                refused.add(refusal(file.toString(), parts[1]));
                return;
            }
        }
        // Consul's errors in opening and reading a file begin with "config:".
        boolean failedAfterParsing = output.contains(FAILED) && !output.contains(FAILED + "config:");
        if (result.exitCode() != 0 && !failedAfterParsing) {
            throw new IOException("it ended with exit code " + result.exitCode());
        }
    }

    private static Problem refusal(String file, String reason) {
        String source = file.equals(STDIN) ? Variables.CONSUL_LOCAL_CONFIG.name() : file;
        List<String> known = KNOWN.matcher(reason)
                .results()
                .map(MatchResult::group)
                .limit(MOST_PARTS)
                .toList();
        return new Problem(
                "Consul refuses " + source + (known.isEmpty() ? "" : ": " + String.join(", ", known)),
                "correct it before the agent's next start or reload. 'consul validate' gives the whole message");
    }

    /// Under a tight limit the kernel kills nothing, but drops the agent's code from the page cache.
    private void requireRoom(long bytes) throws IOException {
        CgroupMemory cgroup = CgroupMemory.read(context.proc());
        Optional<CgroupMemory.Limit> limit = cgroup.limit();
        if (limit.isEmpty() && cgroup.mayHideLimit()) {
            limit = TaskMemory.ask(context.settings().metadata());
        }
        long used = cgroup.anonymousMebibytes().orElse(ASSUMED_USE_MIB);
        long needed = used + ROOM_MIB + ((bytes * HEAP_PER_BYTE) >> 20);
        if (limit.isPresent() && limit.get().mebibytes() < needed) {
            throw new IOException("that needs a memory limit of " + needed + " MiB, not "
                    + limit.get().mebibytes());
        }
    }
}
