package consul.launcher.common.tls;

import consul.launcher.common.variable.Cleaning;
import consul.launcher.common.variable.Reading;
import consul.launcher.common.variable.Variable;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;

/// Reads the PEM text of a variable, and writes it again in the strict form that Consul needs. It may stand in one
/// line, with `\n` for each line break, as an environment file needs it. No problem quotes it.
public final class PemParser {

    private static final int LINE_LENGTH = 64;

    private PemParser() {}

    public static Reading<String> certificates(Variable<?> source, String text) {
        return read(source, text, "CERTIFICATE");
    }

    public static Reading<String> privateKey(Variable<?> source, String text) {
        return read(source, text, "PRIVATE KEY");
    }

    /// Keeps only the blocks with this label, so that a key beside a certificate is never written with it.
    private static Reading<String> read(Variable<?> source, String raw, String label) {
        String text = Cleaning.unquoted(raw);
        if (text.startsWith("{")) {
            return Reading.refused(
                    source.problem("holds no PEM text, but JSON", "for a JSON secret, name its key in valueFrom"));
        }
        if (text.startsWith(Pem.BEGIN_IN_BASE64)) {
            return Reading.refused(source.problem("holds no PEM text, but its Base64", "decode it with 'base64 -d'"));
        }
        try {
            return rewrite(source, text.replace("\\r", "").replace("\\n", "\n"), label);
        } catch (IllegalArgumentException e) {
            return Reading.refused(source.problem("is cut off or damaged", "give the whole PEM text"));
        }
    }

    /// @throws IllegalArgumentException if a block is damaged
    private static Reading<String> rewrite(Variable<?> source, String text, String label) {
        List<PemBlock> all = PemBlock.allOf(text);
        int beginnings = text.split("-----BEGIN ", -1).length - 1;
        if (beginnings != all.size()) {
            throw new IllegalArgumentException("a block has no end");
        }
        List<PemBlock> wanted = all.stream()
                .filter(block -> block.label().endsWith(label) && !block.isCommentedOut())
                .toList();
        if (wanted.isEmpty()) {
            return Reading.refused(source.problem(
                    "has no line BEGIN " + label, "give the PEM text; a path belongs in the variable's _FILE form"));
        }
        if (wanted.stream().anyMatch(PemBlock::isEncrypted)) {
            return Reading.refused(source.problem("has a password", "remove it with 'openssl pkey'"));
        }
        if (wanted.stream().anyMatch(block -> block.body().contains("\\"))) {
            return Reading.refused(source.problem("has escapes other than \\n", "give the PEM text as it is"));
        }
        return Reading.of(wanted.stream().map(PemParser::format).distinct().collect(Collectors.joining("\n")));
    }

    private static String format(PemBlock block) {
        String body = Base64.getMimeEncoder(LINE_LENGTH, new byte[] {'\n'}).encodeToString(block.bytes());
        return "-----BEGIN " + block.label() + "-----\n" + body + "\n-----END " + block.label() + "-----";
    }
}
