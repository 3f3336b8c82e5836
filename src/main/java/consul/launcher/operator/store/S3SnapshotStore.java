package consul.launcher.operator.store;

import consul.launcher.common.files.FileErrors;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.settings.SnapshotSettings.Location.Bucket;
import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.aws.AwsFailure.AwsException;
import consul.launcher.operator.aws.S3Bucket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// Snapshots in an S3 bucket, which keeps one only if it arrived complete.
final class S3SnapshotStore implements SnapshotStore {

    private final Bucket place;
    private final S3Bucket s3;
    private final TransferProgress progress;

    S3SnapshotStore(Bucket place, Settings settings, TransferProgress progress) {
        this.place = place;
        this.progress = progress;
        this.s3 = new S3Bucket(place, settings);
    }

    @Override
    public void visitFiles(Visitor visitor) throws SnapshotException {
        try {
            s3.list(entry -> visitor.visit(entry.name(), entry.size()));
        } catch (AwsException e) {
            throw failure("list " + place, e);
        }
    }

    @Override
    public StoredSnapshot put(SnapshotName name, Path archive) throws SnapshotException {
        return new StoredSnapshot(name, upload(name.toString(), archive));
    }

    /// Returns the archive's size.
    private long upload(String name, Path archive) throws SnapshotException {
        try {
            s3.upload(name, archive, bytes -> progress.at("storing it", bytes));
            return Files.size(archive);
        } catch (AwsException e) {
            throw writeFailure(name, e);
        } catch (IOException e) {
            throw new SnapshotException(
                    "can't write " + place + name + ": the file for it can't be used (" + FileErrors.describe(e) + ")");
        }
    }

    @Override
    public void copy(String name, Path to) throws SnapshotException {
        try {
            s3.download(name, to, bytes -> progress.at("fetching it", bytes));
        } catch (AwsException e) {
            throw failure("read " + place + name, e);
        }
    }

    @Override
    public void delete(String name) throws SnapshotException {
        try {
            s3.delete(name);
        } catch (AwsException e) {
            throw failure("delete " + place + name, e);
        }
    }

    @Override
    public Optional<String> readText(String name) throws SnapshotException {
        try {
            return s3.readText(name);
        } catch (AwsException e) {
            throw failure("read " + place + name, e);
        }
    }

    @Override
    public void writeText(String name, String text) throws SnapshotException {
        try {
            s3.writeText(name, text);
        } catch (AwsException e) {
            throw writeFailure(name, e);
        }
    }

    private SnapshotException writeFailure(String name, AwsException cause) {
        SnapshotException failure = failure("write " + place + name, cause);
        if (cause.failure.kind() == AwsFailure.Kind.DENIED && place.encryption().isEmpty()) {
            return new SnapshotException(
                    failure.getMessage()
                            + "; if the bucket's policy wants encrypted uploads, add ?sse=aws:kms to CONSUL_SNAPSHOT_URL",
                    failure.kind());
        }
        return failure;
    }

    private static SnapshotException failure(String what, AwsException cause) {
        String message = "can't " + what + ": " + cause.getMessage();
        if (cause.hasCode("NoSuchBucket")) {
            message += ": create the bucket, or correct CONSUL_SNAPSHOT_URL";
        }
        return new SnapshotException(message, cause.failure.detail());
    }
}
