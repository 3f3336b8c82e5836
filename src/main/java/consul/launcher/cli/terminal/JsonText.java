package consul.launcher.cli.terminal;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.cfg.EnumFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import consul.launcher.common.log.SecretMasker;
import consul.launcher.watch.protection.Protections;
import java.io.IOException;
import java.io.PrintStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// What commands print with `--json`.
public final class JsonText {

    private JsonText() {}

    /// @param pairs keys and values, alternating. The secrets in their URLs are masked
    public static Map<String, Object> object(Object... pairs) {
        Map<String, Object> object = new LinkedHashMap<>();
        for (int i = 0; i < pairs.length; i += 2) {
            object.put(pairs[i].toString(), masked(pairs[i + 1]));
        }
        return object;
    }

    private static Object masked(Object value) {
        if (value instanceof List<?> list) {
            return list.stream().map(JsonText::masked).toList();
        }
        return value instanceof String text ? SecretMasker.urlsIn(text) : value;
    }

    /// @param value of maps, lists, records and simple values
    public static String of(Object value) {
        try {
            return mapper().writeValueAsString(value) + "\n";
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("can't write " + value.getClass() + " as JSON", e);
        }
    }

    /// As [#of], for a value whose text may not fit into the heap.
    public static void print(Object value, PrintStream out) throws IOException {
        mapper().writeValue(out, value);
        out.print("\n");
        out.flush();
    }

    private static JsonMapper mapper() {
        return JsonMapper.builder()
                // Otherwise only the first 32 control characters are escaped.
                .enable(JsonWriteFeature.ESCAPE_NON_ASCII)
                .enable(EnumFeature.WRITE_ENUMS_TO_LOWERCASE)
                .enable(SerializationFeature.INDENT_OUTPUT)
                .disable(StreamWriteFeature.AUTO_CLOSE_TARGET)
                .build();
    }

    /// The state and the text of each protection, by its key.
    public static Object protections(Protections protections) {
        Map<String, Object> json = new LinkedHashMap<>();
        protections
                .states()
                .forEach((protection, state) ->
                        json.put(protection.key(), object("state", state.kind(), "text", state.text())));
        return json;
    }
}
