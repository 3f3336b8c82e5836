package consul.launcher.launch;

import consul.launcher.command.AgentDefinition;
import consul.launcher.command.Diagnostics;
import consul.launcher.config.ContainerSettings.Mode;
import consul.launcher.config.Settings;
import consul.launcher.container.Privileges;
import consul.launcher.container.ProcessCredentials;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Warnings and notes about an agent that will be started. None of them stops the launch.
///
/// @param user the one that Consul runs as
record AgentAdvice(AgentDefinition agent, Privileges user, Diagnostics diagnostics) {

    /// Adds what holds for `agent …` and `consul agent …` alike.
    void addGeneral(Settings settings, ProcessCredentials self) {
        switch (user) {
            case Privileges.Kept kept -> kept.warning().ifPresent(diagnostics::warn);
            case Privileges.Dropped dropped -> {
                warnOfLostSignals(dropped, settings.container().mode(), self);
                warnOfUnreadableFiles(dropped);
            }
        }
        noteFiles();
        agent.role().ifPresent(role -> WatchNotes.add(settings, role, diagnostics));
    }

    private void warnOfLostSignals(Privileges.Dropped consul, Mode mode, ProcessCredentials self) {
        if (mode == Mode.SUPERVISE && consul.uid() != 0 && !self.canSignalOthers()) {
            diagnostics.warn("no signal will reach Consul, which runs as uid " + consul.uid()
                    + ": the capability KILL is missing, so a stop of the container kills it without a leave;"
                    + " add KILL, or start the container as that user");
        }
    }

    /// `COPY` can leave configuration files in an image that only root may read.
    private void warnOfUnreadableFiles(Privileges.Dropped consul) {
        for (Path file : agent.explicit().files()) {
            Optional<String> refusal = consul.refusalToRead(file);
            refusal.ifPresent(why -> diagnostics.warn(why + ", so Consul won't start: give it mode 0644"));
        }
    }

    private void noteFiles() {
        List<String> files =
                agent.explicit().files().stream().map(Path::toString).toList();
        if (!files.isEmpty()) {
            diagnostics.note("Consul reads " + String.join(", ", files));
        }
    }

    /// Only the user who wrote Consul's data can read it, and a new image or setting may change Consul's user.
    void warnOfUnreadableData(Path data) {
        if (!agent.isClusterMember()) {
            return;
        }
        Path file = data.resolve("node-id");
        String remedy = ", so Consul won't start: give all of " + data + " to the user that it runs as (chown -R)";
        if (user instanceof Privileges.Dropped consul) {
            consul.refusalToRead(file).ifPresent(why -> diagnostics.warn(why + remedy));
        } else if (Files.exists(file) && !Files.isReadable(file)) {
            diagnostics.warn(file + " can't be read" + remedy);
        }
    }

    void noteIfAlone() {
        if (agent.isAlone()) {
            diagnostics.note("no server to join is set, so this client waits until another agent joins it: set TAG_KEY"
                    + " and TAG_VALUE, or CONSUL_RETRY_JOIN, or give -retry-join");
        }
    }
}
