package consul.launcher.operator.archive;

import consul.launcher.operator.archive.MessagePack.Value;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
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

    /// More than fit into a raft entry of Consul's default size, if each has an id.
    private static final int MOST_STRUCTS = 50_000;

    private record Field(Value name, Value value) {}

    /// A value that is still in a buffer.
    private record Copied(MessagePack.Head head, long size) {
        Value takeFrom(Buffer packed) throws IOException {
            return new Value(head, packed.readByteString(size));
        }
    }

    private final ByteString head;
    private final Map<String, Field> fields;

    private StateEntry(ByteString head, Map<String, Field> fields) {
        this.head = head;
        this.fields = fields;
    }

    /// Parses each byte once, into one buffer. A buffer for each value nearly doubles the time of an export.
    static StateEntry read(BufferedSource state) throws IOException {
        Buffer packed = new Buffer();
        Deque<Copied> values = new ArrayDeque<>();
        long headSize;
        try (BufferedSink limited = Okio.buffer(new Limit(packed))) {
            MessagePack.Head map = MessagePack.copyHead(state, limited);
            if (!map.isMap() || map.values() / 2 > MOST_FIELDS) {
                throw new UnknownFormatException("an entry is no struct");
            }
            LongSupplier position = () -> packed.size() + limited.getBuffer().size();
            headSize = position.getAsLong();
            while (values.size() < map.values()) {
                long start = position.getAsLong();
                MessagePack.Head value = MessagePack.copyValue(state, limited);
                values.add(new Copied(value, position.getAsLong() - start));
            }
        }
        ByteString head = packed.readByteString(headSize);
        return new StateEntry(head, takeFields(packed, values));
    }

    private static Map<String, Field> takeFields(Buffer packed, Deque<Copied> values) throws IOException {
        Map<String, Field> fields = new LinkedHashMap<>();
        while (!values.isEmpty()) {
            Field field =
                    new Field(values.remove().takeFrom(packed), values.remove().takeFrom(packed));
            Optional<String> name = field.name().text();
            if (name.isEmpty() || fields.containsKey(name.get())) {
                throw new UnknownFormatException("a field has no name of its own");
            }
            fields.put(name.get(), field);
        }
        return fields;
    }

    /// The string in a field. A missing field counts as an empty string, as it does for Consul.
    String text(String name) throws IOException {
        Field field = fields.get(name);
        if (field == null) {
            return "";
        }
        return field.value().text().orElseThrow(() -> new UnknownFormatException("a field " + name + " is no text"));
    }

    /// The [#text] of one field of each struct in a list. A missing list counts as an empty one.
    List<String> textsIn(String list, String name) throws IOException {
        Field field = fields.get(list);
        if (field == null) {
            return List.of();
        }
        Buffer packed = new Buffer().write(field.value().packed());
        MessagePack.Head head = MessagePack.copyHead(packed, new Buffer());
        if (!head.isList() || head.values() > MOST_STRUCTS) {
            throw new UnknownFormatException("a field " + list + " is no list of up to " + MOST_STRUCTS + " structs");
        }
        List<String> texts = new ArrayList<>();
        while (texts.size() < head.values()) {
            texts.add(read(packed).text(name));
        }
        return List.copyOf(texts);
    }

    /// The bytes or the string in a field that must exist.
    byte[] bytes(String name) throws IOException {
        return required(name)
                .value()
                .bytes()
                .orElseThrow(() -> new UnknownFormatException("a field " + name + " has no bytes"));
    }

    /// The unsigned 64 bits in a field that must exist.
    long unsigned(String name) throws IOException {
        return required(name)
                .value()
                .unsigned()
                .orElseThrow(() -> new UnknownFormatException("a field " + name + " is no unsigned number"));
    }

    void replace(String name, ByteString packed) throws IOException {
        MessagePack.Head value = MessagePack.copyHead(new Buffer().write(packed), new Buffer());
        fields.put(name, new Field(required(name).name(), new Value(value, packed)));
    }

    void writeTo(BufferedSink state) throws IOException {
        state.write(head);
        for (Field field : fields.values()) {
            state.write(field.name().packed());
            state.write(field.value().packed());
        }
    }

    private Field required(String name) throws UnknownFormatException {
        Field field = fields.get(name);
        if (field == null) {
            throw new UnknownFormatException("an entry has no field " + name);
        }
        return field;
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
