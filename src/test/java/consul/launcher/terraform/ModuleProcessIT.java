package consul.launcher.terraform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import consul.launcher.contract.Needs;
import consul.launcher.testkit.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The module under Terraform's own checks.
@Tag("slow")
@Needs({"git", "python3"})
final class ModuleProcessIT {

    @TempDir
    private Path directory;

    @Test
    void isFormattedAndPassesTflint() {
        Workspace workspace = new Workspace(directory);
        Path module = workspace.module();

        workspace.run(module, "terraform", "fmt", "-check", "-recursive");
        workspace.run(module, "tflint", "--recursive", "--config=" + module.resolve(".tflint.hcl"));
    }

    @Test
    void isValidInTheExampleWithAGitSource() throws IOException {
        Workspace workspace = new Workspace(directory);
        workspace.run(directory, "git", "init");
        workspace.run(directory, "git", "add", ".");
        workspace.run(directory, "git", "-c", "user.name=test", "-c", "user.email=test@localhost", "commit", "-mAll");
        Path example = workspace.module().resolve("examples/complete");
        Files.writeString(
                example.resolve("override.tf"),
                "module \"consul\" { source = \"git::file://%s//terraform\" }\n".formatted(directory));

        workspace.init(example);
        workspace.run(example, "terraform", "validate", "-no-color");
    }

    @Test
    void passesTerraformTest() {
        assertFalse(AppliedModule.get().resources().isEmpty());
    }

    @Test
    void keepsTokensAndGossipKeyOutOfTheState() {
        AppliedModule module = AppliedModule.get();
        String state = module.resources().toString();

        assertFalse(state.contains(module.variable("server", "CONSUL_ENCRYPT")));
        for (String kind : List.of("MANAGEMENT", "AGENT", "DEFAULT")) {
            String token = module.variable("server", "CONSUL_ACL_" + kind + "_TOKEN");
            assertEquals(token, UUID.fromString(token).toString());
            assertFalse(state.contains(token), kind);
        }
    }

    @Test
    void hasCurrentTablesInItsReadme() {
        Command.of("bin/lib/terraform-tables", "--check").run().exits(0);
    }
}
