package consul.launcher.cli;

import consul.launcher.config.ResourceLimits;
import consul.launcher.config.Settings;
import consul.launcher.container.DataDirectoryLock;
import consul.launcher.launch.AgentLocator;
import consul.launcher.launch.LaunchException;
import consul.launcher.launch.LauncherContext;
import consul.launcher.operator.recovery.OperatorOrders;
import consul.launcher.operator.recovery.RecoveryFiles;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// `recovery status | plan | apply [--yes] [HASH]`: what the launcher that supervises this server found out about a
/// lost quorum, and the order to apply its plan. That launcher does the work, as in mode `auto`. Where none runs,
/// `status` and `plan` show what the data directory holds.
record RecoveryCommand(LauncherContext context) implements Subcommand {

    private static final Duration PATIENCE = Duration.ofMinutes(4);

    @Override
    public int run(List<String> arguments) {
        List<String> words = new ArrayList<>(arguments);
        boolean yes = words.remove("--yes");
        String command = words.isEmpty() ? "" : words.removeFirst();
        boolean understood = switch (command) {
            case "status", "plan" -> words.isEmpty() && !yes;
            case "apply" -> words.size() <= 1;
            default -> false;
        };
        if (!understood) {
            throw LaunchException.usage("recovery status, plan, or apply [--yes] [HASH]");
        }
        RecoveryFiles files = new RecoveryFiles(AgentLocator.dataDirectory(
                context.settings().container().dataDirectory().value(), context.proc()));
        OperatorOrders orders = new OperatorOrders(files, context.clock());
        if (Files.notExists(files.data())) {
            return fail("there is no data directory " + files.data()
                    + ": run this in the server's container, with CONSUL_DATA_DIR as the agent has it");
        }
        Optional<String> unwatched = orders.absent().or(() -> noLauncher(files.data()));
        if (unwatched.isPresent() && command.equals("apply")) {
            return fail(unwatched.get());
        }
        try {
            String report = unwatched.isPresent() ? unwatched.get() + "\n" + orders.lastReport() : orders.report();
            return switch (command) {
                case "status" -> context.print(orders.status() + report + snapshots(files.data()));
                case "plan" -> {
                    context.print(report);
                    yield orders.planned().isPresent() ? 0 : 1;
                }
                default -> apply(orders, words.isEmpty() ? "" : words.getFirst(), yes);
            };
        } catch (IOException e) {
            return fail("the files in " + files.data() + " can't be used: "
                    + (e instanceof FileSystemException ? e.toString() : e.getMessage())
                    + ": "
                    + ResourceLimits.describe(e)
                            .orElse("run this in the server's container, as the user that the launcher runs as"));
        }
    }

    /// Says that no launcher holds the data directory; empty if one does.
    private Optional<String> noLauncher(Path data) {
        if (!(DataDirectoryLock.take(data, context.clock().instant()) instanceof DataDirectoryLock.Taken free)) {
            return Optional.empty();
        }
        free.lock().close();
        return Optional.of("no launcher runs with the data directory " + data
                + ": start its agent, in mode supervise, to get a current plan and to apply one");
    }

    private String snapshots(Path data) {
        Settings settings = context.settings();
        if (settings.snapshot().location().isEmpty()) {
            return "";
        }
        SnapshotStatus status =
                SnapshotStatus.of(settings, data, context.clock().instant());
        return "snapshots       " + status.text() + "\n"
                + (status.remedy().isEmpty() ? "" : "                " + status.remedy() + "\n");
    }

    private static int fail(String why) {
        throw new LaunchException(LaunchException.FAILED, why);
    }

    /// @param hash the plan that is meant; empty for the current one
    private int apply(OperatorOrders orders, String hash, boolean yes) throws IOException {
        Optional<String> planned = orders.planned();
        if (planned.isPresent() && !hash.isEmpty() && !hash.equals(planned.get())) {
            return fail("the plan is now " + planned.get() + ", not " + hash
                    + ": read it with consul-launcher recovery plan before you apply it");
        }
        context.print(orders.report());
        if (planned.isEmpty()) {
            return fail("there is no plan to apply");
        }
        if (!yes && !context.isConfirmed("Type the plan's hash to apply it: ", planned.get())) {
            return fail("nothing was changed");
        }
        return switch (orders.apply(planned.get(), PATIENCE)) {
            case VERIFIED -> context.print("plan " + planned.get() + " is applied and verified\n");
            case APPLIED ->
                context.print("plan " + planned.get()
                        + " is applied here; it is verified once a leader is elected, which needs the plan's"
                        + " voter: apply it there too\n");
            case NOTHING ->
                fail(
                        "the launcher did not apply the plan, or took it back: read its log, and consul-launcher recovery plan");
        };
    }
}
