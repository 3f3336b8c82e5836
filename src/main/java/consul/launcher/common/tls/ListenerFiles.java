package consul.launcher.common.tls;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The PEM files that Consul's configuration names for one of its listeners.
///
/// @param authorities `ca_file`, or else the directory `ca_path`
public record ListenerFiles(Optional<Path> authorities, Optional<Path> certificate, Optional<Path> key) {

    /// None if no file is named.
    List<X509Certificate> readAuthorities() throws TlsException {
        List<X509Certificate> all = new ArrayList<>();
        if (authorities.isPresent()) {
            for (Path file : Pem.filesIn(authorities.get())) {
                all.addAll(Pem.certificates(file));
            }
        }
        return all;
    }
}
