package consul.launcher.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.advice.WatchNotes;
import consul.launcher.command.AgentRole;
import consul.launcher.command.Diagnostics;
import consul.launcher.settings.Settings;
import consul.launcher.variable.Environment;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class WatchNotesTest {

    @ParameterizedTest
    @CsvSource({
        "SERVER, CONSUL_LEAVE=auto, launch hook in|termination hook out, ''",
        "SERVER, CONSUL_LEAVE=never, launch hook in, with CONSUL_LEAVE=never",
        "SERVER, CONSUL_LAUNCHER_MODE=exec, '', with CONSUL_LAUNCHER_MODE=exec no launcher is left",
        "CLIENT, CONSUL_LEAVE=auto, '', lifecycle hooks are completed for servers only",
    })
    void tellWhichHooksWillBeCompletedAndWhyOthersWillNot(
            AgentRole role, String variable, String notes, String warning) {
        String[] pair = variable.split("=", 2);
        Settings settings = Settings.read(new Environment(
                Map.of("CONSUL_LAUNCH_HOOK", "in", "CONSUL_TERMINATION_HOOK", "out", pair[0], pair[1])));
        Diagnostics diagnostics = new Diagnostics();

        WatchNotes.add(settings, role, diagnostics);

        String said = String.join("|", diagnostics.notes());
        List<String> warnings = diagnostics.warnings();

        assertEquals(notes, said.replaceAll(" is completed once [^|]*", ""));
        assertEquals(warning.isEmpty() ? 0 : 1, warnings.size());
        assertEquals(warning, warnings.isEmpty() ? "" : warnings.getFirst().substring(0, warning.length()));
    }

    @ParameterizedTest
    @CsvSource({
        "SERVER, CONSUL_SNAPSHOT_RESTORE=auto, CONSUL_UI=true, without CONSUL_SNAPSHOT_URL no snapshot is taken",
        "SERVER, CONSUL_SNAPSHOT_URL=file:///s, CONSUL_LAUNCHER_MODE=exec, with CONSUL_LAUNCHER_MODE=exec no launcher",
        "SERVER, CONSUL_SNAPSHOT_URL=file:///s, CONSUL_SNAPSHOT_RESTORE=auto, ''",
        "SERVER, CONSUL_UI=true, CONSUL_LAUNCHER_MODE=exec, ''",
        "SERVER, CONSUL_QUORUM_RECOVERY=auto, CONSUL_LAUNCHER_MODE=exec, with CONSUL_LAUNCHER_MODE=exec no launcher",
        "SERVER, CONSUL_QUORUM_RECOVERY=auto, CONSUL_UI=true, CONSUL_QUORUM_RECOVERY=auto recovers nothing without",
        "CLIENT, CONSUL_QUORUM_RECOVERY=auto, CONSUL_UI=true, ''",
        "CLIENT, CONSUL_SNAPSHOT_URL=file:///s, CONSUL_LAUNCHER_MODE=exec, ''",
    })
    void warnOfSettingsWithoutEffect(AgentRole role, String one, String other, String beginning) {
        String[] first = one.split("=", 2);
        String[] second = other.split("=", 2);
        Settings settings = Settings.read(new Environment(Map.of(first[0], first[1], second[0], second[1])));
        Diagnostics diagnostics = new Diagnostics();

        WatchNotes.add(settings, role, diagnostics);

        String warnings = String.join("|", diagnostics.warnings());

        assertEquals(beginning, warnings.substring(0, Math.min(beginning.length(), warnings.length())));
        assertEquals(beginning.isEmpty(), warnings.isEmpty());
    }
}
