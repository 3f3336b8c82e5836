package consul.launcher.image;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.model.NetworkSettings;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// The tests' containers have no network. The ones here run `true`, and send no request.
@NeedsImage
final class IsolationContainerIT {

    private static final Consumer<CreateContainerCmd> IDLE = command -> command.withEntrypoint("true");

    @Test
    void attachesNoNetworkByDefault() {
        try (Launched launched = Launched.start(Images.LAUNCHER, IDLE)) {
            NetworkSettings settings =
                    launched.container().getCurrentContainerInfo().getNetworkSettings();

            assertEquals(Set.of("none"), settings.getNetworks().keySet());
        }
    }

    @Test
    void refusesAContainerWithANetwork() {
        Consumer<CreateContainerCmd> bridged = IDLE.andThen(Launched.host(host -> host.withNetworkMode("bridge")));

        assertThrows(AssertionError.class, () -> Launched.run(Images.LAUNCHER, bridged));
    }
}
