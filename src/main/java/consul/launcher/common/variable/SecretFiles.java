package consul.launcher.common.variable;

import consul.launcher.common.files.FileErrors;
import consul.launcher.common.log.ResourceLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import okhttp3.ResponseBody;

/// Reads a secret from the file that a `_FILE` variable names, as ECS and Docker mount it.
public final class SecretFiles {

    /// No secret that Consul takes is longer.
    private static final long MAX_BYTES = 64 * 1024;

    /// The limit for PEM text, which is the same as for the files of `CONSUL_CACERT` and the like.
    private static final long MAX_DOCUMENT_BYTES = 2 << 20;

    private SecretFiles() {}

    /// Reads the file's text as a value of `variable`. Problems belong to the variable's `_FILE` form.
    public static <T> Reading<T> read(Variable<T> variable, Path file) {
        Variable<Path> source = variable.fileForm();
        // By mistake, the variable may hold the secret itself, which must not be logged.
        String shown = file.isAbsolute() ? file.toString() : "a relative path";
        try {
            // A pipe could keep the start waiting, and a device never ends.
            if (!Files.isRegularFile(file) && !Files.notExists(file)) {
                return refused(source, shown + " is not a regular file", "name another file");
            }
            boolean isDocument = variable.type().syntax() == ValueType.Syntax.DOCUMENT;
            if (Files.size(file) > (isDocument ? MAX_DOCUMENT_BYTES : MAX_BYTES)) {
                return refused(source, shown + " is longer than any secret", "name another file");
            }
            // okhttp honours a byte-order mark, which Windows tools put before UTF-16.
            String content = ResponseBody.create(Files.readAllBytes(file), null).string();
            if (content.indexOf('\0') >= 0) {
                String fault = shown + " has NUL bytes, as DER and UTF-16 without a byte-order mark do";
                return refused(source, fault, "save it as UTF-8, and a certificate or key as PEM");
            }
            String text = Cleaning.of(content, variable.type().syntax());
            if (text.isEmpty()) {
                return refused(source, shown + " is empty", "put the secret there");
            }
            return variable.type().read(source, text);
        } catch (IOException e) {
            String remedy = ResourceLimits.describe(e).orElse(source.remedy());
            return refused(source, "can't read " + shown + " (" + FileErrors.describe(e) + ")", remedy);
        }
    }

    private static <T> Reading<T> refused(Variable<Path> source, String fault, String remedy) {
        return Reading.refused(new Problem(source + ": " + fault, remedy, Optional.of(source)));
    }
}
