package consul.launcher.operator.snapshot;

import consul.launcher.config.FileErrors;
import consul.launcher.config.Settings;
import consul.launcher.config.SnapshotSettings.Location.Bucket;
import consul.launcher.config.Sourced;
import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.aws.AwsFailure.AwsException;
import consul.launcher.operator.aws.S3Client;
import consul.launcher.operator.aws.S3Client.S3Object;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Snapshots in an S3 bucket, which keeps one only if it arrived complete.
final class S3SnapshotStore implements SnapshotStore {

    private final Bucket place;
    private final S3Client s3;
    private final TransferProgress progress;

    S3SnapshotStore(Bucket place, Settings settings, TransferProgress progress) {
        this.place = place;
        this.progress = progress;
        this.s3 = new S3Client(
                place, settings.ec2Api(), settings.metadata().region().map(Sourced::value), settings.environment());
    }

    private interface Request<T> {
        T run() throws AwsException, IOException;
    }

    @Override
    public List<StoredSnapshot> list() throws SnapshotException {
        List<StoredSnapshot> found = new ArrayList<>();
        for (S3Object object : doing("list", "", s3::list)) {
            SnapshotName.parse(object.name()).ifPresent(name -> found.add(new StoredSnapshot(name, object.size())));
        }
        found.sort(Comparator.comparing(StoredSnapshot::name).reversed());
        return found;
    }

    @Override
    public StoredSnapshot put(SnapshotName name, Path archive) throws SnapshotException {
        return doing("write", name.toString(), () -> {
            s3.put(name.toString(), archive, bytes -> progress.at("storing it", bytes));
            return new StoredSnapshot(name, archive.toFile().length());
        });
    }

    @Override
    public void copy(SnapshotName name, Path to) throws SnapshotException {
        doing("read", name.toString(), () -> {
            s3.get(name.toString(), to, bytes -> progress.at("fetching it", bytes));
            return to;
        });
    }

    @Override
    public void delete(StoredSnapshot snapshot) throws SnapshotException {
        doing("delete", snapshot.name().toString(), () -> {
            s3.delete(snapshot.name().toString());
            return snapshot;
        });
    }

    @Override
    public Optional<String> readText(String name) throws SnapshotException {
        return doing("read", name, () -> s3.get(name));
    }

    @Override
    public void writeText(String name, String text) throws SnapshotException {
        doing("write", name, () -> {
            s3.put(name, text);
            return name;
        });
    }

    /// @param name of an object; empty for the place
    private <T> T doing(String what, String name, Request<T> request) throws SnapshotException {
        try {
            return request.run();
        } catch (AwsException e) {
            boolean unencrypted = what.equals("write")
                    && e.failure.kind() == AwsFailure.Kind.DENIED
                    && place.encryption().isEmpty();
            throw new SnapshotException("can't " + what + " " + place + name + ": " + e.getMessage()
                    + (e.failure.message().contains("NoSuchBucket")
                            ? ": create the bucket, or correct CONSUL_SNAPSHOT_URL"
                            : "")
                    + (unencrypted
                            ? "; if the bucket's policy wants encrypted uploads, add ?sse=aws:kms to CONSUL_SNAPSHOT_URL"
                            : ""));
        } catch (IOException e) {
            throw new SnapshotException("can't " + what + " " + place + name + ": the file for it can't be used ("
                    + FileErrors.describe(e) + ")");
        }
    }
}
