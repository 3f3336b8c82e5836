package consul.launcher.operator.archive;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import okio.Buffer;
import okio.BufferedSink;
import okio.BufferedSource;
import okio.ByteString;
import okio.ForwardingSink;
import okio.Okio;

/// The value of one entry of `state.bin`, in memory: a MessagePack map with the fields of one of Consul's structs. What
/// isn't replaced is written as it was read.
final class StateEntry {

    /// A quarter of the heap, and 32 times Consul's default limit for a key's value.
    private static final int LARGEST_MIB = 16;

    /// Consul's structs have about a dozen.
    private static final int MOST_FIELDS = 1000;

    /// Name and value, both still encoded as MessagePack.
    private record Field(ByteString name, ByteString value) {}

    private final ByteString head;
    private final Map<String, Field> fields;

    private StateEntry(ByteString head, Map<String, Field> fields) {
        this.head = head;
        this.fields = fields;
    }

    static StateEntry read(BufferedSource state) throws IOException {
        Buffer packed = new Buffer();
        try (BufferedSink limited = Okio.buffer(new Limit(packed))) {
            MessagePack.copyValue(state, limited);
        }
        Buffer head = new Buffer();
        MessagePack.Head map = MessagePack.copyHead(packed, head);
        long count = map.values() / 2;
        if (!map.isMap() || count > MOST_FIELDS) {
            throw new UnknownFormatException("an entry is no struct");
        }
        Map<String, Field> fields = new LinkedHashMap<>();
        for (long i = 0; i < count; i++) {
            Field field = new Field(takeValue(packed), takeValue(packed));
            Optional<String> name = MessagePack.text(field.name());
            if (name.isEmpty() || fields.containsKey(name.get())) {
                throw new UnknownFormatException("a field has no name of its own");
            }
            fields.put(name.get(), field);
        }
        return new StateEntry(head.readByteString(), fields);
    }

    /// The string in a field. A missing field counts as an empty string, as it does for Consul.
    String text(String name) throws IOException {
        Field field = fields.get(name);
        if (field == null) {
            return "";
        }
        return MessagePack.text(field.value())
                .orElseThrow(() -> new UnknownFormatException("a field " + name + " is no text"));
    }

    /// The bytes or the string in a field that must exist.
    Buffer bytes(String name) throws IOException {
        return MessagePack.bytes(required(name).value())
                .orElseThrow(() -> new UnknownFormatException("a field " + name + " has no bytes"));
    }

    /// The unsigned 64 bits in a field that must exist.
    long unsigned(String name) throws IOException {
        return MessagePack.unsigned(required(name).value())
                .orElseThrow(() -> new UnknownFormatException("a field " + name + " is no unsigned number"));
    }

    void replace(String name, ByteString packed) throws UnknownFormatException {
        fields.put(name, new Field(required(name).name(), packed));
    }

    void writeTo(BufferedSink state) throws IOException {
        state.write(head);
        for (Field field : fields.values()) {
            state.write(field.name());
            state.write(field.value());
        }
    }

    private Field required(String name) throws UnknownFormatException {
        Field field = fields.get(name);
        if (field == null) {
            throw new UnknownFormatException("an entry has no field " + name);
        }
        return field;
    }

    private static ByteString takeValue(Buffer packed) throws IOException {
        Buffer value = new Buffer();
        MessagePack.copyValue(packed, value);
        return value.readByteString();
    }

    /// Keeps an entry from filling the heap.
    private static final class Limit extends ForwardingSink {

        private final Buffer entry;

        Limit(Buffer entry) {
            super(entry);
            this.entry = entry;
        }

        @Override
        public void write(Buffer source, long bytes) throws IOException {
            if (entry.size() + bytes > LARGEST_MIB << 20) {
                throw new UnknownFormatException("an entry has more than " + LARGEST_MIB + " MiB");
            }
            super.write(source, bytes);
        }
    }
}
