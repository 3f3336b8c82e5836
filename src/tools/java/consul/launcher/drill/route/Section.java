package consul.launcher.drill.route;

import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.DocPage;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Queue;

/// The blocks of commands below one heading of the manual. They can be taken only in the page's order, and none may be
/// left, so the drill fails if the page gets a step that it doesn't play.
final class Section {

    private final String name;
    private final Queue<String> blocks;

    Section(String page, String heading) {
        this.name = "'" + heading + "' of " + page;
        this.blocks = new ArrayDeque<>(new DocPage(Path.of("docs", page)).blocks(heading));
    }

    /// @param part some words that the next block must have
    String next(String part) {
        String block = blocks.isEmpty() ? "" : blocks.remove();
        Stage.require(block.contains(part), "the next block in " + name + " has '" + part + "'");
        return block;
    }

    /// As above, for the section's last block.
    String last(String part) {
        String block = next(part);
        Stage.require(blocks.isEmpty(), "the drill plays each block in " + name);
        return block;
    }
}
