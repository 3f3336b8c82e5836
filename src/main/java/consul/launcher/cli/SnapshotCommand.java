package consul.launcher.cli;

import consul.launcher.config.ConsulApiSettings;
import consul.launcher.config.Settings;
import consul.launcher.consul.AgentSelf;
import consul.launcher.consul.ConsulClient;
import consul.launcher.consul.TlsException;
import consul.launcher.launch.AgentLocator;
import consul.launcher.launch.LaunchException;
import consul.launcher.launch.LauncherContext;
import consul.launcher.operator.snapshot.SnapshotArchive;
import consul.launcher.operator.snapshot.SnapshotException;
import consul.launcher.operator.snapshot.SnapshotName;
import consul.launcher.operator.snapshot.SnapshotRound;
import consul.launcher.operator.snapshot.SnapshotSaver;
import consul.launcher.operator.snapshot.SnapshotStore;
import consul.launcher.operator.snapshot.StoredSnapshot;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// `snapshot save | list | inspect | restore [NAME|latest]`: snapshots of the cluster's state, kept at
/// `CONSUL_SNAPSHOT_URL`. Works on any machine with an agent; `list` and `inspect` need none.
record SnapshotCommand(LauncherContext context) implements Subcommand {

    private static final String SYNOPSIS =
            "snapshot save, list [--json], inspect [--json] [NAME|latest], or restore [--yes] [NAME|latest]";
    private static final String LATEST = "latest";

    /// For each request but those with a snapshot.
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    @Override
    public int run(List<String> arguments) {
        List<String> words = new ArrayList<>(arguments);
        boolean json = words.remove("--json");
        boolean yes = words.remove("--yes");
        String command = words.isEmpty() ? "" : words.removeFirst();
        String name = words.isEmpty() ? LATEST : words.getFirst();
        boolean understood = words.size() <= 1
                && switch (command) {
                    case "save", "scheduled" -> words.isEmpty() && !json && !yes;
                    case "list" -> words.isEmpty() && !yes;
                    case "inspect" -> !yes;
                    case "restore" -> !json;
                    default -> false;
                };
        if (!understood) {
            throw LaunchException.usage(SYNOPSIS);
        }
        LaunchException.throwIfAny(context.settings().problems(Settings.Part.SNAPSHOT));
        try {
            SnapshotStore store = SnapshotStore.open(context.settings(), new ProgressLine(context));
            return switch (command) {
                case "save" -> save(store);
                case "scheduled" -> scheduled(); // for the leader's launcher
                case "list" -> context.print(json ? json(store.list()) : text(store.list()));
                case "inspect" -> inspect(store, name, json);
                default -> restore(store, name, yes);
            };
        } catch (SnapshotException e) {
            throw new LaunchException(LaunchException.FAILED, e.getMessage());
        }
    }

    private int scheduled() throws SnapshotException {
        return new ScheduledSnapshots(context, consul()).run();
    }

    private int save(SnapshotStore store) throws SnapshotException {
        // Asked first: a store that can't be used is known before the leader works for it.
        List<StoredSnapshot> all = new ArrayList<>(store.list());
        ConsulClient consul = consul();
        ProgressLine progress = new ProgressLine(context);
        SnapshotSaver saver = new SnapshotSaver(
                consul, store, context.settings().snapshot().retain(), directory(), context.clock(), progress);
        SnapshotRound.own(consul, store, context.clock());
        StoredSnapshot saved = saver.save();
        progress.clear();
        context.print("saved " + saved.name() + ", " + bytes(saved.size()) + "\n");
        all.addFirst(saved);
        expire(saver, all, saved.name().datacenter());
        return 0;
    }

    /// What can't be deleted is no reason to take another snapshot.
    private void expire(SnapshotSaver saver, List<StoredSnapshot> all, String datacenter) {
        try {
            for (StoredSnapshot expired : saver.expire(all, datacenter)) {
                context.print("deleted " + expired.name() + ", which is expired\n");
            }
        } catch (SnapshotException e) {
            context.log().warn("expired snapshots are kept: " + e.getMessage());
        }
    }

    private int inspect(SnapshotStore store, String name, boolean json) throws SnapshotException {
        StoredSnapshot snapshot = find(store.list(), name);
        Path file = SnapshotSaver.temporaryFile(directory());
        try {
            SnapshotArchive archive = fetch(store, snapshot, file);
            return context.print(json ? JsonText.of(facts(snapshot, archive)) : text(snapshot, archive));
        } finally {
            file.toFile().delete();
        }
    }

