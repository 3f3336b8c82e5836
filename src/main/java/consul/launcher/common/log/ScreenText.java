package consul.launcher.common.log;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Makes a text safe for a screen. Whoever joins the cluster or registers a service chooses names that messages show.
/// The log, a row and a printed line all pass through [#line]. Other code needs it only to join several lines.
public final class ScreenText {

    /// Control characters, format characters, which can reverse the direction, and all white space but the space.
    public static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Z}&&[^ ]]");

    private static final int LONGEST_QUOTE = 400;

    private ScreenText() {}

    /// One line, with each invisible character as its code, and with the secrets in URLs masked.
    public static String line(String text) {
        String visible = INVISIBLE
                .matcher(text.replace("\n", "\\n"))
                .replaceAll(found -> "<U+%04X>".formatted(found.group().codePointAt(0)));
        return SecretMasker.urlsIn(visible);
    }

    /// Each text as a [#line], with its line break.
    public static String lines(List<String> texts) {
        return texts.stream().map(text -> line(text) + "\n").collect(Collectors.joining());
    }

    /// Consul's own error, as a short part of a sentence. It may quote the agent's flags, so their secrets are masked.
    ///
    /// Not for what an application has chosen, such as a check's output: no pattern finds all secrets in that.
    public static String reason(String error) {
        return shortened(SecretMasker.inError(error));
    }

    /// The beginning of a text that may be long, with its lines joined.
    public static String shortened(String text) {
        return beginning(text).strip().replaceAll("\\s++", " ");
    }

    /// The beginning of a name that may be long.
    public static String beginning(String name) {
        return name.length() > LONGEST_QUOTE ? name.substring(0, LONGEST_QUOTE) + "…" : name;
    }
}
