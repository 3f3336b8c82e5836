package consul.launcher.cli;

import consul.launcher.config.Log;
import consul.launcher.config.ResourceLimits;
import consul.launcher.launch.LaunchException;
import consul.launcher.launch.LauncherContext;
import consul.launcher.launch.Product;
import consul.launcher.launch.RunCommand;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// The `consul-launcher` command: finds the subcommand, and turns whatever stops it into an exit code and log lines.
final class Launcher {

    private static final String HELP = """
            usage: consul-launcher COMMAND

              run ARGS…             run Consul as docker-entrypoint.sh does, plus what EC2 knows
              plan ARGS… [--json]   print what run would do, and where each flag comes from; touch nothing
              ready [--voter]       exit 0 if the local agent knows a leader (and is a healthy voter), else 1
              wait [--timeout 60s] [-- COMMAND…]
                                    wait until ready, then become COMMAND
              doctor [agent ARGS…]  look at everything an agent needs: ok, problem, what to do; 0 or 1
              recovery status | plan | apply [--yes] [HASH]
                                    what the launcher of this server found out about a lost quorum, and
                                    the order to apply its plan
              snapshot save | list | inspect | restore [--yes] [NAME|latest]
                                    take a snapshot of the cluster's state and keep it at CONSUL_SNAPSHOT_URL,
                                    look at those there, and go back to one; list and inspect know --json
              version               print the launcher's version and Consul's
              help                  print this

            ARGS are docker-entrypoint.sh's arguments, such as: agent -server
            """;

    private final LauncherContext context;

    Launcher(LauncherContext context) {
        this.context = context;
    }

    /// Runs a subcommand to its end and returns the exit code.
    int run(List<String> arguments) {
        Log log = context.log();
        try {
            return arguments.isEmpty()
                    ? unknown("no command given")
                    : subcommand(arguments.getFirst()).run(arguments.subList(1, arguments.size()));
        } catch (LaunchException e) {
            e.details.forEach(log::info);
            e.problems.forEach(log::error);
            return e.exitCode;
        } catch (RuntimeException | Error e) {
            Optional<String> limit = ResourceLimits.describe(e);
            log.error(limit.orElseGet(() -> "internal error, please report it: " + bug(e)));
            return limit.isEmpty() ? LaunchException.INTERNAL : LaunchException.UNAVAILABLE;
        }
    }

    private Subcommand subcommand(String name) {
        return switch (name) {
            case "run" -> new RunCommand(context)::run;
            case "decide" -> new RunCommand(context)::handOver;
            case "await-data" -> new RunCommand(context)::awaitData;
            case "train" -> new RunCommand(context)::train;
            case "operate" -> _ -> new OperateCommand(context).run();
            case "plan" -> new PlanCommand(context);
            case "ready" -> new ReadyCommand(context);
            case "wait" -> new WaitCommand(context);
            case "doctor" -> new DoctorCommand(context);
            case "recovery" -> new RecoveryCommand(context);
            case "snapshot" -> new SnapshotCommand(context);
            case "version", "--version" ->
                _ -> context.print("consul-launcher " + Product.version() + "\n" + consulVersion() + "\n");
            case "help", "--help", "-h" -> _ -> context.print(HELP);
            default -> _ -> unknown("unknown command '" + name + "'");
        };
    }

    private String consulVersion() {
        try {
            String output = context.runner().run(List.of("consul", "version")).output();
            return output.lines().findFirst().orElse("");
        } catch (IOException e) {
            return "Consul: can't be run (" + e.getMessage() + ")";
        }
    }

    private static int unknown(String what) {
        throw new LaunchException(
                LaunchException.USAGE, what + ": see consul-launcher help; to run Consul: consul-launcher run agent …");
    }

    private static String bug(Throwable error) {
        StackTraceElement[] trace = error.getStackTrace();
        return error + (trace.length == 0 ? "" : " at " + trace[0]);
    }
}
