package consul.launcher.agent.command;

import consul.launcher.agent.config.Flag;
import consul.launcher.common.log.UrlMasker;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Origin;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Masks the secrets in a command line. Gossip keys, `-hcl` fragments, tokens, passwords and cloud credentials are
/// replaced by `***`, both as separate arguments and inside longer ones, such as a shell script. It may mask too much,
/// since it doesn't check whether Consul would read an argument as a flag.
public final class SecretMasker {

    static final String HIDDEN = "***";

    private static final String SECRET = "(?:secret|token|passw|credential)";

    private static final String QUOTED = " *(?:\"(?:\\\\.|[^\"\\\\])*+\"?|'(?:\\\\.|[^'\\\\])*+'?)";
    private static final String VALUE = "(?:" + QUOTED + "|(?: *\\S*))";

    /// A flag that takes a secret, with or without `=value`.
    private static final Pattern FLAG = pattern("(--?(?:encrypt|hcl|[^=]*" + SECRET + "[^=]*))(=.*)?");

    private static final String KEY = "[^\\s=:\"',;{]";

    /// A character of a flag's name. Quotes are excluded, since another flag may begin after any quote.
    private static final String NAME = "[^\\s=\"']";

    private static final String SECRET_FLAG =
            "--?[\"']?(?=encrypt(?!" + NAME + ")|" + NAME + "*" + SECRET + ")" + NAME + "*+";

    /// Secrets inside a longer word. Group 1 is the text before the secret.
    private static final List<Pattern> INSIDE = List.of(
            // -hcl with its text, which without quotes runs to the end of the word.
            pattern("(?<![^\\s\"'=])(--?hcl[\\s=])(?:" + QUOTED + "|.*)"),
            // A flag such as -encrypt or -token, with its value.
            pattern("(?<![^\\s\"'=])(" + SECRET_FLAG + "[\"']*+[\\s=])" + VALUE),
            // name=value or name: value, quoted or not, where the name suggests a secret.
            pattern("(?<!" + KEY + ")(?!tag_key(?!" + KEY + "))(?=" + KEY + "*(?:key|encrypt(?!" + KEY + ")|" + SECRET
                    + "))(" + KEY + "++[\"' ]*+[=:])" + VALUE));

    /// Where the user writes whole flags.
    private static final List<Origin> OF_USER = List.of(
            Origin.argument(),
            Origin.variable(Variables.CONSUL_BIND.name()),
            Origin.variable(Variables.CONSUL_CLIENT.name()));

    private SecretMasker() {}

    private static Pattern pattern(String regex) {
        return Pattern.compile(regex, Pattern.CASE_INSENSITIVE | Pattern.DOTALL);
    }

    /// The same flags, masked. An `-hcl` text that the launcher has derived is kept, unless it may hold a secret.
    public static List<Flag> flags(List<Flag> flags) {
        List<Flag> ofUser = flags(flags, SecretMasker::words);
        List<Flag> derived = flagsForPrograms(flags);
        return IntStream.range(0, flags.size())
                .mapToObj(i -> (OF_USER.contains(flags.get(i).origin()) ? ofUser : derived).get(i))
                .toList();
    }

    /// The same flags, masked as by [#wordsForPrograms].
    public static List<Flag> flagsForPrograms(List<Flag> flags) {
        return flags(flags, SecretMasker::wordsForPrograms);
    }

    /// Masks all words together, since a secret may be the word after its flag, and then groups them into flags again.
    private static List<Flag> flags(List<Flag> flags, UnaryOperator<List<String>> mask) {
        List<String> words = mask.apply(Flag.wordsOf(flags));
        List<Flag> masked = new ArrayList<>();
        int start = 0;
        for (Flag flag : flags) {
            int end = start + flag.words().size();
            masked.add(new Flag(words.subList(start, end), flag.origin()));
            start = end;
        }
        return masked;
    }

    /// Masks the words of any command.
    public static List<String> words(List<String> words) {
        List<String> shown = new ArrayList<>();
        boolean followsSecretFlag = false;
        for (String word : words) {
            Matcher flag = FLAG.matcher(word);
            boolean isSecretFlag = flag.matches();
            boolean hasValue = isSecretFlag && flag.group(2) != null;
            if (hasValue) {
                shown.add(flag.group(1) + "=" + HIDDEN);
            } else if (followsSecretFlag && !isSecretFlag) {
                shown.add(HIDDEN);
            } else {
                shown.add(inside(word));
            }
            followsSecretFlag = isSecretFlag && !hasValue;
        }
        return shown;
    }

    /// As [#words], but keeps an `-hcl` text that shows no sign of a secret, so that a program can compare or run the
    /// command. Logs mask every `-hcl` text, since more people read them.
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

    static String inside(String word) {
        String shown = word;
        for (Pattern secret : INSIDE) {
            shown = secret.matcher(shown).replaceAll("$1" + Matcher.quoteReplacement(HIDDEN));
        }
        return UrlMasker.inText(shown);
    }
}
