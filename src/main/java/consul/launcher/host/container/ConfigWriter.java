package consul.launcher.host.container;

import consul.launcher.common.settings.ContainerSettings;
import consul.launcher.common.settings.SecretSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.UserDefinedFileAttributeView;
import java.util.List;
import java.util.Optional;

/// The agent that writes a [ConfigFile]. An extended attribute of the file names it, so that agents that share their
/// configuration directory can tell their files apart.
///
/// A launcher removes the attribute when its agent has ended, which it can't do in exec mode or after a kill. So two
/// writers are also the same agent if they have the same description or the same data directory. Neither is enough
/// alone: a new container may have a new data directory, and a server may become a client.
///
/// @param description the agent's role and its flag `-node`, such as `client -node=web`
public record ConfigWriter(String description, Path data) {

    /// A command that starts no agent. Its file gets no attribute, so the next agent takes it for its own.
    public static final ConfigWriter NO_AGENT = new ConfigWriter("", Path.of(""));

    /// The description of another program, which may start an agent.
    public static final String WRAPPER = "started by a wrapper";

    private static final String ATTRIBUTE = "consul-launcher.writer";
    private static final int MAX_ATTRIBUTE_BYTES = 512;

    /// Names this agent as the file's writer, if the file system has extended attributes.
    void mark(Path file) {
        if (description.isEmpty()) {
            return;
        }
        try {
            attributes(file).write(ATTRIBUTE, StandardCharsets.UTF_8.encode(ownMark()));
        } catch (IOException e) {
            // An agent that has its directory to itself doesn't need the attribute.
        }
    }

    /// Lets the next agent take this agent's files for its own. Call it when Consul has ended: this agent's next start
    /// writes them again.
    public void release(Path directory, Mounts mounts) {
        // No other container gets such a directory, and a write to a stalled disk would keep this one from ending.
        if (mounts.holding(directory).filter(Mounts.Mount::isContainerRoot).isPresent()) {
            return;
        }
        for (String name : List.of(ContainerSettings.LOCAL_CONFIG_FILE, SecretSettings.FILE)) {
            unmark(directory.resolve(name));
        }
        for (String name : GeneratedConfig.TLS_FILES) {
            unmark(directory.resolve(GeneratedConfig.TLS_DIRECTORY).resolve(name));
        }
    }

    private void unmark(Path file) {
        try {
            if (readMark(file).equals(ownMark())) {
                attributes(file).delete(ATTRIBUTE);
            }
        } catch (IOException e) {
            // The attribute stays, as after a kill.
        }
    }

    private String ownMark() {
        return dataId() + "\n" + description;
    }

    /// The description of the file's writer, if that is another agent. Empty too if the file names no writer, as those
    /// of earlier releases don't.
    Optional<String> otherWriterOf(Path file) {
        List<String> lines = readMark(file).lines().toList();
        if (lines.size() != 2) {
            return Optional.empty();
        }
        boolean hasSameData = !lines.getFirst().isEmpty() && lines.getFirst().equals(dataId());
        boolean hasSameDescription = lines.getLast().equals(description);
        return hasSameData || hasSameDescription ? Optional.empty() : Optional.of(lines.getLast());
    }

    /// The data directory's device and inode, since its path is the same in most containers. Empty if it is missing.
    private String dataId() {
        try {
            return String.valueOf(
                    Files.readAttributes(data, BasicFileAttributes.class).fileKey());
        } catch (IOException e) {
            return "";
        }
    }

    private static String readMark(Path file) {
        // Java opens the file to read the attribute, which would block on a pipe.
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            return "";
        }
        try {
            ByteBuffer text = ByteBuffer.allocate(MAX_ATTRIBUTE_BYTES);
            attributes(file).read(ATTRIBUTE, text);
            return StandardCharsets.UTF_8.decode(text.flip()).toString();
        } catch (IOException e) {
            return "";
        }
    }

    private static UserDefinedFileAttributeView attributes(Path file) {
        return Files.getFileAttributeView(file, UserDefinedFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
    }
}
