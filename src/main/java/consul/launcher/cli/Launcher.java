package consul.launcher.cli;

import consul.launcher.cli.doctor.DoctorCommand;
import consul.launcher.cli.health.HealthCommand;
import consul.launcher.cli.health.ReadyCommand;
import consul.launcher.cli.health.WaitCommand;
import consul.launcher.cli.recovery.RecoveryCommand;
import consul.launcher.cli.snapshot.SnapshotCommand;
import consul.launcher.cli.status.StatusCommand;
import consul.launcher.cli.terminal.CommandParser;
import consul.launcher.common.log.Log;
import consul.launcher.common.log.ResourceLimits;
import consul.launcher.common.log.StackTrace;
import consul.launcher.start.context.LaunchException;
import consul.launcher.start.context.LauncherContext;
import consul.launcher.start.launch.RunCommand;
import java.util.List;
import java.util.Optional;

/// The `consul-launcher` command: finds the subcommand, and turns whatever stops it into an exit code and log lines.
record Launcher(LauncherContext context) {

    /// Runs a subcommand to its end and returns the exit code.
    int run(List<String> arguments) {
        Log log = context.log();
        try {
            if (arguments.isEmpty()) {
                throw usageError("no command given");
            }
            return dispatch(arguments.getFirst(), arguments.subList(1, arguments.size()));
        } catch (LaunchException e) {
            e.details.forEach(log::info);
            e.problems.forEach(log::error);
            return e.exitCode;
        } catch (RuntimeException | Error e) {
            Optional<String> limit = ResourceLimits.describe(e);
            if (limit.isPresent()) {
                log.error(limit.get());
                return LaunchException.UNAVAILABLE;
            }
            log.error("internal error, please report it: " + StackTrace.of(e));
            return LaunchException.INTERNAL;
        }
    }

    /// Loads only the classes of the named command: `ready` and `wait` run with little memory and no AWS SDK.
    private int dispatch(String name, List<String> words) {
        if (List.of("plan", "doctor").contains(name) && HelpCommand.isAskedFor(words)) {
            return dispatch("help", List.of(name));
        }
        return switch (name) {
            // The arguments of these commands are Consul's, so picocli isn't loaded.
            case "run" -> new RunCommand(context).run(words);
            case "decide" -> new RunCommand(context).handOver(words);
            case "await-data" -> new RunCommand(context).awaitData(words);
            case "train" -> new RunCommand(context).train(words);
            case "plan" -> new PlanCommand(context).run(words);
            case "doctor" -> new DoctorCommand(context).run(words);
            // Internal commands, which the launcher and the build call.
            case "operate" -> new OperateCommand(context).run(words);
            case "train-operator" -> OperatorTraining.run(context);

            // The arguments of these commands are the launcher's own, and picocli parses them.
            case "ready" -> CommandParser.run(context, new ReadyCommand(context), words);
            case "health" -> CommandParser.run(context, new HealthCommand(context), words);
            case "status" -> CommandParser.run(context, new StatusCommand(context), words);
            case "wait" -> new WaitCommand(context).run(words);
            case "recovery" -> CommandParser.run(context, new RecoveryCommand(context), words);
            case "snapshot" -> CommandParser.run(context, new SnapshotCommand(context), words);
            case "version", "--version", "-version", "-v" ->
                CommandParser.run(context, new VersionCommand(context), words);
            case "help", "--help", "-help", "-h" -> CommandParser.run(context, new HelpCommand(context), words);
            default -> throw usageError("unknown command '" + name + "'" + new HelpCommand(context).suggestion(name));
        };
    }

    private static LaunchException usageError(String what) {
        return new LaunchException(
                LaunchException.USAGE, what + ": see consul-launcher help; to run Consul: consul-launcher run agent …");
    }
}
