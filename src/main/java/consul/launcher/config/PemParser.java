package consul.launcher.config;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;

/// Reads the PEM text of a variable, and writes it again in the strict form that Consul needs. Secret stores and
/// environment files turn line breaks into `\n` or blanks, or encode the whole text in Base64. No problem quotes it.
final class PemParser {

    /// Five hyphens in Base64.
    private static final String BASE64_START = "LS0tLS1";

    private static final int LINE_LENGTH = 64;

    private PemParser() {}

    static Reading<String> certificates(Variable<?> source, String text) {
        return read(source, text, "CERTIFICATE");
    }

    static Reading<String> privateKey(Variable<?> source, String text) {
        return read(source, text, "PRIVATE KEY");
    }

    /// Keeps only the blocks with this label, so that a key beside a certificate is never written with it.
    private static Reading<String> read(Variable<?> source, String raw, String label) {
        String text = Cleaning.unquoted(raw);
        if (text.startsWith("{")) {
            return Reading.refused(
                    source.problem("holds no PEM text, but JSON", "of a secret in JSON, name its key in valueFrom"));
        }
        try {
            return rewrite(source, decoded(text), label);
        } catch (IllegalArgumentException e) {
            return Reading.refused(source.problem("is cut off or damaged", "give the whole PEM text"));
        }
    }

    private static String decoded(String text) {
        if (text.startsWith(BASE64_START)) {
            return new String(Base64.getMimeDecoder().decode(text), StandardCharsets.ISO_8859_1);
        }
        return text.replace("\\r", "").replace("\\n", "\n");
    }

    /// @throws IllegalArgumentException if a block is damaged
    private static Reading<String> rewrite(Variable<?> source, String text, String label) {
        List<PemBlock> all = PemBlock.allOf(text);
        int beginnings = text.split("-----BEGIN ", -1).length - 1;
        if (beginnings != all.size()) {
            throw new IllegalArgumentException("a block has no end");
        }
        List<PemBlock> wanted =
                all.stream().filter(block -> block.label().endsWith(label)).toList();
        if (wanted.isEmpty()) {
            return Reading.refused(source.problem(
                    "has no line BEGIN " + label, "give the PEM text; a path belongs in the variable's _FILE form"));
        }
        if (wanted.stream().anyMatch(PemBlock::isEncrypted)) {
            return Reading.refused(source.problem("has a password", "remove it with 'openssl pkey'"));
        }
        return Reading.of(wanted.stream().map(PemParser::format).distinct().collect(Collectors.joining("\n")));
    }

    private static String format(PemBlock block) {
        String body = Base64.getMimeEncoder(LINE_LENGTH, new byte[] {'\n'}).encodeToString(block.bytes());
        return "-----BEGIN " + block.label() + "-----\n" + body + "\n-----END " + block.label() + "-----";
    }
}
