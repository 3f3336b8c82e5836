package consul.launcher.cli;

import com.fasterxml.jackson.databind.json.JsonMapper;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.settings.SnapshotSettings;
import consul.launcher.common.settings.SnapshotSettings.Location.Bucket;
import consul.launcher.host.metadata.Identity;
import consul.launcher.host.metadata.IdentityField;
import consul.launcher.host.metadata.IdentityLookup;
import consul.launcher.host.metadata.IdentityResolver;
import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.aws.AwsFailure.AwsException;
import consul.launcher.operator.aws.Ec2Client;
import consul.launcher.operator.aws.LifecycleActions;
import consul.launcher.operator.aws.LifecycleActions.Operation;
import consul.launcher.operator.aws.S3Bucket;
import consul.launcher.start.context.LaunchException;
import consul.launcher.start.context.LauncherContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The build's hidden command `train-operator`: makes each kind of call that the operator makes, so that the classes
/// get into its AOT cache. `src/main/image/train-operator` runs it against the mock.
final class OperatorTraining {

    /// The name of the mock's hook and bucket, and of the objects in it.
    private static final String NAME = "training";

    /// Has the kinds of fields that the operator's records have.
    record Sample(
            String name,
            long index,
            boolean voter,
            Operation operation,
            List<String> peers,
            Map<String, String> tags) {}

    private OperatorTraining() {}

    /// @return the exit code
    static int run(LauncherContext context) {
        Settings settings = context.settings();
        Optional<SnapshotSettings.Location> store = settings.snapshot().location();
        if (!(store.orElse(null) instanceof Bucket bucket) || !bucket.name().equals(NAME)) {
            context.log().error("train-operator is for the build, which runs it against a mock of AWS");
            return LaunchException.USAGE;
        }
        try {
            callEc2AndAutoScaling(settings);
            callS3(new S3Bucket(bucket, settings));
            writeAndReadJson();
        } catch (AwsException | IOException e) {
            context.log().error("the training failed: " + e.getMessage());
            return LaunchException.UNAVAILABLE;
        }
        context.log().info("the operator is trained");
        return 0;
    }

    private static void callEc2AndAutoScaling(Settings settings) throws AwsException, IOException {
        IdentityLookup.Result found = IdentityResolver.resolve(settings.metadata(), EnumSet.allOf(IdentityField.class));
        if (!(found instanceof IdentityLookup.Found(Identity identity))) {
            throw new IOException(found.toString());
        }
        Ec2Client ec2 = new Ec2Client(settings, () -> identity, _ -> {});
        if (ec2.tagged(Ec2Client.TIMEOUT) instanceof AwsFailure failure) {
            throw new IOException(failure.message());
        }
        LifecycleActions group = new LifecycleActions(settings, () -> identity, ec2);
        group.send(Operation.HEARTBEAT, NAME);
        group.send(Operation.COMPLETE, NAME);
        group.tryPermission(Operation.COMPLETE, NAME);
    }

    private static void callS3(S3Bucket bucket) throws AwsException, IOException {
        Path file = Files.createTempFile(NAME, "");
        try {
            bucket.writeText(NAME, NAME);
            bucket.readText(NAME);
            bucket.download(NAME, file, _ -> {});
            bucket.upload(NAME, file, _ -> {});
            bucket.list(_ -> true);
            bucket.delete(NAME);
            bucket.readText(NAME);
        } finally {
            Files.delete(file);
        }
    }

    private static void writeAndReadJson() throws IOException {
        JsonMapper mapper = new JsonMapper();
        Sample sample = new Sample(NAME, 1, true, Operation.COMPLETE, List.of(NAME), Map.of(NAME, NAME));
        mapper.readValue(mapper.writeValueAsString(sample), Sample.class);
    }
}
