package consul.launcher.cli.doctor;

import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.common.files.FileErrors;
import consul.launcher.host.container.DataDirectoryLock;
import consul.launcher.host.metadata.Identity;
import consul.launcher.start.context.LauncherContext;
import consul.launcher.start.launch.DataDirectory;
import consul.launcher.start.plan.LaunchPlan;
import consul.launcher.start.plan.LaunchPlanResult;
import consul.launcher.watch.raftlog.ServerStartRule;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Optional;

/// Checks the agent's data directory by the same rules as a start. It does so even while Consul runs, because a Consul
/// that can't use its data may take a minute to exit.
record DataExam(LauncherContext context, LaunchPlanResult planned, DoctorReport report) {

    private static final String TOPIC = "data";

    void run(Identity identity) {
        if (!Files.isDirectory(planned.dataDirectory())) {
            return;
        }
        DataDirectory.problems(planned.dataDirectory(), identity).forEach(problem -> report.problem(TOPIC, problem));
        if (planned instanceof LaunchPlan plan) {
            plan.membership().refusalToRejoin().ifPresent(why -> report.problem(TOPIC, why));
        }
        var files = new LauncherFiles(planned.dataDirectory());
        try {
            files.journal().undecidable().ifPresent(why -> report.problem(TOPIC, why));
            new ServerStartRule(files, context.clock()).recordedProblems().forEach(why -> report.problem(TOPIC, why));
        } catch (IOException e) {
            report.problem(TOPIC, FileErrors.describe(e), "run this as the user that the launcher runs as");
        }
    }

    /// Call if no agent runs in this container.
    void checkOtherUser() {
        if (context.settings().container().isStandby()) {
            otherUse().ifPresent(use -> report.ok(TOPIC, use + ", so this standby waits"));
        } else {
            otherUse().ifPresent(use -> report.warning(TOPIC, use + ", so a start here waits until that has ended"));
        }
    }

    /// Call if no agent runs in this container.
    boolean isWaitingStandby() {
        return context.settings().container().isStandby() && otherUse().isPresent();
    }

    /// Call if no agent runs in this container.
    boolean isHeldByLauncher() {
        return DataDirectoryLock.heldBy(planned.dataDirectory()).isPresent();
    }

    private Optional<String> otherUse() {
        return DataDirectory.whoUses(planned.dataDirectory(), context.runner());
    }
}
