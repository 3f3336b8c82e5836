package consul.launcher.image;

import com.github.dockerjava.api.command.InspectImageResponse;
import com.github.dockerjava.api.model.ContainerConfig;
import java.util.Map;
import java.util.Objects;
import org.testcontainers.DockerClientFactory;

/// The images that the tests use, all of them on this engine already. `bin/image` made them.
final class Images {

    /// By the system property `image`.
    static final String LAUNCHER = System.getProperty("image", "consul-launcher-test");

    /// The launcher's as Jib made it, without an AOT cache.
    static final String UNTRAINED = LAUNCHER + "-untrained";

    /// What `Dockerfile.base` makes: the Consul image and a Java runtime.
    static final String RUNTIME = LAUNCHER + "-base";

    /// The stand-in for EC2's metadata service.
    static final String MOCK = System.getProperty("image.mock", "consul-launcher-test-mock");

    private Images() {}

    /// The image that another one was made from: of the launcher's the official Consul image or the stand-in for it,
    /// of the mock's an image of a JDK with the same C library.
    static String baseOf(String image) {
        return label(image, "org.opencontainers.image.base.name");
    }

    static String label(String image, String name) {
        Map<String, String> labels = Objects.requireNonNullElse(config(image).getLabels(), Map.of());
        return Objects.requireNonNull(labels.get(name), "label " + name + " of " + image);
    }

    /// The digest of an image's configuration, and thereby of all that is in it.
    static String id(String image) {
        return Objects.requireNonNull(inspect(image).getId(), "id of " + image);
    }

    static String architecture(String image) {
        return Objects.requireNonNull(inspect(image).getArch(), "architecture of " + image);
    }

    /// What containers of the image are made with.
    static ContainerConfig config(String image) {
        return Objects.requireNonNull(inspect(image).getConfig(), "configuration of " + image);
    }

    private static InspectImageResponse inspect(String image) {
        return DockerClientFactory.lazyClient().inspectImageCmd(image).exec();
    }
}
