package consul.launcher.host.container;

import consul.launcher.common.files.FileErrors;
import consul.launcher.common.log.Log;
import consul.launcher.common.variable.Secret;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// The files that Consul reads its secrets from. They are written before the start, and again before a reload if a
/// `_FILE` secret was rotated.
public final class PassedSecrets implements SetupStep.Change {

    private final GeneratedFiles files;
    private final Privileges reader;

    private GeneratedConfig config;

    PassedSecrets(GeneratedFiles files, GeneratedConfig config, Privileges reader) {
        this.files = files;
        this.config = config;
        this.reader = reader;
    }

    public GeneratedFiles files() {
        return files;
    }

    @Override
    public void make(CommandRunner runner) throws IOException {
        write(config);
    }

    /// Writes the secrets that have changed. A secret that is missing from `later` keeps its value.
    public void renew(GeneratedConfig later, Log log) {
        GeneratedConfig current = config.updatedBy(later);
        if (current.equals(config)) {
            return;
        }
        try {
            write(current);
        } catch (IOException e) {
            log.warn("Consul keeps its old secrets: can't write in " + files.directory() + " (" + FileErrors.describe(e)
                    + "): make room there, and send HUP again");
            return;
        }
        List<Secret> changed = new ArrayList<>(current.secretsAndFiles());
        changed.removeAll(config.secretsAndFiles());
        Log once = log.withoutRepetitions();
        changed.forEach(secret -> logChange(secret, once));
        config = current;
    }

    private void write(GeneratedConfig content) throws IOException {
        for (Secret pem : content.tlsFiles()) {
            files.write(pem.key(), pem.value(), reader);
        }
        files.write(GeneratedFiles.SECRETS, content.json(content.keys()), reader);
        if (!content.refilled().isEmpty()) {
            files.write(GeneratedFiles.REFILLED, content.json(content.refilled()), reader);
        }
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
