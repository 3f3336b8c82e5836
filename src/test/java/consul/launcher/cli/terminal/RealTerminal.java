package consul.launcher.cli.terminal;

import consul.launcher.testkit.Command;

/// The launcher with its stdout on a real terminal, that of util-linux's `script`.
public final class RealTerminal {

    private RealTerminal() {}

    /// @param words the launcher's arguments, as a shell reads them
    public static Command launcher(int columns, String words) {
        String line = "stty cols %d rows 24; exec \"$LAUNCHER\" %s 2>/dev/null".formatted(columns, words);
        return Command.of("script", "-qec", line, "/dev/null")
                .without("CONSUL_", "TAG_", "BOOTSTRAP_", "NO_COLOR", "SHELL")
                .with("LAUNCHER", Command.LAUNCHER.resolve("consul-launcher"))
                .with("JAVA_HOME", System.getProperty("java.home"))
                .with("TERM", "xterm");
    }
}
