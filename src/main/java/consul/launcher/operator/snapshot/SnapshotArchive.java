package consul.launcher.operator.snapshot;

import com.fasterxml.jackson.databind.JsonNode;
import consul.launcher.config.FileErrors;
import consul.launcher.json.Json;
import consul.launcher.json.JsonException;
import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import okio.Buffer;
import okio.BufferedSource;
import okio.ByteString;
import okio.ForwardingSource;
import okio.GzipSource;
import okio.HashingSource;
import okio.Okio;
import okio.Source;

/// What Consul's snapshot archive holds, once its checksums are verified. The archive is a compressed tar file with
/// `meta.json`, `state.bin` and `SHA256SUMS`; it is read once, through small buffers.
///
/// @param id raft's, `2-123456-1766000000000` for example
/// @param version of raft's snapshot format
/// @param size of the state, in bytes
/// @param entries how many there are of each kind, by Consul's names; empty if a later Consul writes them in another
/// way
/// @param sha256 of the archive
public record SnapshotArchive(
        String id, long index, long term, long version, long size, Map<String, Long> entries, String sha256) {

    private static final int BLOCK = 512;
    private static final int LARGEST_TEXT = 1 << 20;

    private static final String META = "meta.json";
    private static final String STATE = "state.bin";
    private static final String SUMS = "SHA256SUMS";

    public static SnapshotArchive read(Path file) throws SnapshotException {
        try (HashingSource archive = HashingSource.sha256(Okio.source(file));
                BufferedSource tar = Okio.buffer(new GzipSource(archive))) {
            Map<String, String> sums = new HashMap<>();
            Map<String, String> texts = new HashMap<>();
            Map<String, Long> entries = Map.of();
            ByteString header = tar.readByteString(BLOCK);
            // Empty blocks are the end.
            while (header.getByte(0) != 0) {
                String name = text(header, 0, 100);
                long size = Long.parseLong(text(header, 124, 12), 8);
                HashingSource hashed = HashingSource.sha256(new Section(tar, size));
                BufferedSource content = Okio.buffer(hashed);
                if (name.equals(STATE)) {
                    entries = StateReader.count(content.inputStream());
                } else {
                    texts.put(name, new String(content.inputStream().readNBytes(LARGEST_TEXT), StandardCharsets.UTF_8));
                }
                content.readAll(Okio.blackhole());
                sums.put(name, hashed.hash().hex());
                tar.skip(-size & (BLOCK - 1));
                header = tar.readByteString(BLOCK);
            }
            // Everything up to the end counts for the archive's own checksum.
            tar.readAll(Okio.blackhole());
            verify(file, sums, texts.getOrDefault(SUMS, ""));
            JsonNode meta = Json.parse(texts.getOrDefault(META, ""));
            return new SnapshotArchive(
                    Json.text(meta, "ID"),
                    Json.number(meta, "Index"),
                    Json.number(meta, "Term"),
                    Json.number(meta, "Version"),
                    Json.number(meta, "Size"),
                    entries,
                    archive.hash().hex());
        } catch (FileSystemException e) {
            throw new SnapshotException("can't read " + file + " (" + FileErrors.describe(e) + ")");
        } catch (SnapshotException e) {
            throw e;
        } catch (IOException | JsonException | IllegalArgumentException e) {
            throw damaged(file, e.getMessage() == null ? "it ends in the middle" : e.getMessage());
        }
    }

    private static SnapshotException damaged(Path file, String why) {
        return SnapshotException.damaged(file + " is no whole snapshot of Consul (" + why + ")");
    }

    /// Both other files must be in the list, and nothing else.
    private static void verify(Path file, Map<String, String> sums, String list) throws SnapshotException {
        Set<String> listed = new HashSet<>(list.lines().toList());
        Set<String> expected = new HashSet<>();
        for (String name : new String[] {META, STATE}) {
            expected.add(sums.getOrDefault(name, "no") + "  " + name);
        }
        if (!listed.equals(expected)) {
            throw damaged(file, "its files aren't those of its list " + SUMS);
        }
    }

    private static String text(ByteString header, int from, int length) {
        String field = header.substring(from, from + length).string(StandardCharsets.ISO_8859_1);
        int end = field.indexOf('\0');
        return (end < 0 ? field : field.substring(0, end)).strip();
    }

    /// The next bytes of a source as one of their own.
    private static final class Section extends ForwardingSource {

        private long left;

        Section(Source whole, long size) {
            super(whole);
            this.left = size;
        }

        @Override
        public long read(Buffer sink, long bytes) throws IOException {
            if (left == 0) {
                return -1;
            }
            long read = super.read(sink, Math.min(bytes, left));
            if (read < 0) {
                throw new EOFException("it ends in the middle");
            }
            left -= read;
            return read;
        }
    }
}
