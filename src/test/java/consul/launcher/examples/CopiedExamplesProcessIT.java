package consul.launcher.examples;

import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.contract.Needs;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.Running;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `check-examples` on copies as people make them: edited by hand, incomplete, or misnamed.
@Tag("slow")
@Needs({"botocore.py", "yaml.py", "npm"})
final class CopiedExamplesProcessIT {

    @TempDir
    private Path directory;

    @Test
    void namesFileLineAndCauseOfWhatItCannotRead() throws IOException {
        Files.writeString(directory.resolve("a-task.json"), "{\n\"family\": \"a\",\n}\n");
        Files.writeString(directory.resolve("b-task.json"), "{\n// ours\n}\n");
        Files.writeString(directory.resolve("c-task.json"), "{}", StandardCharsets.UTF_16);
        Files.writeString(directory.resolve("d-policy.json"), "{}");
        Files.writeString(directory.resolve("e-policy.json"), "[]");
        Files.writeString(directory.resolve("f.yaml"), "Resources:\n\tA: b\n");

        assertRefused(
                directory,
                "a-task.json: line 2: a comma too many",
                "b-task.json: line 2: JSON has no comments",
                "c-task.json: line 1: not UTF-8",
                "d-policy.json: Statement is missing",
                "e-policy.json: must hold one object",
                "f.yaml: line 2: ");
    }

    @Test
    void checksOnlyWhatIsThereAgainstEachOther() throws IOException {
        copy("server-task.json", text -> text);
        copy("client-service.json", text -> text);

        check(directory).exits(0);
    }

    @Test
    void takesOtherSpellingsOfTheSameThing() throws IOException {
        copy("server-task.json", text -> text.replace("  ", "\t").replace("100s", "1m40s"));
        copy(
                "server-service.json",
                text -> text.replace("Definition\": \"consul-server", "Definition\": \"consul-server:3"));
        copy("execution-role-policy.json", text -> text.replaceAll("(\"Resource\": )(\"[^\"]*\")", "$1[$2]"));
        copy("cluster.yaml", text -> text.replace("{Ref: Servers}", "!Ref Servers "));
        Files.createDirectory(directory.resolve(".git"));

        check(directory).exits(0);
    }

    @Test
    void namesAFolderThatIsMissingOrEmpty() {
        assertRefused(directory.resolve("gone"), "gone: no such file or directory");
        assertRefused(directory, "has no file to check");
    }

    private void copy(String name, UnaryOperator<String> edit) throws IOException {
        Files.writeString(directory.resolve(name), edit.apply(Files.readString(Path.of("docs/examples", name))));
    }

    private static void assertRefused(Path folder, String... mistakes) {
        Running.Finished checked = check(folder).exits(1);
        for (String mistake : mistakes) {
            assertTrue(checked.stdout().contains(mistake), checked::toString);
        }
    }

    private static Running.Finished check(Path folder) {
        return Command.of("bin/lib/check-examples", folder).allowingDownloads().run(Duration.ofMinutes(5));
    }
}
