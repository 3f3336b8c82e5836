package consul.launcher.container;

import consul.launcher.config.Environment;
import consul.launcher.config.FileErrors;
import consul.launcher.config.Log;
import consul.launcher.config.Problem;
import consul.launcher.config.SecretSettings;
import consul.launcher.config.SecretSettings.Secret;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The secrets in the file that Consul reads them from. It is written before the start, and again before a reload if
/// a `_FILE` secret was rotated.
public final class PassedSecrets implements SetupStep.Change {

    private final Path file;
    private final Optional<FileOwner> owner;
    private List<Secret> secrets;

    PassedSecrets(Path file, List<Secret> secrets, Optional<FileOwner> owner) {
        this.file = file;
        this.secrets = secrets;
        this.owner = owner;
    }

    @Override
    public void make(CommandRunner runner) throws IOException {
        write(secrets);
    }

    /// Reads each secret again. One whose file can't be used keeps its value.
    public void renew(Environment environment, Log log) {
        List<Secret> current = new ArrayList<>();
        for (Secret secret : secrets) {
            current.add(readAgain(secret, environment, log));
        }
        if (current.equals(secrets)) {
            return;
        }
        try {
            requireSafePath();
            write(current);
        } catch (IOException e) {
            log.warn("Consul keeps its old secrets: can't write " + file + " (" + FileErrors.describe(e)
                    + "): make its directory writable, and send HUP again");
            return;
        }
        for (Secret secret : current) {
            if (!secrets.contains(secret)) {
                logChange(secret, log);
            }
        }
        secrets = current;
    }

    private static Secret readAgain(Secret old, Environment environment, Log log) {
        SecretSettings read = SecretSettings.read(environment, (key, _) -> key.equals(old.key()));
        for (Problem problem : read.problems()) {
            log.warn("Consul keeps the old secret: " + problem.line());
        }
        return read.secrets().isEmpty() ? old : read.secrets().getFirst();
    }

    /// Consul's user may have replaced the directory by a link since the start.
    private void requireSafePath() throws IOException {
        if (owner.isPresent()) {
            FileOwner.followed(file.resolveSibling(""));
        }
    }

    private void write(List<Secret> all) throws IOException {
        ConfigFile.write(file, ConfigFile.json(all), owner, "rw-------");
    }

    private static void logChange(Secret secret, Log log) {
        if (secret.key().equals("encrypt")) {
            log.warn(secret.variable() + " has a new gossip key, which a running Consul ignores: install it with"
                    + " 'consul keyring', unless that is done");
        } else {
            log.info(secret.variable() + " has a new token, which is passed to Consul");
        }
    }
}
