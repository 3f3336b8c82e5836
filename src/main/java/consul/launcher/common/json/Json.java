package consul.launcher.common.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// Jackson with the launcher's limits, and access to the members that a document must have. A member whose value is
/// `null` counts as missing, as it does in Consul.
public final class Json {

    static final int MAX_DEPTH = 100;

    /// The most keys, values and brackets in one tree. The heap is small, and Consul's largest documents have a few
    /// thousand.
    static final int MAX_TOKENS = 150_000;

    private static final JsonFactory PARSERS =
            factory(StreamReadConstraints.builder().maxTokenCount(MAX_TOKENS));
    private static final JsonMapper TREES = JsonMapper.builder(PARSERS)
            .disable(JsonNodeFeature.READ_NULL_PROPERTIES)
            .build();

    /// Converts a JSON node, such as a list's element, to a value.
    public interface Mapper<T> {
        T map(JsonNode element) throws JsonException;
    }

    private Json() {}

    /// Parsers with these limits and the limit of depth.
    static JsonFactory factory(StreamReadConstraints.Builder limits) {
        StreamReadConstraints all = limits.maxNestingDepth(MAX_DEPTH).build();
        return JsonFactory.builder().streamReadConstraints(all).build();
    }

    /// An empty object to fill. Its `toString` is JSON.
    public static ObjectNode newObject() {
        return JsonNodeFactory.instance.objectNode();
    }

    /// @return a missing node for `null`
    /// @throws JsonException if the text isn't exactly one value
    public static JsonNode parse(String text) throws JsonException {
        try (JsonParser parser = TREES.createParser(text)) {
            if (parser.nextToken() == null) {
                throw JsonException.at(text, 0, "there is nothing but white space");
            }
            JsonNode value = readValue(parser);
            requireEnd(parser, text);
            return value;
        } catch (IOException e) {
            throw JsonException.of(e);
        }
    }

    /// Reads the value that starts at the parser's current token.
    static JsonNode readValue(JsonParser parser) throws IOException {
        JsonNode value = TREES.readTree(parser);
        return value.isNull() ? MissingNode.getInstance() : value;
    }

    /// @throws JsonException if the text is neither an object nor `null`
    public static JsonNode parseObject(String text) throws JsonException {
        JsonNode value = parse(text);
        if (!value.isObject() && !value.isMissingNode()) {
            int start = text.length() - text.stripLeading().length();
            throw JsonException.at(text, start, "expected { to open a JSON object");
        }
        return value;
    }

    /// The text's object; a missing node for any other text.
    public static JsonNode objectOrMissing(String text) {
        try {
            return parseObject(text);
        } catch (JsonException e) {
            return MissingNode.getInstance();
        }
    }

    /// Reads a list that is in memory already. [JsonList] reads one from a stream.
    public static <T> List<T> list(String text, Mapper<T> mapper) throws JsonException {
        try {
            return JsonList.map(new StringReader(text), mapper);
        } catch (IOException e) {
            throw JsonException.of(e);
        }
    }

    public static <T> List<T> list(JsonNode object, String name, Mapper<T> mapper) throws JsonException {
        List<T> all = new ArrayList<>();
        for (JsonNode element : member(object, name, JsonNode::isArray, "list")) {
            all.add(mapper.map(element));
        }
        return all;
    }

    private static void requireEnd(JsonParser parser, String text) throws IOException, JsonException {
        if (parser.nextToken() != null) {
            int offset = (int) parser.currentTokenLocation().getCharOffset();
            throw JsonException.at(text, offset, "something follows the object's closing }");
        }
    }

    public static String text(JsonNode value) throws JsonException {
        if (!value.isTextual()) {
            throw new JsonException("a string is expected");
        }
        return value.asText();
    }

    public static String text(JsonNode object, String name) throws JsonException {
        return member(object, name, JsonNode::isTextual, "text").asText();
    }

    public static boolean flag(JsonNode object, String name) throws JsonException {
        return member(object, name, JsonNode::isBoolean, "flag").asBoolean();
    }

    /// A whole number, or a string that holds one.
    public static long number(JsonNode object, String name) throws JsonException {
        try {
            return Long.parseLong(object.path(name).asText());
        } catch (NumberFormatException e) {
            throw new JsonException("it has no number " + name);
        }
    }

    private static JsonNode member(JsonNode object, String name, Predicate<JsonNode> type, String typeName)
            throws JsonException {
        JsonNode member = object.path(name);
        if (!type.test(member)) {
            throw new JsonException("it has no " + typeName + " " + name);
        }
        return member;
    }
}
