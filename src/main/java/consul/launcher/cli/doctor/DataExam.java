package consul.launcher.cli.doctor;

import consul.launcher.datadir.RecoveryFiles;
import consul.launcher.launch.DataDirectory;
import consul.launcher.log.Docs;
import consul.launcher.metadata.Identity;
import consul.launcher.plan.LaunchPlan;
import consul.launcher.variable.Problem;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Checks what is in the agent's data directory.
public record DataExam(LaunchPlan plan, DoctorReport report) {

    /// One segment of raft's log.
    private static final long LEAST_SPACE = 64L << 20;

    private static final String NEW_KEYRING =
            "delete it: Consul then takes the key of CONSUL_ENCRYPT or its configuration";

    /// Files of Consul, each with its remedy.
    private static final Map<String, String> NEVER_EMPTY = new TreeMap<>(Map.of(
            "node-id", "write this server's ID of 'consul operator raft list-peers' into it; on a client, delete it",
            "serf/local.keyring", NEW_KEYRING,
            "serf/remote.keyring", NEW_KEYRING));

    /// Reports data that another instance wrote.
    public void checkOwner(Identity identity) {
        Optional<Problem> foreign = DataDirectory.foreignOwner(plan.dataDirectory(), identity);
        foreign.ifPresent(problem -> report.problem("data", problem));
    }

    /// Reports what ends Consul or each of its starts, whether it runs or not.
    public void checkDamage() {
        Path data = plan.dataDirectory();
        if (Files.isDirectory(data) && data.toFile().getUsableSpace() < LEAST_SPACE) {
            report.problem("data", "the disk of " + data + " is full", "see " + Docs.page("runbook.md") + "#disk");
        }
        NEVER_EMPTY.forEach((name, remedy) -> {
            File file = data.resolve(name).toFile();
            if (file.isFile() && file.length() == 0) {
                report.problem("data", file + " is empty, as after a power loss, so Consul won't start", remedy);
            }
        });
    }

    /// Reports what would keep Consul from starting: an interrupted recovery, or a server's outdated metadata.
    public void checkStart() {
        try {
            new RecoveryFiles(plan.dataDirectory()).undecidable().ifPresent(why -> report.problem("data", why));
        } catch (IOException e) {
            report.problem("data", e.toString(), "run this as the user that the launcher runs as");
        }
        plan.refusalToRejoin().ifPresent(why -> report.problem("data", why));
    }
}
