package consul.launcher.cli;

import consul.launcher.launch.LaunchException;
import consul.launcher.launch.LauncherContext;
import java.util.ArrayList;
import java.util.List;

/// `recovery status | plan | apply [--yes] [HASH]`: what the launcher that supervises this server found out about a
/// lost quorum, and the order to apply its plan. That launcher does the work, as in mode `auto`. Where none runs,
/// `status` and `plan` show what the data directory holds.
record RecoveryCommand(LauncherContext context) implements Subcommand {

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
        RecoveryConsole console = new RecoveryConsole(context);
        return switch (command) {
            case "status" -> console.status();
            case "plan" -> console.plan();
            default ->
                console.apply(
                        words.isEmpty() ? "" : words.getFirst(),
                        yes ? RecoveryConsole.Confirmation.GIVEN : RecoveryConsole.Confirmation.ASK);
        };
    }
}
