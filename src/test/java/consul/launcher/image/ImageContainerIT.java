package consul.launcher.image;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.model.ContainerConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.testcontainers.DockerClientFactory;

/// What is in the launcher's image: all of the official one as it is, the launcher's own files, and an AOT cache that
/// the JVM takes.
@NeedsImage
@Tag("slow")
final class ImageContainerIT {

    private static final Pattern OURS =
            Pattern.compile("/opt(/consul-launcher(/.*)?)?|/usr/local/bin/(consul-launcher|docker-entrypoint\\.sh)");

    private static final String OFFICIAL = Images.baseOf(Images.LAUNCHER);

    @Test
    void keepsUserVolumesPortsEntrypointAndCommand() {
        ContainerConfig official = Images.config(OFFICIAL);
        ContainerConfig ours = Images.config(Images.LAUNCHER);

        assertEquals(official.getUser(), ours.getUser());
        assertEquals(
                Objects.requireNonNullElse(official.getVolumes(), Map.of()).keySet(),
                Objects.requireNonNullElse(ours.getVolumes(), Map.of()).keySet());
        assertEquals(List.of(official.getExposedPorts()), List.of(ours.getExposedPorts()));
        assertArrayEquals(official.getEntrypoint(), ours.getEntrypoint());
        assertArrayEquals(official.getCmd(), ours.getCmd());
        // Jib changes their order.
        assertEquals(Set.of(official.getEnv()), Set.of(ours.getEnv()));
        assertEquals(official.getWorkingDir(), ours.getWorkingDir());
        assertEquals("Apache-2.0", Images.label(Images.LAUNCHER, "org.opencontainers.image.licenses"));
    }

    @Test
    void addsOnlyItsOwnFilesWhichNoOtherUserMayWriteAndChangesNoOther() {
        Map<String, String> official = files(OFFICIAL);
        Map<String, String> ours = files(Images.LAUNCHER);
        String home = "/opt/consul-launcher/";
        for (String file :
                List.of("bom.json", "LICENSE", "licences.md", "docs/recovery.md", "runtime/legal/java.base/LICENSE")) {
            assertTrue(ours.containsKey(home + file), file);
        }

        Map<String, String> added = new TreeMap<>(ours);
        added.keySet().removeIf(file -> !OURS.matcher(file).matches());
        // The programs that were there before are replaced.
        added.keySet().forEach(official::remove);
        ours.keySet().removeAll(added.keySet());
        assertEquals(official, ours);
        assertTrue(String.valueOf(added.remove(home + "run")).endsWith("1777 0:0"), "each user's secrets go there");
        // A link has no mode of its own.
        added.values().removeIf(mode -> mode.matches("link|[0-7]*[4-7][45][45] 0:0"));
        assertEquals(Map.of(), added);
    }

    /// Every file, with mode and owner, as the engine tells them: not every image has programs for that.
    private static Map<String, String> files(String image) {
        DockerClient docker = DockerClientFactory.lazyClient();
        String container = docker.createContainerCmd(image)
                .withNetworkDisabled(true)
                .exec()
                .getId();
        Map<String, String> files = new TreeMap<>();
        try (TarArchiveInputStream archive = new TarArchiveInputStream(
                docker.copyArchiveFromContainerCmd(container, "/").exec())) {
            for (TarArchiveEntry file = archive.getNextEntry(); file != null; file = archive.getNextEntry()) {
                files.put(
                        "/" + file.getName().replaceFirst("^/", "").replaceFirst("/$", ""),
                        file.isSymbolicLink()
                                ? "link"
                                : String.format(
                                        "%o %d:%d", file.getMode(), file.getLongUserId(), file.getLongGroupId()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            docker.removeContainerCmd(container).withRemoveVolumes(true).exec();
        }
        return files;
    }

    /// The mode "on" ends a JVM whose cache is refused, for another JVM option for example. Asked for machine
    /// code in the cache, the JVM says that there is none.
    @Test
    void hasAnAotCacheWithoutMachineCodeThatTheJvmTakes() {
        Launched.Ended taken = plan(
                Images.LAUNCHER,
                "-XX:AOTMode=on -XX:+AOTAdapterCaching -XX:+AOTStubCaching -Xlog:aot+codecache*=info:stderr");
        assertEquals(0, taken.exitCode(), taken::toString);
        assertTrue(taken.stderr().contains("AOT Code Cache is empty"), taken::toString);

        String refused = "-XX:+UnlockExperimentalVMOptions -XX:+UseCompactObjectHeaders";
        assertNotEquals(0, plan(Images.LAUNCHER, refused + " -XX:AOTMode=on").exitCode());
        assertEquals(0, plan(Images.LAUNCHER, refused).exitCode());
    }

    @Test
    void hasAnAotCacheForTheOperator() {
        Launched.Ended listed = Launched.run(
                Images.LAUNCHER,
                Launched.variables(
                                "CONSUL_SNAPSHOT_URL=file:///tmp",
                                "CONSUL_LAUNCHER_JVM_OPTIONS=-XX:AOTMode=on -Xlog:class+load:stdout")
                        .andThen(command -> command.withEntrypoint("consul-launcher")),
                "snapshot",
                "list");

        assertTrue(listed.stdout().contains(".DefaultS3Client source: shared objects file"), listed::stderr);
    }

    @Test
    void needsNoAotCache() {
        Launched.Ended trained = plan(Images.LAUNCHER, "");

        assertEquals(trained, plan(Images.UNTRAINED, ""));
        assertFalse(trained.stdout().isEmpty(), trained::toString);
    }

    /// @param options that outrank the launcher's own
    private static Launched.Ended plan(String image, String options) {
        return Launched.run(
                image,
                Launched.variables("CONSUL_METADATA=none", "CONSUL_LAUNCHER_JVM_OPTIONS=" + options)
                        .andThen(command -> command.withEntrypoint("consul-launcher")),
                "plan",
                "agent",
                "-node=n",
                "-advertise=127.0.0.1");
    }
}
