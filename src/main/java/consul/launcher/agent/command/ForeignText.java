package consul.launcher.agent.command;

import java.util.regex.Pattern;

/// Makes a text from Consul, from another agent or from a check fit for a message: one line of bounded length, without
/// control characters. Whoever joins the cluster or answers a check can choose such a text.
public final class ForeignText {

    private static final int LONGEST = 300;

    /// Bounds the work of masking. It is far above [#LONGEST], so that masking sees the whole of a secret that is
    /// shown.
    private static final int LONGEST_INPUT = 8192;

    private static final Pattern SPACE = Pattern.compile("[\\s\\p{Z}]++");

    /// Format characters can reverse the direction of the text behind them.
    private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\p{Cf}]");

    /// Common forms of secrets that the [SecretMasker] doesn't know. No list can be complete.
    private static final Pattern SECRET = Pattern.compile("""
            (?xi)
              -----BEGIN .*+                                      # a PEM block
            | authorization: (?:\\x20?\\S++){1,2}+                  # that header, with its scheme
            | (?:bearer|basic) \\x20 \\S{8,}+                       # its value
            | (?:pass|pwd|auth) ["']? [=:] \\x20? \\S++             # the short names of a password
            | (?<!\\S) [^\\s@:]{1,99}+ : [^\\s@]{1,200}+ (?=@)       # a database's user and password
            | (?<!\\S) (?:-p|-[au]\\x20) \\S++                       # the options for them
            | \\? \\w{1,50}+ = \\S++                                 # the query behind a path
            | hv[sbr]\\. [\\w-]{8,}+                                # a token of Vault
            | (?<![\\w/+]) [\\w/+]{40} (?![\\w/+])                   # a secret access key of AWS
            | (?<![\\w.-]) eyJ [\\w.-]++                            # a JSON web token
            | \\p{XDigit}{8} (?:-\\p{XDigit}{4,12}){4}              # an ACL token
            | (?<![\\p{Alnum}/+]) [\\p{Alnum}/+]{22,}+ =++          # a gossip key
            | (?<!\\p{Alnum}) \\p{Alnum}{32,}+                      # either of them, as Secrets Manager generates it
            """);

    private ForeignText() {}

    /// An error or a check's output, with secrets masked. It may mask too much, such as a node id.
    public static String of(String text) {
        String masked = SECRET.matcher(oneLine(text)).replaceAll(SecretMasker.HIDDEN);
        return cut(SecretMasker.inside(masked), LONGEST);
    }

    /// The name of a node, a service or a check. It is no secret, even if it looks like one.
    public static String ofName(String name) {
        return cut(oneLine(name), LONGEST);
    }

    /// A message of another launcher, whose last words are the user's next step.
    public static String ofMessage(String message) {
        return oneLine(message);
    }

    private static String oneLine(String text) {
        String spaced = SPACE.matcher(cut(text, LONGEST_INPUT)).replaceAll(" ");
        return CONTROL.matcher(spaced).replaceAll("").strip();
    }

    private static String cut(String text, int length) {
        return text.length() > length ? text.substring(0, length) + "…" : text;
    }
}
