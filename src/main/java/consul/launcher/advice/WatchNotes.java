package consul.launcher.advice;

import consul.launcher.command.AgentRole;
import consul.launcher.command.Diagnostics;
import consul.launcher.settings.ContainerSettings.Mode;
import consul.launcher.settings.HookSettings;
import consul.launcher.settings.LeaveMode;
import consul.launcher.settings.RecoveryMode;
import consul.launcher.settings.Settings;
import consul.launcher.settings.SnapshotSettings;
import consul.launcher.settings.Variables;
import java.util.List;

/// The plan's notes on lifecycle hooks, quorum recovery and snapshots, and its warnings about settings without effect.
public final class WatchNotes {

    private WatchNotes() {}

    public static void add(Settings settings, AgentRole role, Diagnostics diagnostics) {
        if (settings.hooks().areSet()) {
            hooks(settings, role, diagnostics);
        }
        if (role == AgentRole.SERVER) {
            if (settings.recovery().mode() == RecoveryMode.AUTO) {
                recovery(settings, diagnostics);
            }
            snapshots(settings, diagnostics);
        }
    }

    private static void hooks(Settings settings, AgentRole role, Diagnostics diagnostics) {
        HookSettings hooks = settings.hooks();
        if (role != AgentRole.SERVER) {
            diagnostics.warn("lifecycle hooks are completed for servers only: unset CONSUL_LAUNCH_HOOK and"
                    + " CONSUL_TERMINATION_HOOK");
            return;
        }
        if (settings.container().mode() == Mode.EXEC) {
            diagnostics.warn("with CONSUL_LAUNCHER_MODE=exec no launcher is left to complete lifecycle hooks, so the"
                    + " autoscaling group waits until their time is over: use supervise, or unset CONSUL_LAUNCH_HOOK and"
                    + " CONSUL_TERMINATION_HOOK");
            return;
        }
        hooks.launch()
                .ifPresent(
                        hook -> diagnostics.note("launch hook " + hook + " is completed once this server is a healthy"
                                + " voter and the cluster can survive the loss of one"));
        if (hooks.termination().isPresent() && settings.agent().leave() == LeaveMode.NEVER) {
            diagnostics.warn("with CONSUL_LEAVE=never the termination hook isn't completed: unset one of them");
        } else {
            hooks.termination()
                    .ifPresent(hook -> diagnostics.note(
                            "termination hook " + hook + " is completed once this server has left the cluster"));
        }
    }

    private static void recovery(Settings settings, Diagnostics diagnostics) {
        if (settings.container().mode() == Mode.EXEC) {
            diagnostics.warn(
                    "with CONSUL_LAUNCHER_MODE=exec no launcher is left to recover a lost quorum: use supervise,"
                            + " or unset CONSUL_QUORUM_RECOVERY");
        } else if (settings.agent().tag().isEmpty()) {
            diagnostics.warn("CONSUL_QUORUM_RECOVERY=auto recovers nothing without TAG_KEY and TAG_VALUE, by which it"
                    + " finds the other servers' instances: set them");
        }
    }

    private static void snapshots(Settings settings, Diagnostics diagnostics) {
        if (settings.snapshot().location().isEmpty()) {
            List<String> unused = settings.environment()
                    .present(
                            Variables.CONSUL_SNAPSHOT_INTERVAL,
                            Variables.CONSUL_SNAPSHOT_RETAIN,
                            Variables.CONSUL_SNAPSHOT_RESTORE);
            if (!unused.isEmpty()) {
                diagnostics.warn("without " + SnapshotSettings.URL
                        + " no snapshot is taken or restored: set it, or unset " + String.join(", ", unused));
            }
        } else if (settings.container().mode() == Mode.EXEC) {
            diagnostics.warn("with CONSUL_LAUNCHER_MODE=exec no launcher is left to take or restore snapshots: use"
                    + " supervise, or run consul-launcher snapshot save regularly");
        }
    }
}
