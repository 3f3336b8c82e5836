package consul.launcher.agent.command;

import consul.launcher.agent.config.Addresses;
import consul.launcher.agent.config.ConsulOption;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.agent.config.ExplicitSettings.Setting;
import consul.launcher.agent.data.StoredNode;
import consul.launcher.common.variable.Origin;
import consul.launcher.common.variable.Sourced;
import consul.launcher.host.metadata.Identity;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/// Decides whether an agent keeps the node name that is recorded in its data directory, and warns if its settings
/// contradict that data.
///
/// A server's raft id is its node id. If the server restarts with the same id under a new name, the leader removes the
/// old name as a failed server, and thereby removes the running server from raft.
final class KeptIdentity {

    private static final String RENAME_RISK = "a renamed server can lose its vote";

    private final ExplicitSettings explicit;
    private final Identity identity;
    private final Diagnostics diagnostics;
    private final StoredNode stored;
    private final Optional<Setting> givenName;

    KeptIdentity(ExplicitSettings explicit, Identity identity, Path data, Diagnostics diagnostics) {
        this.explicit = explicit;
        this.identity = identity;
        this.diagnostics = diagnostics;
        this.stored = new StoredNode(data, explicit.value(ConsulOption.NODE_ID).filter(id -> !id.isEmpty()));
        this.givenName = explicit.find(ConsulOption.NODE);
    }

    /// The name that a server keeps; empty if it has no data, or the user sets a name.
    Optional<Sourced<String>> ofServer(String hostName) {
        if (!stored.hasRaftData()) {
            return givenName.isEmpty() ? besideKeptId() : Optional.empty();
        }
        checkDatacenter();
        switch (stored.serverName(Addresses.own(explicit, identity))) {
            case StoredNode.Known known -> {
                if (givenName.isEmpty()) {
                    return Optional.of(withOrigin(known));
                }
                checkGivenName(known, givenName.get(), hostName);
            }
            case StoredNode.Unknown unknown -> {
                if (givenName.isEmpty()) {
                    return guessName(unknown, hostName);
                }
            }
        }
        return Optional.empty();
    }

    /// A server whose raft data was set aside still has its node id, and so needs the name that goes with it. Only
    /// serf's file has that name then, and only the address shows that the file is this server's.
    private Optional<Sourced<String>> besideKeptId() {
        if (Files.notExists(stored.directory().resolve("node-id"))) {
            return Optional.empty();
        }
        Set<InetAddress> own = Addresses.own(explicit, identity);
        if (stored.serverName(own) instanceof StoredNode.Known known
                && own.stream().anyMatch(address -> stored.wasAt(known.name(), address))) {
            return Optional.of(withOrigin(known));
        }
        return Optional.empty();
    }

    /// A client keeps the host name as its node name if it has used it before, since ACL tokens and DNS names depend on
    /// the node name. It keeps no other stored name: the data may belong to another task, and a client has no vote
    /// to lose.
    Optional<Sourced<String>> ofClient(String hostName) {
        if (givenName.isPresent() || identity.nodeName().isEmpty()) {
            return Optional.empty();
        }
        return stored.latestNameOf(List.of(hostName, identity.nodeName().get().value()))
                .filter(known -> known.name().equals(hostName))
                .map(KeptIdentity::withOrigin);
    }

    private static Sourced<String> withOrigin(StoredNode.Known known) {
        return new Sourced<>(known.name(), Origin.data(known.source()));
    }

    private void checkGivenName(StoredNode.Known known, Setting given, String hostName) {
        String name = given.value().isEmpty() ? hostName : given.value().strip();
        if (!name.equals(known.name())) {
            diagnostics.warn(given.by() + " renames this server from " + known.name() + " (" + known.source() + ") to "
                    + name + ", and " + RENAME_RISK + ": remove that setting to keep the name");
        }
    }

    /// The instance's id is the best guess, also in awsvpc mode: the data can't have the id of this new task.
    private Optional<Sourced<String>> guessName(StoredNode.Unknown unknown, String hostName) {
        Optional<Sourced<String>> guess =
                Optional.ofNullable(identity.nodeMeta().get("instance-id")).or(identity::nodeName);
        String doubt = unknown.candidates().isEmpty()
                ? "its node name can't be read from serf/local.snapshot or raft/"
                : "its node name may be " + String.join(" or ", unknown.candidates());
        String name = guess.map(Sourced::value).orElse(hostName);
        diagnostics.warn("this server has raft data in " + stored.directory() + ", but " + doubt + ". It starts as "
                + name + ", and " + RENAME_RISK + ": if 'consul members' showed another name for it, give -node=NAME");
        return guess;
    }

    private void checkDatacenter() {
        Optional<Setting> given = explicit.find("-datacenter", "datacenter");
        String configured = given.map(Setting::value).orElse("dc1").toLowerCase(Locale.ROOT);
        Optional<String> other = stored.otherDatacenter(configured);
        if (other.isPresent()) {
            String by = given.map(Setting::by).orElse("Consul's default");
            diagnostics.warn("the data in " + stored.directory() + " is of datacenter " + other.get()
                    + ", but this server starts in " + configured + " (" + by
                    + "), so its cluster will refuse it: give -datacenter=" + other.get());
        }
    }
}
