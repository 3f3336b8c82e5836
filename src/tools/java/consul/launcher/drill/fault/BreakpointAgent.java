package consul.launcher.drill.fault;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.ProtectionDomain;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/// A Java agent that blocks a thread of the operator at the entry of a method, so that the product needs no test
/// hooks. [Breakpoints] controls it by files. Its jar has this one class file, so it can have no nested classes.
public final class BreakpointAgent implements ClassFileTransformer {

    /// The system property that names the directory of the control files. It has a directory for each server, with the
    /// name of that server's [#SERVER].
    static final String DIRECTORY = "drill.breakpoints";

    /// A variable that differs between the servers.
    static final String SERVER = "CONSUL_HTTP_ADDR";

    /// The file with the [FaultStep#methods] of the step to block at, one a line.
    static final String ARMED = "armed";

    /// The blocked operator renames that file to this, followed by its process id.
    static final String HELD_BY = "held-by-";

    /// The operator goes on when there is a file with this name, followed by its process id.
    static final String RELEASED = "released-";

    private static final long POLL_NANOS = 20_000_000;

    private static final ThreadLocal<Set<String>> ENTERED = ThreadLocal.withInitial(HashSet::new);

    private final List<String> methods;

    private BreakpointAgent(List<String> methods) {
        this.methods = methods;
    }

    /// The launcher has the same JVM options as its operator, and is left as it is.
    ///
    /// @param methods all that a step may name, separated by commas
    public static void premain(String methods, Instrumentation instrumentation) {
        if (System.getProperty("sun.java.command", "").endsWith(" operate")) {
            instrumentation.addTransformer(new BreakpointAgent(List.of(methods.split(",", -1))));
        }
    }

    /// Is called first by each of those methods. If the armed step is reached, it returns only after a release.
    public static void enter(String method) throws IOException {
        ENTERED.get().add(method);
        Path armed = Path.of(System.getProperty(DIRECTORY), System.getenv(SERVER), ARMED);
        long pid = ProcessHandle.current().pid();
        try {
            List<String> step = Files.readAllLines(armed);
            if (!step.getLast().equals(method) || !ENTERED.get().containsAll(step)) {
                return;
            }
            Files.move(armed, armed.resolveSibling(HELD_BY + pid), StandardCopyOption.ATOMIC_MOVE);
        } catch (NoSuchFileException e) {
            // No step is armed.
            return;
        }
        while (!Files.deleteIfExists(armed.resolveSibling(RELEASED + pid))) {
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    @Override
    public byte[] transform(
            ClassLoader loader, String name, Class<?> redefined, ProtectionDomain domain, byte[] bytes) {
        if (!name.startsWith("consul/launcher/")) {
            return bytes;
        }
        String prefix = name.substring(name.lastIndexOf('/') + 1) + ".";
        if (methods.stream().noneMatch(method -> method.startsWith(prefix))) {
            return bytes;
        }
        // The default resolver would load classes, among them the one that is being loaded.
        ClassHierarchyResolver resolver = ClassHierarchyResolver.ofResourceParsing(loader);
        ClassFile classFile = ClassFile.of(ClassFile.ClassHierarchyResolverOption.of(resolver));
        return classFile.transformClass(classFile.parse(bytes), addBreakpoints(prefix));
    }

    private ClassTransform addBreakpoints(String prefix) {
        return (builder, element) -> {
            if (element instanceof MethodModel method && methods.contains(prefix + method.methodName())) {
                builder.transformMethod(method, callEnterFirst(prefix + method.methodName()));
            } else {
                builder.with(element);
            }
        };
    }

    private static MethodTransform callEnterFirst(String method) {
        ClassDesc agent = ClassDesc.of(BreakpointAgent.class.getName());
        MethodTypeDesc signature = MethodTypeDesc.of(ConstantDescs.CD_void, ConstantDescs.CD_String);
        return (builder, element) -> {
            if (element instanceof CodeModel body) {
                builder.withCode(code -> {
                    code.ldc(method).invokestatic(agent, "enter", signature);
                    body.forEach(code);
                });
            } else {
                builder.with(element);
            }
        };
    }
}
