package consul.launcher.agent.data;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import consul.launcher.common.json.Json;
import consul.launcher.common.json.JsonException;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Set;

/// The content of `raft/peers.json` for raft protocol 3.
public final class PeersJson {

    /// @param address `ip:port`
    public record Peer(String id, String address, boolean voter) {}

    private PeersJson() {}

    public static String write(List<Peer> peers) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = new JsonFactory().createGenerator(text)) {
            json.setPrettyPrinter(onePeerALine());
            json.writeStartArray();
            for (Peer peer : peers) {
                json.writeStartObject();
                json.writeStringField("id", peer.id());
                json.writeStringField("address", peer.address());
                json.writeBooleanField("non_voter", !peer.voter());
                json.writeEndObject();
            }
            json.writeEndArray();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text + "\n";
    }

    /// The raft ids; none if the text is damaged.
    static Set<String> ids(String text) {
        try {
            return Set.copyOf(Json.list(text, peer -> Json.text(peer, "id")));
        } catch (JsonException e) {
            return Set.of();
        }
    }

    /// The layout must not change: the text is part of a recovery plan's hash, on which all releases must agree.
    private static DefaultPrettyPrinter onePeerALine() {
        Separators separators = Separators.createDefaultInstance()
                .withObjectFieldValueSpacing(Separators.Spacing.AFTER)
                .withObjectEntrySpacing(Separators.Spacing.AFTER);
        return new DefaultPrettyPrinter(separators)
                .withArrayIndenter(new DefaultIndenter("  ", "\n"))
                .withObjectIndenter(DefaultPrettyPrinter.NopIndenter.instance);
    }
}
