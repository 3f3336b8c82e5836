package consul.launcher.terraform;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.contract.Needs;
import consul.launcher.testkit.Unchecked;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The rights, settings and protections of `cluster.yaml` beside those of the module.
@Tag("slow")
@Needs({"botocore.py", "yaml.py"})
final class TemplateDifferencesProcessIT {

    private static final Path MEANT = Path.of("src/test/resources/template-differences.txt");

    /// Names, descriptions, the user's own values, and references to other resources.
    private static final Pattern NO_SETTING = Pattern.compile("""
            [^:]+:\\ (
                (name|name_prefix|bucket|bucket_prefix|family|id|arn|rule\\.id|tags\\.name|tag\\[Name]\\.value)
              | (description|group_description)
              | (vpc_id|vpc_zone_identifier|image_id|.*\\.image|.*\\[CONSUL_STATUS_LOG]\\.value|.*awslogs-group)
              | (cluster|task_definition|roles|(task|execution)_role_arn|iam_instance_profile|launch_template|latest_version)
              | (vpc_)?security_group_ids
            )[\\ .\\[].*""", Pattern.COMMENTS);

    @Test
    void areOnlyThoseThatAreMeant() {
        Set<String> module = ModuleFacts.read();
        Set<String> stack = StackFacts.read();
        List<String> found = Stream.concat(onlyIn("module", module, stack), onlyIn("stack ", stack, module))
                .toList();
        List<String> meant = Unchecked.read(MEANT)
                .lines()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList();

        assertEquals("", without(found, meant), "change the other template too, or give the reason in " + MEANT);
        assertEquals("", without(meant, found), "these are no differences: remove them from " + MEANT);
    }

    private static Stream<String> onlyIn(String name, Set<String> facts, Set<String> others) {
        return facts.stream()
                .filter(fact -> !others.contains(fact))
                .filter(fact -> !NO_SETTING.matcher(fact).matches())
                .map(fact -> name + " | " + fact);
    }

    private static String without(List<String> lines, List<String> others) {
        return String.join(
                "\n",
                lines.stream().filter(line -> !others.contains(line)).sorted().toList());
    }
}
