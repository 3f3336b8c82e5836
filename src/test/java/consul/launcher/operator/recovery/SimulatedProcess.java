package consul.launcher.operator.recovery;

import consul.launcher.agent.data.DataFiles;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.data.RestoredSnapshot;
import consul.launcher.common.log.Log;
import consul.launcher.operator.raft.RaftCopier;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.event.Level;

/// A process that can be killed. Its code reaches the world only through this class, so after a kill it has no effect
/// any more, whatever errors it catches.
final class SimulatedProcess {

    static final class Killed extends Error {
        private static final long serialVersionUID = 1;
    }

    private final Consumer<String> beforeOperation;
    private boolean alive = true;

    SimulatedProcess(Consumer<String> beforeOperation) {
        this.beforeOperation = beforeOperation;
    }

    void kill() {
        alive = false;
    }

    boolean isAlive() {
        return alive;
    }

    void begin(String operation) {
        if (alive) {
            beforeOperation.accept(operation);
        }
        if (!alive) {
            throw new Killed();
        }
    }

    <T> T connect(Class<T> type, T target) {
        InvocationHandler handler = (_, method, arguments) -> {
            boolean isLastCopy = arguments != null && Arrays.asList(arguments).contains(RaftCopier.Pass.LAST);
            begin(isLastCopy ? "last update" : method.getName());
            try {
                return method.invoke(target, arguments);
            } catch (InvocationTargetException e) {
                throw e.getTargetException();
            }
        };
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    Log log(BiConsumer<Level, String> lines) {
        return new Log((level, line) -> {
            if (alive) {
                lines.accept(level, line);
            }
        });
    }

    LauncherFiles files(DataFiles disk) {
        return new LauncherFiles(new DataFiles(disk.data()) {
            @Override
            public RestoredSnapshot restoredSnapshot() {
                begin("restoredSnapshot");
                return disk.restoredSnapshot();
            }

            @Override
            public Optional<String> read(String name) throws IOException {
                begin("read " + name);
                return disk.read(name);
            }

            @Override
            public Instant writtenAt(String name) throws IOException {
                begin("writtenAt " + name);
                return disk.writtenAt(name);
            }

            @Override
            public boolean exists(String name) throws IOException {
                begin("exists " + name);
                return disk.exists(name);
            }

            @Override
            public void write(String name, String text) throws IOException {
                begin("write " + name);
                disk.write(name, text);
            }

            @Override
            public void writeUnsynced(String name, String text) throws IOException {
                begin("writeUnsynced " + name);
                disk.writeUnsynced(name, text);
            }

            @Override
            public void rename(String from, String to) throws IOException {
                begin("rename " + from);
                disk.rename(from, to);
            }

            @Override
            public void link(String from, String to) throws IOException {
                begin("link " + from);
                disk.link(from, to);
            }

            @Override
            public void delete(String name) throws IOException {
                begin("delete " + name);
                disk.delete(name);
            }
        });
    }
}
