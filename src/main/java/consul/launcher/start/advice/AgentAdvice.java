package consul.launcher.start.advice;

import consul.launcher.agent.command.ConfiguredAgent;
import consul.launcher.agent.command.Diagnostics;
import consul.launcher.agent.config.CertificateExpiry;
import consul.launcher.agent.config.ConsulOption;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.agent.data.Keyring;
import consul.launcher.common.settings.ContainerSettings.Mode;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.text.Names;
import consul.launcher.common.variable.Problem;
import consul.launcher.common.variable.Secret;
import consul.launcher.host.container.Privileges;
import consul.launcher.host.container.ProcessCredentials;
import consul.launcher.host.container.UserIds;
import consul.launcher.start.context.LauncherContext;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Warnings and notes about an agent that will be started. None of them stops the launch.
///
/// @param user the user that Consul runs as
public record AgentAdvice(ConfiguredAgent agent, Privileges user, Diagnostics diagnostics) {

    /// What Consul opens in its data directory at the start.
    private static final List<String> DATA =
            List.of("node-id", "serf", "serf/local.snapshot", "serf/local.keyring", "services", "checks");

    private static final List<String> SERVER_DATA =
            List.of("raft", "raft/peers.json", "raft/raft.db", "raft/wal", "raft/snapshots", "serf/remote.keyring");

    /// All checks of an agent that will start, for `agent …` and `consul agent …` alike.
    ///
    /// @param settings including those that Consul's configuration implies
    /// @param secrets the secrets that the launcher passes to Consul
    public void give(LauncherContext context, Settings settings, Path data, List<Secret> secrets) {
        warnOfUnreadableData(data);
        warnOfUser(settings, context.credentials());
        warnOfUnreadableTlsFiles();
        Instant now = context.clock().instant();
        new CertificateExpiry(settings.environment(), agent.explicit())
                .overdue(now)
                .flatMap(end -> end.problem(now))
                .map(Problem::line)
                .filter(line -> !diagnostics.warningLines().contains(line))
                .ifPresent(diagnostics::warn);
        noteFiles();
        settings.agent()
                .value(Variables.CONSUL_DISK_STALL_TIMEOUT)
                .ifPresent(timeout -> diagnostics.note(
                        effectOfStall(timeout, settings.container().mode())));
        new PrivilegedPortCheck(context, user, diagnostics).run(agent.explicit());
        new PersistedTokenCheck(agent.explicit(), secrets, diagnostics).run(data);
        warnOfOtherKeyring(new Keyring(data), secrets);
    }

    /// The further checks of `agent …`, whose flags the launcher derives.
    public void giveOnDerivedFlags(Settings settings) {
        warnOfMissingConfiguration(settings);
        noteIfAlone();
    }

    /// Warns of a standby client whose Consul leaves on TERM, whatever `CONSUL_LEAVE` says.
    ///
    /// @param leavesByDefault whether it does so if the user's configuration doesn't say
    public void giveOnStandby(Settings settings, boolean leavesByDefault) {
        Optional<ExplicitSettings.Setting> given = agent.explicit().find(ConsulOption.LEAVE_ON_TERMINATE);
        boolean leaves = given.map(ExplicitSettings.Setting::isTrue).orElse(leavesByDefault);
        if (settings.container().isStandby() && leaves) {
            String setting = given.map(ExplicitSettings.Setting::by).orElse("leave_on_terminate");
            diagnostics.warn("standby not working: each handover makes the agent leave, which ends its services and"
                    + " sessions: set " + setting + " to false, in both tasks");
        }
    }

    private void warnOfUser(Settings settings, ProcessCredentials self) {
        switch (user) {
            case Privileges.Kept kept -> kept.warning().ifPresent(diagnostics::warn);
            case Privileges.Dropped dropped -> {
                warnOfLostSignals(dropped, settings.container().mode(), self);
                warnOfUnreadableFiles(dropped.ids());
            }
            case Privileges.Running running -> warnOfUnreadableFiles(running.ids());
        }
    }

    private void warnOfLostSignals(Privileges.Dropped consul, Mode mode, ProcessCredentials self) {
        if (mode == Mode.SUPERVISE && consul.uid() != 0 && !self.canSignalOthers()) {
            diagnostics.warn("no signal will reach Consul, which runs as uid " + consul.uid()
                    + ": the capability KILL is missing, so a stop of the container kills it without a leave;"
                    + " add KILL, or start the container as that user");
        }
    }

