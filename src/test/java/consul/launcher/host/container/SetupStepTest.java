package consul.launcher.host.container;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.common.variable.Problem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

final class SetupStepTest {

    @Test
    void saysThatTheDiskIsFullRatherThanThatPermissionsAreWrong() {
        Path full = Path.of("/dev/full");
        SetupStep step = new SetupStep(
                SetupStep.Action.WRITE, full, "", true, "make it writable", _ -> Files.write(full, new byte[1]));

        assertEquals(
                Optional.of("can't write /dev/full: No space left on device: the disk is full, or its quota is used up:"
                        + " free space on it, or mount a larger one"),
                step.apply(_ -> Assertions.fail(), _ -> Assertions.fail()).map(Problem::line));
    }
}
