package consul.launcher.agent.api;

import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.settings.ConsulApiSettings.Address;
import consul.launcher.common.tls.Pem;
import consul.launcher.common.tls.TlsException;
import consul.launcher.common.variable.Problem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Keeps an [AgentEndpoint], and renews it when the address or a file that the settings name has changed. Tokens and
/// certificates are often made after the start, and they rotate.
final class EndpointCache {

    private final ApiLocation location;
    private final ConsulApiSettings settings;
    private final RequestRoute route;
    private final Consumer<Problem> problems;
    private final ConnectionLimit limit;

    private @Nullable AgentEndpoint endpoint;
    private @Nullable Address address;

    /// The files' fingerprint at the last attempt to make an endpoint.
    private String lastFingerprint = "";

    /// @param problems receives each problem with the token file, once per change of that file, and a warning when the
    ///     [ConnectionLimit] is reached
    EndpointCache(ApiLocation location, ConsulApiSettings settings, RequestRoute route, Consumer<Problem> problems) {
        this.route = route;
        this.location = location;
        this.settings = settings;
        this.problems = problems;
        this.limit = new ConnectionLimit(problems);
    }

    /// @throws TlsException if the certificates have never been usable
    synchronized AgentEndpoint current() throws TlsException {
        Address now = location.current();
        if (!now.equals(address)) {
            address = now;
            endpoint = null;
        }
        // Taken before the files are read, so that the next call notices a change in between.
        String fingerprint =
                settings.files().stream().map(EndpointCache::fingerprint).collect(Collectors.joining());
        boolean changed = !fingerprint.equals(lastFingerprint);
        lastFingerprint = fingerprint;
        if (endpoint != null && !changed) {
            return endpoint;
        }
        List<Problem> tokenProblems = new ArrayList<>();
        ConsulApiSettings withToken = settings.withTokenOfFile(tokenProblems::add);
        if (changed) {
            tokenProblems.forEach(problems);
        }
        try {
            endpoint = open(now, withToken);
        } catch (TlsException e) {
            // In the middle of a rotation the old certificates still work.
            if (endpoint == null) {
                throw e;
            }
        }
        return endpoint;
    }

    private AgentEndpoint open(Address at, ConsulApiSettings withToken) throws TlsException {
        if (!(at instanceof Address.Tcp tcp)) {
            return AgentEndpoint.of(at, withToken);
        }
        return switch (route) {
            case LOCAL_AGENT -> AgentEndpoint.of(tcp, withToken).with(limit);
            case OTHER_HOST -> AgentEndpoint.of(tcp, withToken);
            case VERIFIED_SERVER -> AgentEndpoint.ofServer(tcp, withToken);
            case CONFIGURED_HTTPS -> AgentEndpoint.byConfiguration(tcp, withToken);
        };
    }

    /// What was wrong with the client certificate in the last handshake; each fault is returned once.
    synchronized Optional<String> takeCertificateFault() {
        return endpoint == null ? Optional.empty() : endpoint.takeCertificateFault();
    }

    /// A text that changes with the content of a file, or of the files in a directory.
    private static String fingerprint(Path path) {
        try {
            List<Path> files = Files.isDirectory(path) ? Pem.filesIn(path) : List.of(path);
            StringBuilder fingerprint = new StringBuilder();
            for (Path file : files) {
                fingerprint.append(file).append(Files.readAttributes(file, "unix:ino,lastModifiedTime,size"));
            }
            return fingerprint.toString();
        } catch (IOException e) {
            return e.toString();
        }
    }
}