    private int restore(SnapshotStore store, String name, boolean yes) throws SnapshotException {
        ConsulClient consul = consul();
        AgentSelf self = SnapshotSaver.value(consul.self(), "who it is");
        List<StoredSnapshot> candidates = store.list().stream()
                .filter(each -> !name.equals(LATEST) || each.name().datacenter().equals(self.datacenter()))
                .toList();
        StoredSnapshot snapshot = find(candidates, name);
        Path file = SnapshotSaver.temporaryFile(directory());
        try {
            context.print(text(snapshot, fetch(store, snapshot, file)));
            context.print("\nIt replaces the whole state of datacenter " + self.datacenter() + ", by the agent at "
                    + consul.address() + ". What was written since is lost.\n");
            if (!yes && !context.isConfirmed("Type the datacenter's name to go on: ", self.datacenter())) {
                throw new LaunchException(
                        LaunchException.FAILED,
                        "nothing was changed: type the datacenter's name, or confirm with --yes");
            }
            ProgressLine progress = new ProgressLine(context);
            SnapshotSaver.value(
                    consul.restoreSnapshot(file, bytes -> progress.at("restoring", bytes)), "to restore the snapshot");
            progress.clear();
            return context.print("restored " + snapshot.name() + "\n");
        } finally {
            file.toFile().delete();
        }
    }

    private SnapshotArchive fetch(SnapshotStore store, StoredSnapshot snapshot, Path file) throws SnapshotException {
        ProgressLine progress = new ProgressLine(context);
        progress.at("fetching " + bytes(snapshot.size()), 0);
        SnapshotArchive archive = store.get(snapshot, file);
        progress.clear();
        return archive;
    }

    private ConsulClient consul() throws SnapshotException {
        ConsulApiSettings settings = ReadyCommand.settings(context.settings());
        try {
            return new ConsulClient(AgentLocator.onlyApi(settings, AgentLocator.running(context)), settings, TIMEOUT);
        } catch (TlsException e) {
            throw new LaunchException(LaunchException.CONFIGURATION, String.valueOf(e.getMessage()));
        }
    }

    /// Where a snapshot is in between.
    private Path directory() {
        return Path.of(context.settings().environment().get("TMPDIR").orElse("/tmp"));
    }

    private static StoredSnapshot find(List<StoredSnapshot> all, String name) throws SnapshotException {
        return all.stream()
                .filter(each -> name.equals(LATEST) || each.name().toString().equals(name))
                .findFirst()
                .orElseThrow(() -> new LaunchException(
                        LaunchException.FAILED,
                        name.equals(LATEST)
                                ? "there is no snapshot: take one with consul-launcher snapshot save"
                                : "there is no snapshot " + name + ": consul-launcher snapshot list shows all"));
    }

    private static Map<String, Object> facts(StoredSnapshot snapshot) {
        SnapshotName name = snapshot.name();
        return JsonText.object(
                "name", name.toString(),
                "time", name.time().toString(),
                "datacenter", name.datacenter(),
                "consulVersion", name.version(),
                "index", name.index(),
                "archiveSize", snapshot.size());
    }

    private static Map<String, Object> facts(StoredSnapshot snapshot, SnapshotArchive archive) {
        Map<String, Object> facts = facts(snapshot);
        facts.putAll(JsonText.object(
                "sha256", archive.sha256(),
                "id", archive.id(),
                "term", archive.term(),
                "version", archive.version(),
                "size", archive.size(),
                "entries", archive.entries()));
        return facts;
    }

    private static String json(List<StoredSnapshot> all) {
        return JsonText.of(all.stream().map(SnapshotCommand::facts).toList());
    }

    private String text(List<StoredSnapshot> all) {
        if (all.isEmpty()) {
            context.log().info("there is no snapshot");
        }
        StringBuilder text = new StringBuilder();
        for (StoredSnapshot each : all) {
            text.append("%s  %9s  %s ago\n"
                    .formatted(each.name(), bytes(each.size()), age(each.name().time())));
        }
        return text.toString();
    }

    private String text(StoredSnapshot snapshot, SnapshotArchive archive) {
        SnapshotName name = snapshot.name();
        StringBuilder text = new StringBuilder("""
                snapshot    %s
                taken       %s, %s ago
                datacenter  %s, Consul %s
                archive     %s, its checksums hold
                state       %s, index %d, term %d, version %d, id %s

                entries
                """.formatted(
                        name,
                        name.time(),
                        age(name.time()),
                        name.datacenter(),
                        name.version(),
                        bytes(snapshot.size()),
                        bytes(archive.size()),
                        archive.index(),
                        archive.term(),
                        archive.version(),
                        archive.id()));
        archive.entries().forEach((kind, count) -> text.append("%9d  %s\n".formatted(count, kind)));
        return text.toString();
    }

    private String age(Instant time) {
        return age(Duration.between(time, context.clock().instant()));
    }

    static String age(Duration age) {
        return (age.toDays() > 1
                ? age.toDays() + " days"
                : age.toHours() > 1
                        ? age.toHours() + " h"
                        : age.toMinutes() > 1 ? age.toMinutes() + " min" : age.toSeconds() + " s");
    }

    static String bytes(long size) {
        return size < 1_000_000
                ? String.format(Locale.ROOT, "%.1f kB", size / 1e3)
                : String.format(Locale.ROOT, "%.1f MB", size / 1e6);
    }
}
