package consul.launcher.watch.protection;

import java.util.List;
import java.util.Map;

/// Whether a protection works on one agent.
///
/// @param text how it works, why it is off, or the cause and the remedy
/// @param gap what a protection that is on still lets through, in a few words; an empty string if nothing
/// @param isLate whether it is unknown only because a request timed out
public record ProtectionState(Kind kind, String text, String gap, boolean isLate) {

    public static final ProtectionState LATE = new ProtectionState(Kind.UNKNOWN, "no answer in time", "", true);

    public ProtectionState(Kind kind, String text) {
        this(kind, text, "", false);
    }

    public enum Kind {
        ON("on"),
        /// It isn't configured.
        OFF("off"),
        /// It is configured, but can't work.
        NOT_WORKING("not working"),
        /// What it depends on can't be read, or hasn't answered in time.
        UNKNOWN("unknown");

        private final String label;

        Kind(String label) {
            this.label = label;
        }

        public String label() {
            return label;
        }
    }

    static ProtectionState on(String how) {
        return new ProtectionState(Kind.ON, how);
    }

    static ProtectionState partlyOn(String how, String gap) {
        return new ProtectionState(Kind.ON, how, gap, false);
    }

    static ProtectionState off(String why) {
        return new ProtectionState(Kind.OFF, why);
    }

    static ProtectionState notWorking(String causeAndRemedy) {
        return new ProtectionState(Kind.NOT_WORKING, causeAndRemedy);
    }

    public static ProtectionState unknown(String why) {
        return new ProtectionState(Kind.UNKNOWN, why);
    }

    public boolean isOn() {
        return kind == Kind.ON;
    }

    /// For a list of the protections, which leaves their texts out.
    public String shownGap() {
        return gap.isEmpty() ? "" : " (" + gap + ")";
    }

    public boolean isNotWorking() {
        return kind == Kind.NOT_WORKING;
    }

    /// Whether it is off only because its variables aren't set.
    public boolean isNotSet() {
        return kind == Kind.OFF && text.endsWith(" not set");
    }

    /// With the mode `advise` explained. Scripts get the bare word.
    public ProtectionState explained() {
        return new ProtectionState(kind, text.replaceFirst("^advise", "advise (waits for your command)"), gap, isLate);
    }

    /// One line for each state, with its name.
    public static List<String> lines(Map<String, ProtectionState> byLabel) {
        return byLabel.entrySet().stream()
                .map(entry -> entry.getKey() + " " + entry.getValue().line())
                .toList();
    }

    /// Such as `off: CONSUL_SNAPSHOT_URL is not set`.
    public String line() {
        return kind.label() + ": " + text;
    }
}
