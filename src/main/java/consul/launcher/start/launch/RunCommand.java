package consul.launcher.start.launch;

import consul.launcher.common.files.FileErrors;
import consul.launcher.common.log.Log;
import consul.launcher.common.settings.FailSafe;
import consul.launcher.common.variable.Environment;
import consul.launcher.common.variable.Problem;
import consul.launcher.host.container.GeneratedFiles;
import consul.launcher.host.container.SetupStep;
import consul.launcher.host.process.Session;
import consul.launcher.host.process.Supervisor;
import consul.launcher.host.process.SupervisorListener;
import consul.launcher.start.context.LaunchException;
import consul.launcher.start.context.LauncherContext;
import consul.launcher.start.plan.LaunchPlan;
import consul.launcher.start.plan.VersionPrefetch;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// `run ARGS…`: from the container's environment and arguments to the running command.
///
/// ```
/// environment ─▶ Settings ─┐
/// arguments ───────────────┼─▶ LaunchPlanner ─▶ LaunchPlan ─▶ set-up ─┬─▶ run: Consul is a supervised child
/// files, metadata ─────────┘   (only reads)                           └─▶ handOver: the starter script execs it
/// ```
///
/// The context holds the settings. The starter script chooses between [#run] and [#handOver].
public final class RunCommand {

    /// Exit code by which `decide` tells the starter script to run `await-data`, and then to ask again (EX_TEMPFAIL).
    private static final int DATA_IN_USE = 75;

    private static final SupervisorListener NO_WATCH = new SupervisorListener() {};

    private final LauncherContext context;
    private final Environment environment;
    private final Log log;
    private final Takeover takeover;

    public RunCommand(LauncherContext context) {
        this.context = context;
        this.environment = context.settings().environment();
        this.log = context.log();
        this.takeover = new Takeover(context);
    }

    /// Runs the command as a child and returns its exit code.
    public int run(List<String> arguments) {
        try (var _ = VersionPrefetch.start(arguments, context)) {
            return launch(arguments);
        }
    }

    private int launch(List<String> arguments) {
        while (true) {
            // Plan again after a wait: the other agent may change files that the plan depends on.
            LaunchPlan plan = plan(arguments);
            CommandCheck.requireUtf8Arguments(plan);
            try (var data = new DataDirectory(plan, context)) {
                if (trySetUp(plan, data)) {
                    new EmptyClusterGuard(plan, context).run();
                    int exitCode = superviseWithChecks(plan, data);
                    removeGeneratedFiles(plan);
                    return exitCode;
                }
                waitUntilFree(data, () -> takeover.poll(plan));
            }
        }
    }

    /// `decide`: tells the starter script which command to `exec`. No launcher then holds the data directory's lock, so
    /// another launcher has to find this Consul among the running processes.
    public int handOver(List<String> arguments) {
        LaunchPlan plan = plan(arguments);
        try (var data = new DataDirectory(plan, context)) {
            if (!trySetUp(plan, data)) {
                return DATA_IN_USE;
            }
            // Any other command, such as a shell, may start the launcher again and needs the secrets for that.
            List<String> withheld = plan.role().isPresent() ? ConsulProcess.WITHHELD_SECRETS : List.of();
            return context.become(plan.invocation().execution(), arguments.size(), withheld);
        }
    }

    /// `await-data`: waits until the agent's data directory is free. It is a separate command because the starter
    /// script can't act on a stop signal while it reads the answer of `decide`.
    public int awaitData(List<String> arguments) {
        try (var data = new DataDirectory(plan(arguments), context)) {
            waitUntilFree(data, () -> {});
            return 0;
        }
    }

    /// `train`: runs a start in both modes, so that the build can record the AOT cache.
    public int train(List<String> arguments) {
        int exitCode = handOver(arguments);
        return exitCode == 0 ? run(arguments) : exitCode;
    }

    /// Any problem ends the launch here, before anything is changed.
    private LaunchPlan plan(List<String> arguments) {
        log.setJson(LogFormat.isJson(arguments, context.settings()));
        return takeover.plan(arguments);
    }

    /// Locks the data directory, logs the plan and makes its changes.
    ///
    /// @return false if another agent uses the data directory; then only missing directories were created
    private boolean trySetUp(LaunchPlan plan, DataDirectory data) {
        CommandCheck.requireProgram(plan, environment);
        // Directories come first, since only one that exists can be locked.
        for (SetupStep step : plan.invocation().steps()) {
            if (step.action() == SetupStep.Action.CREATE_DIRECTORY) {
                apply(step);
            }
        }
        Optional<String> conflict = data.claim();
        if (conflict.isPresent()) {
            return false;
        }
        LaunchPlanLog.write(plan, log);
        if (plan.keepsData()) {
            data.takeOver();
        }
        removeGeneratedFiles(plan);
        for (SetupStep step : plan.invocation().steps()) {
            if (step.action() != SetupStep.Action.CREATE_DIRECTORY) {
                apply(step);
            }
        }
        data.restrictRaft();
        new CheckHandover(plan, context).finish();
        new TokenHandover(plan, log).run();
        return true;
    }

    private void apply(SetupStep step) {
        Optional<Problem> problem = step.apply(context.runner(), log::warn);
        if (problem.isPresent()) {
            throw new LaunchException(LaunchException.FAILED, problem.get().line());
        }
    }

    /// Call it while the data directory is locked, since the next agent there may have the same files.
    private void removeGeneratedFiles(LaunchPlan plan) {
        if (!plan.keepsData()) {
            return;
        }
        // An earlier start may have had room elsewhere.
        int uid = context.credentials().uid();
        for (GeneratedFiles files : GeneratedFiles.places(context.proc(), uid, plan.dataDirectory())) {
            try {
                files.remove();
            } catch (IOException e) {
                log.warn("can't remove " + files.directory() + ": " + FileErrors.describe(e));
            }
        }
    }

    private void waitUntilFree(DataDirectory data, Runnable meanwhile) {
        new DataDirectoryWait(context.settings().container(), log).untilFree(data, meanwhile);
    }

    private SupervisorListener watch(LaunchPlan plan, ConsulProcess consul, DataDirectory data) {
        if (plan.role().isEmpty()) {
            return NO_WATCH;
        }
        return new AgentWatchFactory(plan, consul.joins(), context).create(data.readyFile(), data.healthFile());
    }

    private int superviseWithChecks(LaunchPlan plan, DataDirectory data) {
        var checks = new CheckHandover(plan, context);
        List<String> flags = checks.begin(takeover.checkStatuses());
        var consul = new ConsulProcess(plan, flags, context);
        int exitCode = supervise(plan, consul, watch(plan, consul, data));
        checks.finish();
        return exitCode;
    }

    private int supervise(LaunchPlan plan, ConsulProcess consul, SupervisorListener watch) {
        var starter = new StarterVariables(environment);
        Session session = Session.available(environment);
        Duration stopTimeout = new FailSafe(context.settings()).killTimeout();
        var options = new Supervisor.Options(stopTimeout, session, starter.usr2IsQuit());
        var supervisor = new Supervisor(consul, options, watch, log);
        if (context.settings().container().isStandby() && plan.keepsData()) {
            new Standby(plan.dataDirectory(), log).handBackOnRequest(supervisor);
        }
        int exitCode = supervisor.run();
        new StopNote(plan, log).write(supervisor.stopSignal(), exitCode);
        return exitCode;
    }
}
