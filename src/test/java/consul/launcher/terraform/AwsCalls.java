package consul.launcher.terraform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import consul.launcher.operator.aws.S3Bucket;
import consul.launcher.testkit.Unchecked;
import java.net.URL;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Finds the IAM actions that the launcher's code needs.
final class AwsCalls {

    private static final Pattern SDK_CLIENT =
            Pattern.compile("software\\.amazon\\.awssdk\\.services\\.(\\w+)\\.\\w+Client");
    private static final Set<String> NO_OPERATIONS = Set.of("builder", "close");

    /// Operations whose action has another name.
    private static final Map<String, String> ACTIONS = Map.of("s3:ListObjectsV2", "s3:ListBucket");

    /// The one class that signs requests without a client of the SDK.
    private static final Path EC2_API = Path.of("src/main/java/consul/launcher/operator/aws/Ec2Api.java");

    private AwsCalls() {}

    static Set<String> actions() {
        Set<String> actions = new TreeSet<>();
        Set<String> signers = new TreeSet<>();
        URL product = S3Bucket.class.getProtectionDomain().getCodeSource().getLocation();
        for (JavaClass caller : new ClassFileImporter().importUrl(product)) {
            for (JavaAccess<?> access : caller.getAccessesFromSelf()) {
                Matcher client = SDK_CLIENT.matcher(access.getTargetOwner().getName());
                if (client.matches() && !NO_OPERATIONS.contains(access.getName())) {
                    actions.add(actionOf(client.group(1), access.getName()));
                }
                if (access.getTargetOwner().getName().endsWith("HttpSigner")) {
                    signers.add(caller.getSimpleName());
                }
            }
        }
        assertEquals(Set.of("Ec2Api"), signers, "the calls of another class that signs requests aren't found here");
        actions.add(ec2Action());
        return actions;
    }

    private static String actionOf(String service, String method) {
        String name = method.replaceFirst("(Paginator|AsBytes)$", "");
        String operation = service + ":" + Character.toUpperCase(name.charAt(0)) + name.substring(1);
        return ACTIONS.getOrDefault(operation, operation);
    }

    private static String ec2Action() {
        String source = Unchecked.read(EC2_API);
        assertFalse(
                Pattern.compile("Action=(?!\" \\+ ACTION\\))").matcher(source).find(), "a second action of EC2");
        Matcher constant = Pattern.compile(" ACTION = \"(\\w+)\"").matcher(source);
        assertTrue(constant.find());
        return "ec2:" + constant.group(1);
    }
}
