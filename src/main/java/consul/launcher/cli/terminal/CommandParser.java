package consul.launcher.cli.terminal;

import consul.launcher.common.text.Booleans;
import consul.launcher.start.context.LaunchException;
import consul.launcher.start.context.LauncherContext;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.ExecutionException;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.RunLast;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

/// Parses and runs one of the launcher's own commands with picocli. Each command gets its own parser, so that the
/// classes of the other commands aren't loaded.
public final class CommandParser {

    /// The options of Consul's CLI that the launcher doesn't have, each with the variable to set instead.
    private static final Map<String, String> VARIABLES = Map.of(
            "http-addr", "CONSUL_HTTP_ADDR",
            "token", "CONSUL_HTTP_TOKEN",
            "token-file", "CONSUL_HTTP_TOKEN_FILE",
            "ca-file", "CONSUL_CACERT",
            "ca-path", "CONSUL_CAPATH",
            "client-cert", "CONSUL_CLIENT_CERT",
            "client-key", "CONSUL_CLIENT_KEY",
            "tls-server-name", "CONSUL_TLS_SERVER_NAME");

    /// picocli refuses less.
    private static final int NARROWEST_HELP = 55;

    private static final int WIDEST_HELP = 110;

    private CommandParser() {}

    /// Runs the command, or prints its help, and returns the exit code.
    ///
    /// @param command an object with picocli's annotations
    /// @param words what follows the command's name
    public static int run(LauncherContext context, Object command, List<String> words) {
        CommandLine parser = of(command);
        parser.setOut(new PrintWriter(context.out(), true, StandardCharsets.UTF_8));
        try {
            ParseResult parsed = parser.parseArgs(words.toArray(String[]::new));
            if (parsed.asCommandLineList().stream().anyMatch(CommandLine::isUsageHelpRequested)) {
                fitHelp(parser, Terminal.of(context));
            }
            return new RunLast().execute(parsed);
        } catch (ParameterException e) {
            String synopsis =
                    String.join(" ", parser.getCommandSpec().usageMessage().customSynopsis());
            throw new LaunchException(LaunchException.USAGE, describe(e) + "; usage: " + synopsis);
        } catch (ExecutionException e) {
            // picocli wraps whatever the command throws.
            switch (e.getCause()) {
                case RuntimeException cause -> throw cause;
                case Error cause -> throw cause;
                case IOException cause ->
                    throw new LaunchException(LaunchException.FAILED, String.valueOf(cause.getMessage()));
                case null, default -> throw e;
            }
        }
    }

    /// A parser with the settings that all commands share.
    public static CommandLine of(Object command) {
        CommandLine parser = new CommandLine(command);
        addHelp(parser.getCommandSpec());
        for (CommandLine subcommand : parser.getSubcommands().values()) {
            addHelp(subcommand.getCommandSpec());
        }
        parser.setExpandAtFiles(false);
        // As in Consul, -json is one option, not four letters.
        parser.setPosixClusteredShortOptionsAllowed(false);
        // As in Consul, the last of a repeated option counts, and a switch may have a value such as 1 or f.
        parser.setOverwrittenOptionsAllowed(true);
        parser.registerConverter(boolean.class, CommandParser::switchValue);
        parser.setUsageHelpLongOptionsMaxWidth(32);
        return parser;
    }

    /// Gives the help of a command and of its subcommands the terminal's width and colours.
    public static void fitHelp(CommandLine parser, Terminal terminal) {
        parser.setColorScheme(Help.defaultColorScheme(terminal.hasColours() ? Help.Ansi.ON : Help.Ansi.OFF));
        parser.setUsageHelpWidth(Math.clamp(terminal.width(), NARROWEST_HELP, WIDEST_HELP));
    }

    private static boolean switchValue(String text) {
        if (text.isEmpty()) {
            return false;
        }
        return Booleans.ofGo(text.toLowerCase(Locale.ROOT))
                .orElseThrow(() -> new TypeConversionException("give true or false"));
    }

    private static void addHelp(CommandSpec command) {
        command.usageMessage().synopsisHeading("usage: ").commandListHeading("%nCommands:%n");
        command.addOption(OptionSpec.builder("-h", "-help", "--help")
                .usageHelp(true)
                .description("Print this help.")
                .build());
    }

    private static String describe(ParameterException error) {
        if (!(error instanceof UnmatchedArgumentException unmatched)
                || unmatched.getUnmatched().isEmpty()) {
            return String.valueOf(error.getMessage());
        }
        // picocli's own message quotes all unknown words with their values, as in -token=SECRET.
        String word = unmatched.getUnmatched().getFirst().split("=", 2)[0];
        String variable = VARIABLES.get(word.replaceFirst("^--?", ""));
        if (variable != null) {
            return "unknown argument '" + word + "': set " + variable + " instead";
        }
        return "unknown argument '" + word + "'" + suggestion(error.getCommandLine(), word);
    }

    /// Suggests the command or option that is most like a misspelt word; an empty string if none is similar.
    public static String suggestion(CommandLine parser, String word) {
        List<String> similar = new UnmatchedArgumentException(parser, List.of(word)).getSuggestions();
        for (String name : similar) {
            // picocli proposes any name that shares two adjacent letters with the word: version for members.
            if (word.startsWith(name.substring(0, 1))) {
                return " (did you mean '" + name + "'?)";
            }
        }
        return "";
    }
}
