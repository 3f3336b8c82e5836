package consul.launcher.image;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.command.InspectContainerResponse.ContainerState;
import com.github.dockerjava.api.model.HostConfig;
import consul.launcher.testkit.Eventually;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.Container;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.output.OutputFrame;
import org.testcontainers.containers.startupcheck.StartupCheckStrategy;
import org.testcontainers.utility.DockerImageName;

/// A started container, whatever became of it: that it ended at once is a result too. Closing it removes it with its
/// anonymous volumes.
///
/// It has loopback only. On Docker's bridge an agent would reach the metadata service of an EC2 build machine.
final class Launched implements AutoCloseable {

    /// How long a test waits for a container at most: far beyond what any needs, so that a slow machine fails no
    /// test.
    static final Duration PATIENCE = Duration.ofSeconds(90);

    static final String NO_NETWORK = "none";

    private final GenericContainer<?> container;

    private Launched(GenericContainer<?> container) {
        this.container = container;
    }

    /// Starts an image with these arguments, or its own where there are none.
    @SuppressWarnings("resource") // closed by close()
    static Launched start(String image, Consumer<CreateContainerCmd> settings, String... arguments) {
        GenericContainer<?> container = new GenericContainer<>(DockerImageName.parse(image))
                .withStartupCheckStrategy(new Started())
                .withStartupAttempts(1)
                .withNetworkMode(NO_NETWORK)
                .withCreateContainerCmdModifier(settings.andThen(host(Launched::requireNoNetwork)));
        if (arguments.length > 0) {
            container.withCommand(arguments);
        }
        container.start();
        return new Launched(container);
    }

    private static void requireNoNetwork(HostConfig host) {
        if (!NO_NETWORK.equals(host.getNetworkMode())) {
            throw new AssertionError("a container could reach AWS by the network " + host.getNetworkMode());
        }
    }

    /// Runs an image to its end.
    static Ended run(String image, Consumer<CreateContainerCmd> settings, String... arguments) {
        try (Launched launched = start(image, settings, arguments)) {
            return launched.await(PATIENCE);
        }
    }

    static Consumer<CreateContainerCmd> variables(String... variables) {
        return command -> command.withEnv(variables);
    }

    static Consumer<CreateContainerCmd> host(Consumer<HostConfig> change) {
        return command -> change.accept(Objects.requireNonNull(command.getHostConfig()));
    }

    GenericContainer<?> container() {
        return container;
    }

    private ContainerState state() {
        DockerClient docker = DockerClientFactory.lazyClient();
        return docker.inspectContainerCmd(container.getContainerId()).exec().getState();
    }

    Ended await(Duration patience) {
        Eventually.until("the end of " + this, patience, () -> !Boolean.TRUE.equals(state().getRunning()));
        int code = Math.toIntExact(Objects.requireNonNull(state().getExitCodeLong(), "exit code"));
        return new Ended(code, log(OutputFrame.OutputType.STDOUT), log(OutputFrame.OutputType.STDERR));
    }

    /// `docker stop`, with a time that a container which handles signals doesn't need.
    Ended stop() {
        DockerClientFactory.lazyClient()
                .stopContainerCmd(container.getContainerId())
                .withTimeout(Math.toIntExact(PATIENCE.toSeconds()))
                .exec();
        return await(PATIENCE);
    }

    String log(OutputFrame.OutputType type) {
        return container.getLogs(type);
    }

    /// What a command in it says on stdout.
    ///
    /// @throws AssertionError if it fails
    String tell(String... command) {
        try {
            Container.ExecResult result = container.execInContainer(command);
            if (result.getExitCode() != 0) {
                throw new AssertionError(List.of(command) + " in " + this + ": " + result);
            }
            return result.getStdout();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted while running " + List.of(command), e);
        }
    }

    /// Waits until the agent in it knows a leader.
    Launched awaitLeader() {
        Eventually.value(
                () -> "a leader in " + this + "\n" + log(OutputFrame.OutputType.STDERR),
                PATIENCE,
                () -> Optional.of(tell("consul", "operator", "raft", "list-peers", "-stale=false")));
        return this;
    }

    /// The processes in it, each as user and command line.
    List<String> processes() {
        return tell("ps", "-o", "user,args")
                .lines()
                .skip(1)
                .map(line -> line.strip().replaceFirst(" +", " "))
                .toList();
    }

    /// Those of Consul.
    List<String> consuls() {
        return processes().stream()
                .filter(process -> process.matches("\\S+ (/bin/)?consul .*"))
                .toList();
    }

    @Override
    public void close() {
        container.stop();
    }

    @Override
    public String toString() {
        return container.getDockerImageName() + " " + container.getContainerId();
    }

    /// A container that has ended.
    record Ended(int exitCode, String stdout, String stderr) {}

    /// Testcontainers calls a container that ends at once a failure.
    private static final class Started extends StartupCheckStrategy {

        @Override
        public StartupStatus checkStartupState(DockerClient client, String id) {
            return StartupStatus.SUCCESSFUL;
        }
    }
}
