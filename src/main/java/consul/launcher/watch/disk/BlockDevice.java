package consul.launcher.watch.disk;

import consul.launcher.common.files.KernelFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The device that holds a directory, in the kernel's statistics. Reading those touches no disk.
/// <https://docs.kernel.org/admin-guide/iostats.html>
///
/// @param number its `dev_t`; 0 if that isn't known
record BlockDevice(Path diskstats, long number) {

    /// The fields of a line between the device's numbers and its written sectors.
    private static final int FIELDS_BETWEEN = 7;

    static BlockDevice of(Path directory, Path proc) {
        Path diskstats = proc.resolve("diskstats");
        try {
            return new BlockDevice(diskstats, (Long) Files.getAttribute(directory, "unix:dev"));
        } catch (IOException e) {
            return new BlockDevice(diskstats, 0);
        }
    }

    /// The sectors of all completed writes. It is 0 if the device isn't known or the statistics can't be read,
    /// and for a file system without a device of its own, such as overlayfs.
    long writtenSectors() {
        Pattern line =
                Pattern.compile("(?m)^ *" + major() + " +" + minor() + "(?: \\S+){" + FIELDS_BETWEEN + "} (\\d+)");
        Matcher found = line.matcher(KernelFile.text(diskstats));
        return found.find() ? Long.parseUnsignedLong(found.group(1)) : 0;
    }

    /// Linux keeps the major number in bits 8 to 19, and the minor number around it.
    private long major() {
        return (number >> 8) & 0xfff;
    }

    private long minor() {
        return (number & 0xff) | ((number >> 12) & 0xfff00);
    }
}
