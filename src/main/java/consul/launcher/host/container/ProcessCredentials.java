package consul.launcher.host.container;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/// The effective uid and capabilities of the launcher itself.
///
/// @param capabilities bit n is capability number n of `linux/capability.h`
public record ProcessCredentials(int uid, long capabilities) {

    private static final int CAP_CHOWN = 0;
    private static final int CAP_KILL = 5;
    private static final int CAP_SETGID = 6;
    private static final int CAP_SETUID = 7;
    private static final int CAP_NET_BIND_SERVICE = 10;

    /// @param status `/proc/self/status`
    public static ProcessCredentials read(Path status) {
        try {
            String text = Files.readString(status, StandardCharsets.ISO_8859_1);
            int effectiveUid = Integer.parseInt(word(text, "Uid:", 2));
            long capabilities = Long.parseUnsignedLong(word(text, "CapEff:", 1), 16);
            return new ProcessCredentials(effectiveUid, capabilities);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String word(String status, String field, int index) {
        return status.substring(status.indexOf(field)).split("\\s+", index + 2)[index];
    }

    boolean isRoot() {
        return uid == 0;
    }

    public boolean canChangeOwners() {
        return has(CAP_CHOWN);
    }

    /// Whether a signal to another user's process arrives.
    public boolean canSignalOthers() {
        return has(CAP_KILL);
    }

    public boolean canBindPrivilegedPorts() {
        return has(CAP_NET_BIND_SERVICE);
    }

    boolean canChangeUser() {
        return has(CAP_SETGID) && has(CAP_SETUID);
    }

    private boolean has(int capability) {
        return ((capabilities >> capability) & 1) != 0;
    }
}
