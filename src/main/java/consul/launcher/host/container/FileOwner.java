package consul.launcher.host.container;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;

/// The uid and gid of a file; an image need not have names for them.
///
/// The launcher works as root in directories that Consul's user owns. So it never changes an owner through a symbolic
/// link that this user may have made.
record FileOwner(int uid, int gid) {

    static FileOwner of(Path path) throws IOException {
        return new FileOwner(
                (Integer) Files.getAttribute(path, "unix:uid"), (Integer) Files.getAttribute(path, "unix:gid"));
    }

    /// Empty if the launcher's user stays.
    static Optional<FileOwner> of(Privileges user) {
        return user instanceof Privileges.Dropped dropped
                ? Optional.of(new FileOwner(dropped.uid(), dropped.gid()))
                : Optional.empty();
    }

    /// Changes a directory's owner. Follows symbolic links, but only those that [#resolveTrustedLinks] allows.
    void chownDirectory(Path directory) throws IOException {
        chown(resolveTrustedLinks(directory));
    }

    /// Changes the owner of a file, or of a symbolic link itself.
    void chown(Path path) throws IOException {
        Files.setAttribute(path, "unix:uid", uid, LinkOption.NOFOLLOW_LINKS);
        Files.setAttribute(path, "unix:gid", gid, LinkOption.NOFOLLOW_LINKS);
    }

    /// The same path without symbolic links.
    ///
    /// @throws IOException if the path has a dangling link, or a link that was made neither by root nor by the
    ///     owner of its target
    static Path resolveTrustedLinks(Path path) throws IOException {
        Path real = Path.of("/");
        for (Path name : path.toAbsolutePath()) {
            Path each = real.resolve(name);
            if (Files.isSymbolicLink(each)) {
                int maker = (Integer) Files.getAttribute(each, "unix:uid", LinkOption.NOFOLLOW_LINKS);
                int owner = of(each).uid();
                if (maker != 0 && maker != owner) {
                    throw new IOException(
                            each + " is a link that uid " + maker + " made to what belongs to uid " + owner);
                }
                each = resolveTrustedLinks(real.resolve(Files.readSymbolicLink(each)));
            }
            real = each;
        }
        return real;
    }

    /// The path itself, or the nearest directory above it that exists.
    static Path nearestExisting(Path path) {
        Path each = path.toAbsolutePath();
        while (!Files.exists(each) && each.getParent() != null) {
            each = each.getParent();
        }
        return each;
    }

    /// `owner 0:0, mode 0755`, for messages; or why they can't be read.
    static String describe(Path path) {
        try {
            int mode = (Integer) Files.getAttribute(path, "unix:mode");
            return "owner " + of(path) + ", mode 0" + Integer.toOctalString(mode & 07777);
        } catch (IOException e) {
            return "unreadable: " + e.getMessage();
        }
    }

    @Override
    public String toString() {
        return uid + ":" + gid;
    }
}
