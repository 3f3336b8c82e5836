package consul.launcher.cli.terminal;

/// Whether a command asks before it acts, or has got `--yes`.
public enum Confirmation {
    ASK,
    GIVEN
}
