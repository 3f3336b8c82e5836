package consul.launcher.operator.snapshot;

import com.fasterxml.jackson.databind.JsonNode;
import consul.launcher.files.FileErrors;
import consul.launcher.json.Json;
import consul.launcher.json.JsonException;
import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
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
/// @param entries how many there are of each kind, by Consul's names; empty if their format is unknown
/// @param sha256 of the archive
public record SnapshotArchive(
        String id, long index, long term, long version, long size, Map<String, Long> entries, String sha256) {

    private static final int BLOCK = 512;
    private static final int LARGEST_TEXT = 1 << 20;

    /// Consul writes three, and a tar program may add a header to each.
    private static final int MOST_FILES = 16;

    private static final String META = "meta.json";
    private static final String STATE = "state.bin";
    private static final String SUMS = "SHA256SUMS";

    public static SnapshotArchive read(Path file) throws SnapshotException {
        try (HashingSource archive = HashingSource.sha256(Okio.source(file));
                BufferedSource tar = Okio.buffer(new GzipSource(archive))) {
            Contents contents = readFiles(tar);
            // The archive's own checksum covers the padding at its end too.
            tar.readAll(Okio.blackhole());
            verify(file, contents);
            JsonNode meta = Json.parse(contents.text(META));
            return new SnapshotArchive(
                    Json.text(meta, "ID"),
                    Json.number(meta, "Index"),
                    Json.number(meta, "Term"),
                    Json.number(meta, "Version"),
                    Json.number(meta, "Size"),
                    contents.entries(),
                    archive.hash().hex());
        } catch (FileSystemException e) {
            throw new SnapshotException("can't read " + file + " (" + FileErrors.describe(e) + ")");
        } catch (SnapshotException e) {
            throw e;
        } catch (IOException | JsonException | IllegalArgumentException e) {
            throw damaged(file, e.getMessage() == null ? "it ends in the middle" : e.getMessage());
        }
    }

    /// What was read from the tar file.
    ///
    /// @param checksums of each file, by its name
    /// @param texts of `meta.json` and `SHA256SUMS`
    private record Contents(Map<String, String> checksums, Map<String, String> texts, Map<String, Long> entries) {
        String text(String name) {
            return texts.getOrDefault(name, "");
        }
    }

    private static Contents readFiles(BufferedSource tar) throws IOException {
        Map<String, String> checksums = new HashMap<>();
        Map<String, String> texts = new HashMap<>();
        Map<String, Long> entries = Map.of();
        ByteString header = tar.readByteString(BLOCK);
        // An empty block ends a tar file.
        for (int files = 1; header.getByte(0) != 0; files++) {
            if (files > MOST_FILES) {
                throw new IOException("it has more than " + MOST_FILES + " files");
            }
            // A header has the name in its first 100 bytes, and the size as 12 octal digits at offset 124.
            String name = field(header, 0, 100);
            long size = octal(field(header, 124, 12));
            HashingSource hashed = HashingSource.sha256(new Section(tar, size));
            BufferedSource content = Okio.buffer(hashed);
            if (name.equals(STATE)) {
                entries = StateReader.count(content.inputStream());
            } else if (name.equals(META) || name.equals(SUMS)) {
                texts.put(name, new String(content.inputStream().readNBytes(LARGEST_TEXT), StandardCharsets.UTF_8));
            }
            content.readAll(Okio.blackhole());
            checksums.put(name, hashed.hash().hex());
            int padding = Math.floorMod(-size, BLOCK);
            tar.skip(padding);
            header = tar.readByteString(BLOCK);
        }
        return new Contents(checksums, texts, entries);
    }

    private static SnapshotException damaged(Path file, String why) {
        return SnapshotException.damaged(file + " is not a complete Consul snapshot (" + why + ")");
    }

    /// `SHA256SUMS` must list the checksums of the two other files, and nothing else.
    private static void verify(Path file, Contents contents) throws SnapshotException {
        // A third line is one too many already, and all lines might fill the heap.
        Set<String> listed =
                new HashSet<>(contents.text(SUMS).lines().distinct().limit(3).toList());
        Set<String> expected = new HashSet<>();
        for (String name : List.of(META, STATE)) {
            expected.add(contents.checksums().getOrDefault(name, "missing") + "  " + name);
        }
        if (!listed.equals(expected)) {
            throw damaged(file, "its files don't match the checksums in " + SUMS);
        }
    }

    private static long octal(String field) throws IOException {
        if (!field.matches("[0-7]+")) {
            throw new IOException("it is no valid tar file");
        }
        return Long.parseLong(field, 8);
    }

    private static String field(ByteString header, int from, int length) {
        String field = header.substring(from, from + length).string(StandardCharsets.ISO_8859_1);
        int end = field.indexOf('\0');
        return (end < 0 ? field : field.substring(0, end)).strip();
    }

    /// A source that ends after the next `size` bytes of another.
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
