package consul.launcher.build;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.testkit.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The rewriting of links in the pages of the image and of the archive.
final class UnlinkSourcesProcessIT {

    @TempDir
    private Path copy;

    @Test
    void namesAFileThatWasNotCopied() throws IOException {
        assertEquals("the\nbuild (`pom.xml` in the repository)\n", rewritten("README.md", "[the\nbuild](pom.xml)\n"));
    }

    @Test
    void namesAFileThatAPartialCheckoutLacks() throws IOException {
        assertEquals(
                "steps (`absent/README.md#steps` in the repository)\n",
                rewritten("docs/internals/page.md", "[steps](../../absent/README.md#steps)\n"));
    }

    @Test
    void keepsWorkingLinksAndCode() throws IOException {
        String text = "[page](../docs/page.md#top), [anchor](#top), [URL](https://example.com), `[0-9](ms|s)`\n";

        assertEquals(text, rewritten("docs/page.md", text));
    }

    private String rewritten(String name, String text) throws IOException {
        Path page = copy.resolve(name);
        Files.createDirectories(page.getParent());
        Files.writeString(page, text);
        Command.of("bin/lib/build/unlink-sources", copy).run().exits(0);
        return Files.readString(page);
    }
}
