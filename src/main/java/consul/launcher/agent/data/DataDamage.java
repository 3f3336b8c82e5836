package consul.launcher.agent.data;

import consul.launcher.common.log.Docs;
import consul.launcher.common.variable.Problem;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Checks the data directory for a full disk or damaged files, which make Consul exit or keep it from starting. It
/// changes nothing.
public record DataDamage(Path data) {

    /// The size of one segment of raft's log.
    private static final long LEAST_SPACE = 64L << 20;

    private static final String NEW_KEYRING =
            "delete it: Consul then takes the key of CONSUL_ENCRYPT or its configuration";

    /// Consul's files that must not be empty, each with its remedy.
    private static final Map<String, String> NEVER_EMPTY = new TreeMap<>(Map.of(
            "node-id", "on a client, delete it; on a server, see " + Docs.troubleshooting("damaged-data"),
            "serf/local.keyring", NEW_KEYRING,
            "serf/remote.keyring", NEW_KEYRING));

    /// Raft's log, or the list of its segments.
    private static final List<String> RAFT_STORES = List.of("raft/raft.db", "raft/wal/wal-meta.db");

    public List<Problem> problems() {
        List<Problem> problems = new ArrayList<>();
        if (Files.isDirectory(data) && data.toFile().getUsableSpace() < LEAST_SPACE) {
            problems.add(new Problem("the disk of " + data + " is full", "see " + Docs.runbook("disk")));
        }
        NEVER_EMPTY.forEach((name, remedy) -> {
            File file = data.resolve(name).toFile();
            if (file.isFile() && file.length() == 0) {
                problems.add(new Problem(file + " is empty, as after a power loss, so Consul won't start", remedy));
            }
        });
        for (String name : RAFT_STORES) {
            Path store = data.resolve(name);
            if (BoltFile.isDamaged(store)) {
                String remedy =
                        "replace this server if the others have a leader; see " + Docs.troubleshooting("damaged-data");
                problems.add(new Problem(store + " is damaged, so Consul won't start", remedy));
            }
        }
        return problems;
    }
}
