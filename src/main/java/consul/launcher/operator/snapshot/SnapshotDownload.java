package consul.launcher.operator.snapshot;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.operator.archive.SnapshotArchive;
import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.operator.store.TransferProgress;
import java.nio.file.Path;
import java.util.function.LongConsumer;

/// Takes a snapshot from Consul into a file, and verifies it.
///
/// It asks again for one that was cut off. With TLS, the leader may reset the connection of an agent that forwards the
/// request before all is sent (hashicorp/consul#6893). That agent then answers with an error, or with half an archive.
public record SnapshotDownload(ConsulClient consul, Source source, TransferProgress progress) {
    private static final int ATTEMPTS = 5;

    /// The server that takes the snapshot, and keeps it on its disk.
    public enum Source {
        LEADER,
        LOCAL_SERVER
    }

    public SnapshotDownload(ConsulClient consul) {
        this(consul, Source.LEADER, (_, _) -> {});
    }

    public SnapshotArchive into(Path file) throws SnapshotException {
        String lastFailure = "";
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            try {
                return once(file);
            } catch (SnapshotException e) {
                if (!e.isDamaged()) {
                    throw e;
                }
                lastFailure = e.getMessage();
            }
        }
        throw new SnapshotException("Consul sent no whole snapshot in " + ATTEMPTS + " attempts: " + lastFailure
                + ": take it on the leader");
    }

    private SnapshotArchive once(Path file) throws SnapshotException {
        LongConsumer received = bytes -> progress.at("taking a snapshot", bytes);
        ApiAnswer<Path> answer = switch (source) {
            case LEADER -> consul.saveSnapshot(file, received);
            case LOCAL_SERVER -> consul.takeLocalSnapshot(file, received);
        };
        if (answer instanceof ApiAnswer.Refused<Path> refused && refused.text().contains("connection reset by peer")) {
            throw SnapshotException.damaged(answer.describe());
        }
        ConsulAnswers.value(answer, "for a snapshot into " + file);

        progress.at("verifying it", 0);
        return SnapshotArchive.read(file);
    }
}
