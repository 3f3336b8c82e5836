package consul.launcher.datadir;

import consul.launcher.config.DirectoryListing;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;

/// A directory that is held open, with a path that leads to it whatever takes its name meanwhile. Consul's user
/// owns the data directory, and must not send a launcher that is root elsewhere by putting a link in the place of a
/// directory.
///
/// @param path valid until the directory is closed
record HeldDirectory(FileChannel channel, Path path) implements AutoCloseable {

    private static final Path DESCRIPTORS = Path.of("/proc/self/fd");

    /// @throws IOException also if a link has the directory's name
    static HeldDirectory open(Path directory) throws IOException {
        FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS);
        try {
            Object key = key(directory, LinkOption.NOFOLLOW_LINKS);
            // Java doesn't tell a channel's descriptor.
            for (Path descriptor : DirectoryListing.of(DESCRIPTORS)) {
                if (key.equals(key(descriptor))) {
                    return new HeldDirectory(channel, descriptor);
                }
            }
            throw new IOException(directory + " was replaced while it was opened");
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    /// Device and inode. An open file that is closed meanwhile, as that of the listing is, has none.
    private static Object key(Path path, LinkOption... options) throws IOException {
        try {
            return String.valueOf(Files.readAttributes(path, BasicFileAttributes.class, options)
                    .fileKey());
        } catch (NoSuchFileException e) {
            return "";
        }
    }

    /// Writes the names in the directory through to the disk.
    void sync() throws IOException {
        channel.force(true);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
