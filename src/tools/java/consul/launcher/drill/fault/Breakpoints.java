package consul.launcher.drill.fault;

import static consul.launcher.testkit.Unchecked.io;
import static consul.launcher.testkit.Unchecked.list;

import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collections;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/// Holds the operators of a stage at a [FaultStep], by the [BreakpointAgent].
record Breakpoints(Stage stage, Path directory) {

    /// An operator with a thread that is blocked, and the server that it works for.
    record Held(LocalAgent server, ProcessHandle operator) {}

    /// Gives the Java agent to all servers that are started from now on.
    ///
    /// @throws AssertionError if a step names a method that the launcher doesn't have
    static Breakpoints install(Stage stage) {
        Path product = stage.cluster().launcher().resolveSibling("consul-launcher.jar");
        Set<String> methods = new TreeSet<>();
        for (FaultStep step : FaultStep.values()) {
            methods.addAll(step.methods());
        }
        for (String method : methods) {
            Stage.require(
                    io(() -> hasMethod(product, method)), "the launcher has " + method + ", which FaultStep names");
        }
        Path directory = stage.cluster().share("breakpoints");
        Path jar = io(() -> writeAgentJar(directory));
        String agent = "-javaagent:" + jar + "=" + String.join(",", methods);
        String control = "-D" + BreakpointAgent.DIRECTORY + "=" + directory;
        // An AOT cache has classes that are linked already, which an agent can't change.
        stage.starter().set("CONSUL_LAUNCHER_JVM_OPTIONS", String.join(" ", "-XX:AOTMode=off", agent, control));
        return new Breakpoints(stage, directory);
    }

    /// Has the next operator on this server's instance that reaches this step held there.
    void arm(LocalAgent server, FaultStep step) {
        Path control = directoryOf(server);
        Path partial = io(() -> Files.write(control.resolve("partial"), step.methods()));
        io(() -> Files.move(partial, control.resolve(BreakpointAgent.ARMED), StandardCopyOption.ATOMIC_MOVE));
    }

    /// Waits until an operator on this server's instance has reached the step that was armed.
    Held await(LocalAgent server, FaultStep step) {
        Path file = LocalCluster.value(
                () -> "the operator of " + server + " at '" + step.label() + "' " + step.methods(),
                () -> heldFile(server));
        io(() -> Files.deleteIfExists(file));
        long pid = Long.parseLong(file.getFileName().toString().substring(BreakpointAgent.HELD_BY.length()));
        LocalAgent running = stage.cluster().agent(server.spec().id());
        return running.processes("java").stream()
                .filter(process -> process.pid() == pid)
                .map(operator -> new Held(running, operator))
                .findFirst()
                .orElseThrow(
                        () -> new AssertionError("the operator at '" + step.label() + "' has ended before the fault"));
    }

    /// Lets an operator go on.
    void release(Held held) {
        Stage.require(held.operator().isAlive(), "the operator of " + held.server() + " was held until now");
        String name = BreakpointAgent.RELEASED + held.operator().pid();
        io(() -> Files.createFile(directoryOf(held.server()).resolve(name)));
    }

    private Optional<Path> heldFile(LocalAgent server) {
        return list(directoryOf(server)).stream()
                .filter(file -> file.getFileName().toString().startsWith(BreakpointAgent.HELD_BY))
                .findFirst();
    }

    private Path directoryOf(LocalAgent server) {
        String name = Objects.requireNonNull(server.environment().get(BreakpointAgent.SERVER));
        return io(() -> Files.createDirectories(directory.resolve(name)));
    }

    private static boolean hasMethod(Path product, String method) throws IOException {
        int dot = method.indexOf('.');
        String file = "/" + method.substring(0, dot) + ".class";
        String name = method.substring(dot + 1);
        try (JarFile jar = new JarFile(product.toFile())) {
            for (JarEntry entry : Collections.list(jar.entries())) {
                if (entry.getName().endsWith(file)) {
                    ClassModel type =
                            ClassFile.of().parse(jar.getInputStream(entry).readAllBytes());
                    return type.methods().stream()
                            .anyMatch(each -> each.methodName().equalsString(name));
                }
            }
        }
        return false;
    }

    private static Path writeAgentJar(Path directory) throws IOException {
        Class<?> agent = BreakpointAgent.class;
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", agent.getName());
        String entry = agent.getName().replace('.', '/') + ".class";
        Path jar = directory.resolve("agent.jar");
        try (InputStream in = Objects.requireNonNull(agent.getResourceAsStream("/" + entry));
                JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest)) {
            out.putNextEntry(new JarEntry(entry));
            in.transferTo(out);
        }
        return jar;
    }
}
