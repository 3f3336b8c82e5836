package consul.launcher.common.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import java.io.IOException;
import java.io.Reader;
import java.util.HashMap;
import java.util.Map;

/// Picks members out of a JSON object as it arrives. The tree of a large object would enlarge the heap for good.
public final class JsonMembers {

    /// Keys can be ids that never come again, and Jackson would keep thousands of them for the next parser.
    private static final JsonFactory PARSERS = Json.factory(
                    StreamReadConstraints.builder().maxDocumentLength(JsonList.MAX_CHARACTERS))
            .rebuild()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .build();

    private JsonMembers() {}

    /// The strings that have this key, at any depth, by their JSON pointer, such as `/Services/0/ID`.
    ///
    /// @throws JsonException if the text is neither an object nor `null`, or passes a limit
    public static Map<String, String> named(String key, Reader text) throws IOException, JsonException {
        try (JsonParser parser = PARSERS.createParser(text)) {
            JsonToken first = parser.nextToken();
            if (first != JsonToken.START_OBJECT && first != JsonToken.VALUE_NULL) {
                throw new JsonException("expected { to open a JSON object");
            }
            Map<String, String> found = new HashMap<>();
            while (parser.nextToken() != null) {
                if (parser.hasToken(JsonToken.VALUE_STRING) && key.equals(parser.currentName())) {
                    found.put(parser.getParsingContext().pathAsPointer().toString(), parser.getText());
                }
            }
            return found;
        } catch (JsonProcessingException e) {
            throw JsonException.of(e);
        }
    }
}
