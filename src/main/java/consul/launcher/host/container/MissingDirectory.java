package consul.launcher.host.container;

import consul.launcher.common.variable.Environment;
import consul.launcher.common.variable.Problem;
import consul.launcher.common.variable.Typo;
import consul.launcher.common.variable.Variable;
import java.nio.file.Path;
import java.util.Optional;

/// Checks a directory that a variable names before it is created. Under a mistyped name, an agent would start
/// without its configuration, or keep its data outside of its volume.
public final class MissingDirectory {

    private MissingDirectory() {}

    /// Why the directory must not be created; empty if it exists, or if the missing part of its name has no [Typo].
    public static Optional<Problem> problem(Variable<Path> variable, Path directory) {
        Path missing = FileOwner.nearestExisting(directory).relativize(directory.toAbsolutePath());
        Optional<Typo> typo = Typo.find(missing.toString());
        // Bytes that are not UTF-8 are a problem of the variable already.
        if (typo.isEmpty() || directory.toString().indexOf(Environment.UNREADABLE) >= 0) {
            return Optional.empty();
        }
        String fault = "is '" + directory.toString() + "', which doesn't exist and "
                + typo.get().cause();
        return Optional.of(
                variable.problem(fault, typo.get().remedy() + ", or create the directory if that is its name"));
    }
}
