package consul.launcher.host.process;

import consul.launcher.common.files.DirectoryListing;
import consul.launcher.common.files.KernelFile;
import consul.launcher.common.variable.Environment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// The Consul agents that run in this container, by their command lines.
public final class RunningAgents {

    private static final String LAUNCHER_MAIN = "consul.launcher.cli.Main";
    private static final String PARENT = "PPid:";
    private static final String ADDRESSES = "net/fib_trie";

    private RunningAgents() {}

    /// @param process its directory in `/proc`, named after its process id
    /// @param arguments what follows `agent` on its command line
    /// @param ancestors their command lines, the parent's first
    public record Agent(Path process, List<String> arguments, List<List<String>> ancestors) {

        /// Whether a path in the agent's arguments is this directory, and not one of the same name in another
        /// container.
        public boolean means(Path argument, Path directory) {
            try {
                return Files.isSameFile(asAgentSeesIt(argument), directory);
            } catch (IOException e) {
                // Root without SYS_PTRACE may not follow the links of another user's process.
                return isSameInThisContainer(argument, directory);
            }
        }

        /// Its working directory. Root without SYS_PTRACE may not read that of another user's process, so that of its
        /// parent stands in for it, or else this process's own.
        public Path workingDirectory() {
            return workingDirectoryOf(process)
                    .or(() -> parentOf(process).flatMap(RunningAgents::workingDirectoryOf))
                    .orElse(Path.of("").toAbsolutePath());
        }

        /// Whether a launcher is among its ancestors.
        public boolean isSupervised() {
            return ancestors.stream().anyMatch(words -> words.contains(LAUNCHER_MAIN));
        }

        /// The arguments of the `consul-launcher run` that has started it. Empty if no ancestor shows them, as in exec
        /// mode without an init.
        public Optional<List<String>> argumentsOfRun() {
            for (List<String> words : ancestors) {
                int run = words.indexOf("run");
                if (run > 0 && isLauncher(words.get(run - 1))) {
                    return Optional.of(words.subList(run + 1, words.size()));
                }
            }
            return Optional.empty();
        }

        /// Whether it is in this process's network namespace; true if that can't be told. The namespaces' addresses are
        /// compared, since the link `ns/net` of another user's process can't be read.
        public boolean isInThisNetwork() {
            Path own = process.resolveSibling("self/" + ADDRESSES);
            try {
                return Files.mismatch(process.resolve(ADDRESSES), own) < 0;
            } catch (IOException e) {
                // Either the agent has just ended, or this kernel has no such file.
                return !Files.exists(own);
            }
        }

        private Path asAgentSeesIt(Path path) {
            if (path.isAbsolute()) {
                return process.resolve("root").resolve(Path.of("/").relativize(path));
            }
            return process.resolve("cwd").resolve(path);
        }

        private boolean isSameInThisContainer(Path argument, Path directory) {
            try {
                return argument.isAbsolute() && isInTheSameContainer() && Files.isSameFile(argument, directory);
            } catch (IOException e) {
                return false;
            }
        }

        private boolean isInTheSameContainer() throws IOException {
            return Files.mismatch(process.resolve("cgroup"), process.resolveSibling("self/cgroup")) < 0;
        }
    }

    /// The running agents, in no order. Empty where `/proc` can't be read.
    ///
    /// @param proc where the proc file system is mounted
    public static List<Agent> all(Path proc) {
        List<Agent> agents = new ArrayList<>();
        for (Path process : processes(proc)) {
            List<String> words = readWords(process.resolve("cmdline"));
            if (isAgent(words)) {
                agents.add(new Agent(process, words.subList(2, words.size()), commandLinesAbove(process)));
            }
        }
        return agents;
    }

    /// The processes of Consul that are ending, and have lost their command line. A killed one stays so for as long as
    /// one of its threads waits for a disk.
    public static List<Path> ending(Path proc) {
        return processes(proc).stream()
                .filter(process -> KernelFile.text(process.resolve("comm")).equals("consul\n"))
                .filter(process -> readWords(process.resolve("cmdline")).isEmpty())
                .toList();
    }

    /// The variables of a process's parent. None if they can't be read.
    public static Environment environmentOfParent(Path process) {
        Map<String, String> variables = parentOf(process).stream()
                .flatMap(parent -> readWords(parent.resolve("environ")).stream())
                .map(entry -> entry.split("=", 2))
                .filter(parts -> parts.length == 2)
                .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1], (first, _) -> first));
        return new Environment(variables);
    }

    private static List<Path> processes(Path proc) {
        try {
            return DirectoryListing.of(proc).stream()
                    .filter(RunningAgents::isProcess)
                    .toList();
        } catch (IOException e) {
            return List.of();
        }
    }

    private static List<List<String>> commandLinesAbove(Path process) {
        List<List<String>> lines = new ArrayList<>();
        for (Optional<Path> above = parentOf(process); above.isPresent(); above = parentOf(above.get())) {
            lines.add(readWords(above.get().resolve("cmdline")));
        }
        return lines;
    }

    /// Empty for a process that is gone, or whose parent is outside the container.
    private static Optional<Path> parentOf(Path process) {
        return KernelFile.field(process.resolve("status"), PARENT).map(process::resolveSibling);
    }

    private static Optional<Path> workingDirectoryOf(Path process) {
        try {
            return Optional.of(Files.readSymbolicLink(process.resolve("cwd")));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static boolean isProcess(Path entry) {
        return Character.isDigit(String.valueOf(entry.getFileName()).charAt(0));
    }

    private static boolean isLauncher(String program) {
        return program.equals(LAUNCHER_MAIN) || program.endsWith("consul-launcher");
    }

    private static boolean isAgent(List<String> words) {
        if (words.size() < 2 || !words.get(1).equals("agent")) {
            return false;
        }
        String program = words.getFirst();
        return program.equals("consul") || program.endsWith("/consul");
    }

    /// A process's `cmdline` or `environ`, in which each word ends with a NUL.
    private static List<String> readWords(Path file) {
        String text = KernelFile.text(file);
        return text.isEmpty()
                ? List.of()
                : List.of(text.substring(0, text.length() - 1).split("\0", -1));
    }
}
