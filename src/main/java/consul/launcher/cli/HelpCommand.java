package consul.launcher.cli;

import consul.launcher.cli.health.HealthCommand;
import consul.launcher.cli.health.ReadyCommand;
import consul.launcher.cli.health.WaitCommand;
import consul.launcher.cli.recovery.RecoveryCommand;
import consul.launcher.cli.snapshot.SnapshotCommand;
import consul.launcher.cli.status.StatusCommand;
import consul.launcher.cli.terminal.CommandParser;
import consul.launcher.cli.terminal.Terminal;
import consul.launcher.start.context.LauncherContext;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Unmatched;

/// `help [COMMAND [SUBCOMMAND]]`. Words that name no command are ignored.
@Command(
        name = "help",
        customSynopsis = "consul-launcher help [COMMAND [SUBCOMMAND]]",
        description = "List the commands, or explain one.")
final class HelpCommand implements Callable<Integer> {

    @Command(
            name = "consul-launcher",
            customSynopsis = "consul-launcher COMMAND",
            footer = {
                "",
                "To start an agent:    consul-launcher run agent -server",
                "To explain a command: consul-launcher help COMMAND"
            })
    private static final class Overview {}

    private final LauncherContext context;

    @Unmatched
    List<String> names = new ArrayList<>();

    HelpCommand(LauncherContext context) {
        this.context = context;
    }

    /// Whether the arguments of `plan` or `doctor` ask for that command's help. Together with other arguments, `-help`
    /// is Consul's option.
    static boolean isAskedFor(List<String> words) {
        return words.size() == 1 && List.of("-h", "-help", "--help").contains(words.getFirst());
    }

    @Override
    public Integer call() {
        CommandLine topic = allCommands();
        for (String name : names) {
            topic = topic.getSubcommands().getOrDefault(name, topic);
        }
        CommandParser.fitHelp(topic, Terminal.of(context));
        return context.printLaidOut(topic.getUsageMessage());
    }

    /// Suggests the command that is most like a misspelt one; an empty string if none is similar.
    String suggestion(String name) {
        return CommandParser.suggestion(allCommands(), name);
    }

    private CommandLine allCommands() {
        CommandLine all = CommandParser.of(new Overview());
        all.addSubcommand(unparsed("run", "ARGS…", "Start Consul, with its name and address from EC2."));
        all.addSubcommand(unparsed(
                "plan",
                "[ARGS…] [--json]",
                "Print what run would do, and where each flag comes from.",
                "Changes nothing."));
        all.addSubcommand(CommandParser.of(new HealthCommand(context)));
        all.addSubcommand(CommandParser.of(new ReadyCommand(context)));
        all.addSubcommand(CommandParser.of(new WaitCommand(context)));
        all.addSubcommand(CommandParser.of(new StatusCommand(context)));
        all.addSubcommand(unparsed(
                "doctor",
                "[agent ARGS…]",
                "Check everything that an agent needs, and say what to do.",
                "Exits with 1 if it finds a problem."));
        all.addSubcommand(CommandParser.of(new RecoveryCommand(context)));
        all.addSubcommand(CommandParser.of(new SnapshotCommand(context)));
        all.addSubcommand(CommandParser.of(new VersionCommand(context)));
        all.addSubcommand(CommandParser.of(new HelpCommand(context)));
        return all;
    }

    /// The help of a command whose arguments are Consul's, which picocli never parses.
    private static CommandSpec unparsed(String name, String arguments, String... description) {
        List<String> lines = new ArrayList<>(List.of(description));
        lines.add("The arguments are those of docker-entrypoint.sh, such as: agent -server");
        CommandSpec command = CommandSpec.create().name(name);
        command.usageMessage()
                .synopsisHeading("usage: ")
                .customSynopsis("consul-launcher " + name + " " + arguments)
                .description(lines.toArray(String[]::new));
        return command;
    }
}
