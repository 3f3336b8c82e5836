package consul.launcher.agent.data;

import java.util.Optional;

/// A finding and the user's next step. The log has them as one line, and so do `launcher/bootstrap` and
/// `launcher/report`, from which commands read them back.
///
/// @param nextStep empty if the user has nothing to do
public record ReportLine(String what, Optional<String> nextStep) {

    /// A part of the stored format.
    private static final String SEPARATOR = ". Next: ";

    public ReportLine(String what) {
        this(what, Optional.empty());
    }

    /// Reads a [#text].
    public static ReportLine parse(String text) {
        int end = text.indexOf(SEPARATOR);
        return end < 0
                ? new ReportLine(text)
                : new ReportLine(text.substring(0, end), Optional.of(text.substring(end + SEPARATOR.length())));
    }

    public String text() {
        return what + nextStep.map(step -> SEPARATOR + step).orElse("");
    }
}
