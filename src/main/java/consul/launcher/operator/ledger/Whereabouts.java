package consul.launcher.operator.ledger;

import consul.launcher.common.text.InstanceId;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// What the ledger knows of where a server has run. Only an [Instance] can be proven dead.
public sealed interface Whereabouts {

    record Instance(String id) implements Whereabouts {}

    /// The server has named no instance.
    record NodeName(String name) implements Whereabouts {}

    /// Gossip has shown the server where none of its known instances can be.
    record Moved(String nodeName, String address) implements Whereabouts {
        private static final Pattern ENTRY = Pattern.compile("(?s)(.*) at ([\\p{XDigit}.:]++)");
    }

    /// Reads an [#entry], or what a server calls itself.
    static Whereabouts of(String entry) {
        if (InstanceId.isOne(entry)) {
            return new Instance(entry);
        }
        Matcher moved = Moved.ENTRY.matcher(entry);
        return moved.matches() ? new Moved(moved.group(1), moved.group(2)) : new NodeName(entry);
    }

    /// As the ledger stores it, and messages show it.
    default String entry() {
        return switch (this) {
            case Instance(String id) -> id;
            case NodeName(String name) -> name;
            case Moved(String nodeName, String address) -> nodeName + " at " + address;
        };
    }
}
