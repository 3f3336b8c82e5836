package consul.launcher.watch.protection;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.agent.command.AgentRole;
import consul.launcher.agent.data.DataFiles;
import consul.launcher.cli.CommandLine;
import consul.launcher.common.protocol.Prerequisite;
import consul.launcher.common.settings.Settings;
import consul.launcher.start.context.RunningSetup;
import consul.launcher.testkit.RecordedLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ProtectionTrackerTest {

    private boolean isFull;

    @Test
    void savesTheEndOfAFaultOnceTheDiskHasRoomAgain(@TempDir Path data) {
        var file = new FaultFile(new DataFiles(data) {
            @Override
            public void writeUnsynced(String name, String text) throws IOException {
                if (isFull) {
                    throw new IOException("No space left on device");
                }
                super.writeUnsynced(name, text);
            }
        });
        Settings settings = new CommandLine().context(data, data, "").settings();
        ProtectionSetup agent = RunningSetup.assumed(settings, AgentRole.CLIENT).agent();
        Observations atStart = Observations.NONE
                .with(Prerequisite.EC2_INSTANCE.fails("stays"))
                .with(Prerequisite.CATALOG_ENTRY.fails("ends"));
        var log = new RecordedLog();
        var tracker = new ProtectionTracker(agent, atStart, file, log.log());

        isFull = true;
        tracker.add(Prerequisite.CATALOG_ENTRY.holds(""));
        tracker.add(Prerequisite.CATALOG_ENTRY.holds(""));
        isFull = false;
        tracker.add(Prerequisite.CATALOG_ENTRY.holds(""));

        assertEquals(Optional.empty(), file.read().faultOf(Prerequisite.CATALOG_ENTRY));
        assertEquals(1, log.count("can't save"));
    }
}
