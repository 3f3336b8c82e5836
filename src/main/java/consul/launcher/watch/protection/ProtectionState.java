package consul.launcher.watch.protection;

import consul.launcher.common.settings.RecoveryMode;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Whether a protection works on one agent.
///
/// @param text how it works, why it is off, or the cause and the remedy
/// @param explainedText the same for people. Scripts get the `text`
/// @param gap what a protection that is on still lets through, in a few words
public record ProtectionState(Kind kind, Reason reason, String text, String explainedText, Optional<String> gap) {

    public static final ProtectionState LATE = new ProtectionState(Kind.UNKNOWN, Reason.LATE, "no answer in time");

    public ProtectionState(Kind kind, String text) {
        this(kind, Reason.OTHER, text);
    }

    private ProtectionState(Kind kind, Reason reason, String text) {
        this(kind, reason, text, text, Optional.empty());
    }

    /// The reasons for a state that screens show differently.
    public enum Reason {
        /// It is off only because its variables aren't set.
        NOT_SET,
        /// It is unknown only because a request timed out.
        LATE,
        OTHER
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
        return new ProtectionState(Kind.ON, Reason.OTHER, how, how, Optional.of(gap));
    }

    /// For a recovery or a restore that isn't turned off.
    ///
    /// @param seen what follows the mode
    static ProtectionState onInMode(RecoveryMode mode, String seen) {
        if (mode == RecoveryMode.AUTO) {
            return on("auto" + seen);
        }
        return new ProtectionState(
                Kind.ON, Reason.OTHER, "advise" + seen, "advise (waits for your command)" + seen, Optional.empty());
    }

    static ProtectionState notSet(String why) {
        return new ProtectionState(Kind.OFF, Reason.NOT_SET, why);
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
        return gap.map(words -> " (" + words + ")").orElse("");
    }

    public boolean isNotWorking() {
        return kind == Kind.NOT_WORKING;
    }

    /// See [Reason#NOT_SET].
    public boolean isNotSet() {
        return reason == Reason.NOT_SET;
    }

    /// See [Reason#LATE].
    public boolean isLate() {
        return reason == Reason.LATE;
    }

    /// With the text for people.
    public ProtectionState explained() {
        return new ProtectionState(kind, reason, explainedText, explainedText, gap);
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
