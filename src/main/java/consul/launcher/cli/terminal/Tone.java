package consul.launcher.cli.terminal;

import consul.launcher.watch.protection.ProtectionState;

/// How much a text stands out on a terminal with colours.
public enum Tone {
    PLAIN(""),
    HEADING("1"),
    FAINT("2"),
    GOOD("32"),
    WARNING("1;33"),
    BAD("1;31");

    /// The parameters of ECMA-48's "select graphic rendition".
    private final String rendition;

    Tone(String rendition) {
        this.rendition = rendition;
    }

    public static Tone of(ProtectionState.Kind kind) {
        return switch (kind) {
            case ON -> GOOD;
            case OFF -> FAINT;
            case UNKNOWN -> WARNING;
            case NOT_WORKING -> BAD;
        };
    }

    /// The tone for the rest of a row whose state has this tone. A faint row recedes as a whole.
    public Tone ofRow() {
        return this == FAINT ? FAINT : PLAIN;
    }

    String paint(String text) {
        return this == PLAIN || text.isEmpty() ? text : "\033[" + rendition + "m" + text + "\033[0m";
    }
}
