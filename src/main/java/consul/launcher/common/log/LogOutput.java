package consul.launcher.common.log;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.node.ObjectNode;
import consul.launcher.common.json.Json;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiConsumer;
import org.slf4j.event.Level;

/// Writes a [Log]'s lines in one of Consul's two forms: text, or the JSON of `-log-json`.
final class LogOutput {

    private static final String MODULE = "launcher";
    private static final String JSON_TIME = "yyyy-MM-dd'T'HH:mm:ss.SSSSSSX";

    private final BiConsumer<Level, String> textLines;
    private final BiConsumer<Level, String> jsonLines;
    private volatile boolean json;

    /// @param textLines gets what follows the time and the level
    /// @param jsonLines gets the whole line, without its end
    LogOutput(BiConsumer<Level, String> textLines, BiConsumer<Level, String> jsonLines) {
        this.textLines = textLines;
        this.jsonLines = jsonLines;
    }

    void setJson(boolean json) {
        this.json = json;
    }

    boolean isJson() {
        return json;
    }

    void write(Level level, String message) {
        if (json) {
            jsonLines.accept(level, asJson(level, message));
            return;
        }
        // Consul pads the shorter levels to the width of ERROR.
        String padding = level == Level.ERROR || level == Level.DEBUG ? "" : " ";
        textLines.accept(level, padding + MODULE + ": " + message);
    }

    void writeStatus(String mark, Map<String, Long> figures) {
        ObjectNode line = Json.newObject().put("@level", "info").put("@message", "status");
        line.put("@module", MODULE).put("@timestamp", now()).put("mark", mark);
        figures.forEach(line::put);
        jsonLines.accept(Level.INFO, line.toString());
    }

    private static String now() {
        return DateTimeFormatter.ofPattern(JSON_TIME).format(Instant.now().atOffset(ZoneOffset.UTC));
    }

    /// Uses a generator, since a tree would load Jackson's serializers before Consul starts.
    private static String asJson(Level level, String message) {
        StringWriter line = new StringWriter();
        try (JsonGenerator object = new JsonFactory().createGenerator(line)) {
            object.writeStartObject();
            object.writeStringField("@level", level.name().toLowerCase(Locale.ROOT));
            object.writeStringField("@message", message);
            object.writeStringField("@module", MODULE);
            object.writeStringField("@timestamp", now());
            object.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return line.toString();
    }
}
