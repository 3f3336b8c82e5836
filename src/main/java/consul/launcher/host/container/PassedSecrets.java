package consul.launcher.host.container;

import consul.launcher.common.files.FileErrors;
import consul.launcher.common.log.Log;
import consul.launcher.common.variable.Secret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// The files that Consul reads its secrets from. They are written before the start, and again before a reload if a
/// `_FILE` secret was rotated.
public final class PassedSecrets implements SetupStep.Change {

    private final ConfigFile file;
    private final Optional<FileOwner> owner;

    private GeneratedConfig config;

    PassedSecrets(ConfigFile file, GeneratedConfig config, Optional<FileOwner> owner) {
        this.file = file;
        this.config = config;
        this.owner = owner;
    }

    @Override
    public void make(CommandRunner runner, Consumer<String> warnings) throws IOException {
        write(config, warnings);
    }

    /// Writes the secrets that have changed. A secret that is missing from `later` keeps its value.
    public void renew(GeneratedConfig later, Log log) {
        GeneratedConfig current = config.updatedBy(later);
        if (current.equals(config)) {
            return;
        }
        try {
            requireSafePath();
            write(current, log::warn);
        } catch (IOException e) {
            log.warn("Consul keeps its old secrets: can't write " + file.path() + " (" + FileErrors.describe(e)
                    + "): make its directory writable, and send HUP again");
            return;
        }
        List<Secret> changed = new ArrayList<>(current.secretsAndFiles());
        changed.removeAll(config.secretsAndFiles());
        Log once = log.withoutRepetitions();
        changed.forEach(secret -> logChange(secret, once));
        config = current;
    }

    /// Consul's user may have replaced the directory by a link since the start.
    private void requireSafePath() throws IOException {
        if (owner.isPresent()) {
            FileOwner.resolveTrustedLinks(file.path().resolveSibling(""));
        }
    }

    private void write(GeneratedConfig content, Consumer<String> warnings) throws IOException {
        for (Secret pem : content.tlsFiles()) {
            var pemFile = new ConfigFile(tlsDirectory().resolve(pem.key()), file.writer());
            pemFile.write(pem.value(), owner, ConfigFile.OWNER_ONLY, warnings);
        }
        file.write(content.json(), owner, ConfigFile.OWNER_ONLY, warnings);
    }

    /// Creates the directory if it is missing. Fails if a link is in its place.
    private Path tlsDirectory() throws IOException {
        Path directory = file.path().resolveSibling(GeneratedConfig.TLS_DIRECTORY);
        if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
            Files.createDirectory(directory);
        }
        if (owner.isPresent()) {
            owner.get().chown(directory);
        }
        return directory;
    }

    private static void logChange(Secret secret, Log log) {
        if (secret.key().equals("encrypt")) {
            log.warn(secret.variable() + " has a new gossip key, which a running Consul ignores: install it with"
                    + " 'consul keyring', unless you already have");
        } else if (secret.key().startsWith("acl.")) {
            log.info(secret.variable() + " has a new token, which is passed to Consul");
        } else {
            log.info(secret.variable() + " has changed, and is passed to Consul");
        }
    }
}
