package consul.launcher.common.log;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Replaces secrets by `***`: the user info and the query of URLs, and gossip keys, `-hcl` fragments, tokens, passwords
/// and cloud credentials in command lines, both as separate arguments and inside longer ones, such as a shell script.
/// It may mask too much, since it doesn't check whether Consul would read an argument as a flag.
public final class SecretMasker {

    private static final String HIDDEN = "***";
    private static final String SCHEME_END = "://";
    private static final List<String> HCL_FLAGS = List.of("-hcl", "--hcl");

    /// A URL without its scheme, which needs no mask. Searching for the scheme too would take quadratic time.
    private static final Pattern URL = Pattern.compile("://\\S*");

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

    private static final String SWITCH = "\\w++ *= *(?:true|false)(?=[\\s,}]|$)";
    private static final String FILE = "\\w+_(?:file|path) *= *\"[\\w./-]*\"";

    /// In HCL, booleans, file names and the key of an EC2 tag are not secret, whatever words they contain.
    private static final Pattern HARMLESS = Pattern.compile("(?<!\\w)(?:" + SWITCH + "|" + FILE + "|tag_key=)");

    /// Parts of the names of secrets, keys whose values are free text such as commands and headers, and escapes that
    /// could spell either.
    private static final Pattern SUSPECT = Pattern.compile(
            "encrypt|key|secret|token|passw|credential|auth|licen|jwt|pem|submission_url"
                    + "|header|body|args|handler|script|\\\\[ux0-7]",
            Pattern.CASE_INSENSITIVE);

    private SecretMasker() {}

    private static Pattern pattern(String regex) {
        return Pattern.compile(regex, Pattern.CASE_INSENSITIVE | Pattern.DOTALL);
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
        return withHarmlessHcl(words(words), words);
    }

    /// Puts each `-hcl` text without a sign of a secret back.
    ///
    /// @param masked the result of [#words] for these words
    public static List<String> withHarmlessHcl(List<String> masked, List<String> words) {
        List<String> shown = new ArrayList<>(masked);
        for (int i = 0; i < words.size(); i++) {
            String word = words.get(i);
            boolean followsFlag = i > 0 && HCL_FLAGS.contains(words.get(i - 1));
            boolean isHcl = followsFlag || word.startsWith("-hcl=") || word.startsWith("--hcl=");
            if (isHcl && !mayHoldSecret(word)) {
                shown.set(i, word);
            }
        }
        return shown;
    }

    /// The text of an `-hcl` flag isn't parsed, since a text with a syntax error can hold a secret too.
    private static boolean mayHoldSecret(String hcl) {
        String rest = HARMLESS.matcher(hcl).replaceAll("");
        return SUSPECT.matcher(rest).find() || !urlsIn(hcl).equals(hcl);
    }

    /// As [#inside], and what looks like a token or a password, which Consul quotes if it is given as an address.
    static String inError(String error) {
        return inside(error).replaceAll("\\p{XDigit}{8}(-\\p{XDigit}{4,12}){4}|(?<!\\S)[^\\s@]++(?=@)", HIDDEN);
    }

    private static String inside(String word) {
        String shown = word;
        for (Pattern secret : INSIDE) {
            shown = secret.matcher(shown).replaceAll("$1" + Matcher.quoteReplacement(HIDDEN));
        }
        return urlsIn(shown);
    }

    /// Masks the user info and the query of one URL, with or without its scheme. It need not be well-formed.
    public static String url(String url) {
        int scheme = url.indexOf(SCHEME_END);
        int start = scheme < 0 ? 0 : scheme + SCHEME_END.length();
        String prefix = url.substring(0, start);
        String rest = url.substring(start);
        if (rest.matches("(?s)[^?#]*[?#].*@.*")) {
            // Either the password has a question mark or the query has an @, so any part may be secret.
            return prefix + HIDDEN;
        }
        String withoutUser = rest.replaceFirst("(?s)^.*@", HIDDEN + "@");
        return prefix + withoutUser.replaceFirst("(?s)([?#]).*", "$1" + HIDDEN);
    }

    /// Masks every URL in a text: each word with `://` in it.
    public static String urlsIn(String text) {
        return URL.matcher(text).replaceAll(url -> Matcher.quoteReplacement(urlInText(url.group())));
    }

    /// If the query is masked already, the punctuation behind it stays.
    private static String urlInText(String word) {
        int maskedQuery = word.indexOf("?" + HIDDEN);
        if (maskedQuery < 0) {
            return url(word);
        }
        return url(word.substring(0, maskedQuery)) + word.substring(maskedQuery);
    }
}
