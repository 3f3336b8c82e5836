package consul.launcher.command;

import consul.launcher.config.UrlMasker;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A command line as it may be shown: gossip keys, `-hcl` fragments, tokens, passwords and cloud credentials are
/// replaced by `***`, in words of their own and inside of longer ones, such as a shell's script. Rather hides too
/// much than too little: it doesn't matter whether Consul would read a word as a flag.
public final class SecretMasker {

    private static final String HIDDEN = "***";

    private static final String SECRET = "(?:secret|token|passw|credential)";

    /// A word without any of these has no secret. Most words have none, and need no pattern, which saves 5 ms of each
    /// start.
    private static final List<String> HINTS =
            List.of("encrypt", "hcl", "key", "secret", "token", "passw", "credential");

    private static final String QUOTED = " *(?:\"(?:\\\\.|[^\"\\\\])*+\"?|'(?:\\\\.|[^'\\\\])*+'?)";
    private static final String VALUE = "(?:" + QUOTED + "|(?: *\\S*))";

    /// What turns something on or off is no secret, such as the launcher's own.
    private static final String HCL = "hcl(?!.leave_on_terminate=(?:true|false)$)";

    /// A flag alone, or with its value.
    private static final Pattern FLAG = pattern("(--?(?:encrypt|" + HCL + "|[^=]*" + SECRET + "[^=]*))(=.*)?");

    private static final String KEY = "[^\\s=:\"',;{]";

    /// What stands before a secret inside of a word: a fragment, which has blanks of its own without quotes; a flag;
    /// and `key=` or `key: `, quoted or not.
    private static final List<Pattern> INSIDE = List.of(
            pattern("(?<![^\\s\"'=])(--?" + HCL + "[\\s=])(?:" + QUOTED + "|.*)"),
            pattern("(?<![^\\s\"'=])(?=--?(?:encrypt[\\s=]|[^\\s=]*" + SECRET + "))(-[^\\s=]*+[\\s=])" + VALUE),
            pattern("(?<!" + KEY + ")(?!tag_key(?!" + KEY + "))(?=" + KEY + "*(?:key|encrypt(?!" + KEY + ")|" + SECRET
                    + "))(" + KEY + "++[\"' ]*+[=:])" + VALUE));

    private SecretMasker() {}

    private static Pattern pattern(String regex) {
        return Pattern.compile(regex, Pattern.CASE_INSENSITIVE | Pattern.DOTALL);
    }

    /// The same flags, masked.
    public static List<Flag> flags(List<Flag> flags) {
        return flags(flags, SecretMasker::words);
    }

    /// The same flags, masked as by [#wordsForPrograms].
    public static List<Flag> flagsForPrograms(List<Flag> flags) {
        return flags(flags, SecretMasker::wordsForPrograms);
    }

    private static List<Flag> flags(List<Flag> flags, UnaryOperator<List<String>> mask) {
        Iterator<String> shown = mask.apply(
                        flags.stream().flatMap(flag -> flag.words().stream()).toList())
                .iterator();
        return flags.stream()
                .map(flag ->
                        new Flag(flag.words().stream().map(_ -> shown.next()).toList(), flag.origin()))
                .toList();
    }

    /// The words of any command.
    public static List<String> words(List<String> words) {
        List<String> shown = new ArrayList<>();
        boolean isValue = false;
        for (String word : words) {
            String lower = word.toLowerCase(Locale.ROOT);
            if (!isValue && HINTS.stream().noneMatch(lower::contains)) {
                shown.add(UrlMasker.inText(word));
                continue;
            }
            Matcher flag = FLAG.matcher(word);
            boolean isSecretFlag = flag.matches();
            if (isSecretFlag && flag.group(2) != null) {
                shown.add(flag.group(1) + "=" + HIDDEN);
            } else {
                shown.add(isValue && !isSecretFlag ? HIDDEN : inside(word));
            }
            isValue = isSecretFlag && flag.group(2) == null;
        }
        return shown;
    }

    /// As [#words], but an `-hcl` text without a sign of a secret stays, so that a program can compare or run the
    /// command. Logs hide every such text, since more people read them.
    public static List<String> wordsForPrograms(List<String> words) {
        List<String> shown = new ArrayList<>(words(words));
        for (int i = 0; i < words.size(); i++) {
            String word = words.get(i);
            boolean followsFlag = i > 0 && words.get(i - 1).matches("--?hcl");
            boolean isHcl = followsFlag || word.startsWith("-hcl=") || word.startsWith("--hcl=");
            if (isHcl && !HclSecrets.mayBeIn(word)) {
                shown.set(i, word);
            }
        }
        return shown;
    }

    private static String inside(String word) {
        String shown = word;
        for (Pattern secret : INSIDE) {
            shown = secret.matcher(shown).replaceAll("$1" + Matcher.quoteReplacement(HIDDEN));
        }
        return UrlMasker.inText(shown);
    }
}
