package consul.launcher.operator.archive;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.PrettyPrinter;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.Predicate;
import okio.BufferedSink;
import okio.BufferedSource;
import okio.Okio;

/// Writes a snapshot's keys in the format of `consul kv export`, with one key in memory at a time.
///
/// The list is closed only after the whole archive was read. So the output of a failed export is never valid JSON, and
/// `consul kv import` takes nothing of it.
public final class KeyExport {

    private static final JsonFactory GENERATORS = JsonFactory.builder()
            .disable(StreamWriteFeature.AUTO_CLOSE_CONTENT)
            .disable(StreamWriteFeature.AUTO_CLOSE_TARGET)
            .enable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
            .build();

    /// The names of Consul Enterprise's default namespace and partition. Consul's command exports no other unasked.
    private static final Set<String> DEFAULT_SCOPE = Set.of("", "default");

    private final Predicate<String> isWanted;
    private final JsonGenerator json;
    private long written;

    private KeyExport(Predicate<String> isWanted, JsonGenerator json) {
        this.isWanted = isWanted;
        this.json = json;
    }

    /// Returns the number of keys that were written.
    ///
    /// @param isWanted by a key's name
    public static long write(Path verified, Predicate<String> isWanted, OutputStream out) throws IOException {
        try (JsonGenerator json = GENERATORS.createGenerator(out)) {
            json.setPrettyPrinter(consulsLayout());
            json.writeStartArray();
            long count = VerifiedArchive.read(verified, new KeyExport(isWanted, json)::writeKeys)
                    .state();
            json.writeEndArray();
            json.writeRaw('\n');
            return count;
        }
    }

    private long writeKeys(BufferedSource state) throws IOException {
        try (BufferedSink nowhere = Okio.buffer(Okio.blackhole())) {
            StateReader.forEachEntry(state, nowhere, kind -> {
                if (kind == StateReader.KEY) {
                    writeIfWanted(StateEntry.read(state));
                } else {
                    MessagePack.copyValue(state, nowhere);
                }
            });
        }
        return written;
    }

    private void writeIfWanted(StateEntry entry) throws IOException {
        String key = decode(entry.bytes("Key"));
        if (!isWanted.test(key) || !isInDefaultScope(entry)) {
            return;
        }
        json.writeStartObject();
        json.writeStringField("key", key);
        json.writeFieldName("flags");
        json.writeNumber(Long.toUnsignedString(entry.unsigned("Flags")));
        json.writeBinaryField("value", entry.bytes("Value"));
        json.writeEndObject();
        written++;
    }

    private static boolean isInDefaultScope(StateEntry entry) throws IOException {
        return DEFAULT_SCOPE.contains(entry.text("Namespace")) && DEFAULT_SCOPE.contains(entry.text("Partition"));
    }

    /// Replaces each byte that isn't valid UTF-8 by U+FFFD, as Go does. Java would replace some runs of bytes by one.
    private static String decode(byte[] key) {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer bytes = ByteBuffer.wrap(key);
        CharBuffer text = CharBuffer.allocate(key.length);
        while (decoder.decode(bytes, text, /* endOfInput= */ true).isError()) {
            bytes.get();
            text.put('\uFFFD');
        }
        return text.flip().toString();
    }

    /// With the same lines, `diff` can compare a snapshot with a running cluster.
    private static PrettyPrinter consulsLayout() {
        var tabs = new DefaultIndenter("\t", "\n");
        Separators separators = Separators.createDefaultInstance()
                .withObjectFieldValueSpacing(Separators.Spacing.AFTER)
                .withArrayEmptySeparator("");
        return new DefaultPrettyPrinter(separators).withArrayIndenter(tabs).withObjectIndenter(tabs);
    }
}