    /// `COPY` can leave configuration files in an image that only root may read.
    private void warnOfUnreadableFiles(UserIds consul) {
        for (Path file : agent.explicit().files()) {
            Optional<String> refusal = consul.refusalToRead(file);
            refusal.ifPresent(why -> diagnostics.warnOfUnreadableFile(why, "give it mode 0644"));
        }
    }

    private void warnOfUnreadableTlsFiles() {
        for (String file : agent.explicit().tlsFiles()) {
            // Unlike Path.of, File takes any text.
            if (new File(file).isFile()) {
                Optional<String> refusal = refusalToRead(Path.of(file));
                refusal.ifPresent(why -> diagnostics.warnOfUnreadableFile(why, "give it to Consul's user (chown)"));
            }
        }
    }

    /// Only warns: either key may be the cluster's, so the launcher doesn't replace one with the other.
    private void warnOfOtherKeyring(Keyring keyring, List<Secret> secrets) {
        for (Secret secret : secrets) {
            if (secret.key().equals("encrypt") && keyring.lacks(secret.value())) {
                diagnostics.warn("Consul uses the gossip keys in " + keyring.file() + ", and that of "
                        + secret.variable()
                        + " isn't among them: if this agent can't join, it has missed a rotation, so"
                        + " delete serf/*.keyring and restart it; if it is a member, finish the rotation");
            }
        }
    }

    private String effectOfStall(Duration timeout, Mode mode) {
        String unused = Variables.CONSUL_DISK_STALL_TIMEOUT + " not used: ";
        if (!agent.isServer()) {
            return unused + "it is for servers";
        }
        if (mode == Mode.EXEC) {
            return unused + "with CONSUL_LAUNCHER_MODE=exec no launcher keeps running to watch the disk";
        }
        return "as the leader, this server may be killed if its disk stalls for " + timeout.toSeconds() + " s ("
                + Variables.CONSUL_DISK_STALL_TIMEOUT + ")";
    }

    private void noteFiles() {
        List<String> files =
                agent.explicit().files().stream().map(Path::toString).toList();
        if (!files.isEmpty()) {
            diagnostics.note("Consul reads " + Names.first(5, files));
        }
    }

    /// Only the user who wrote Consul's data can read it, and a new image or setting may change Consul's user. A manual
    /// recovery can also leave files there that belong to root.
    private void warnOfUnreadableData(Path data) {
        if (!agent.isClusterMember()) {
            return;
        }
        List<String> names = new ArrayList<>(DATA);
        if (agent.isServer()) {
            names.addAll(SERVER_DATA);
        }
        for (String name : names) {
            Optional<String> refusal = refusalToRead(data.resolve(name));
            if (refusal.isPresent()) {
                diagnostics.warnOfUnreadableFile(
                        refusal.get(),
                        "start the container as that file's owner, or give all of " + data
                                + " to the user that Consul runs as ('chown -R')");
                return;
            }
        }
    }

    /// Why Consul can't read a file; empty if it can, or if the file doesn't exist.
    private Optional<String> refusalToRead(Path file) {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        return switch (user) {
            case Privileges.Dropped dropped -> dropped.ids().refusalToRead(file);
            case Privileges.Running running -> running.ids().refusalToRead(file);
            case Privileges.Kept _ -> Files.isReadable(file) ? Optional.empty() : Optional.of(file + " can't be read");
        };
    }

    /// The launcher creates a missing configuration directory, so a mistyped name would otherwise go unnoticed.
    private void warnOfMissingConfiguration(Settings settings) {
        Path directory = settings.container().configDirectory().value();
        boolean isGiven = settings.environment().has(Variables.CONSUL_CONFIG_DIR);
        if (agent.isClusterMember() && isGiven && Files.notExists(directory)) {
            diagnostics.warn("CONSUL_CONFIG_DIR is " + directory + ", which doesn't exist, so no file of yours"
                    + " configures this agent from there: correct the name, or create the directory");
        }
    }

    private void noteIfAlone() {
        if (agent.isAlone()) {
            diagnostics.note("no server to join is set, so this client waits until another agent joins it: set TAG_KEY"
                    + " and TAG_VALUE, or CONSUL_RETRY_JOIN, or give -retry-join");
        }
    }
}
