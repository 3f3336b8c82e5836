package consul.launcher.agent.config;

import consul.launcher.agent.config.ConfigurationText.Format;
import consul.launcher.agent.config.ExplicitSettings.Setting;
import consul.launcher.common.files.DirectoryListing;
import consul.launcher.common.files.FileErrors;
import consul.launcher.common.settings.ContainerSettings;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Problem;
import consul.launcher.host.container.GeneratedFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Reads configuration files as Consul does: a directory's files in the order of their names; a later file wins.
/// What can't be read is left to Consul.
///
/// An early file is one in the launcher's directory whose name sorts before `launcher-secrets.json`. Others are late.
final class ConfigurationFiles {

    /// Far above any configuration; keeps a wrong path from filling the launcher's small heap.
    private static final long LARGEST = 4L << 20;

    /// About what the heap needs for a setting, beside its value.
    private static final int BYTES_PER_SETTING = 200;

    /// The name of a file that is meant as configuration. Endings such as `.bak` turn a file off on purpose.
    private static final String MEANT_AS_CONFIGURATION =
            "(?i)[^.].*\\.(json[c5]?|hcl|ya?ml|toml|conf|cfg)(\\.txt|\\.rtf)?\\W*";

    private final Optional<Path> own;
    private final Optional<String> localJson;
    private final String format;
    private final Map<String, Setting> settings = new HashMap<>();
    private final Map<String, Setting> emptied = new HashMap<>();
    private final Set<String> emptiedEarly = new HashSet<>();
    private final List<Path> files = new ArrayList<>();
    private final List<Setting> retryJoin = new ArrayList<>();
    private final List<String> unreadable = new ArrayList<>();
    private final List<String> misnamed = new ArrayList<>();

    /// A set, since the arguments may name the launcher's directory again.
    private final Map<String, Problem> invalidJson = new LinkedHashMap<>();

    /// The bytes that further settings may take in the heap: at first, enough for 30,000 short ones.
    private long room = 6L << 20;

    private ConfigurationFiles(Optional<Path> own, Optional<String> localJson, String format) {
        this.own = own.map(ConfigurationFiles::normal);
        this.localJson = localJson;
        this.format = format;
    }

    /// Reads the launcher's directory, then what the arguments name. Reads nothing if Consul won't either.
    ///
    /// @param own the launcher's configuration directory, if the agent gets it
    /// @param localJson what its `local.json` will hold; empty if it stays as it is
    static SettingsLayer read(AgentArguments arguments, Optional<Path> own, Optional<String> localJson) {
        var reader = new ConfigurationFiles(own, localJson, arguments.configFormat());
        if (!arguments.asksForHelp() && arguments.hasValidConfigFormat()) {
            own.ifPresent(reader::readDirectory);
            arguments.all("config-file", "config-dir").forEach(reader::readGiven);
        }
        return new SettingsLayer(
                reader.settings,
                reader.retryJoin,
                reader.files,
                reader.unreadable,
                Collections.unmodifiableMap(reader.invalidJson),
                reader.misnamed,
                reader.emptied,
                reader.emptiedEarly);
    }

    /// Reads a `-config-file` or `-config-dir`. Consul accepts a file or a directory for either flag.
    private void readGiven(String name) {
        try {
            Path path = Path.of(name);
            if (name.isEmpty()) {
                skip("an empty -config-file or -config-dir", "it names nothing");
            } else if (GeneratedFiles.includes(name)) {
                // It is no part of the user's configuration, and is missing before a start and in other containers.
                if (own.isEmpty() && Files.exists(path)) {
                    readFile(path, name, name);
                }
            } else if (isOwn(path) || Files.isDirectory(path)) {
                readDirectory(path);
            } else if (!hasFormat(name)) {
                misnamed.add("'" + name + "'");
            } else {
                readFile(path, name, name);
            }
        } catch (InvalidPathException e) {
            skip(name, "it is no path");
        }
    }

    private void readDirectory(Path directory) {
        TreeSet<String> names = new TreeSet<>();
        try {
            DirectoryListing.of(directory)
                    .forEach(file -> names.add(file.getFileName().toString()));
        } catch (NoSuchFileException | NotDirectoryException e) {
            // The directory is created before Consul starts, or the launch fails with a reason.
        } catch (IOException e) {
            skip(directory.toString(), reason(e));
        }
        boolean replacesLocalJson = isOwn(directory) && localJson.isPresent();
        if (replacesLocalJson) {
            names.add(ContainerSettings.LOCAL_CONFIG_FILE);
        }
        if (isOwn(directory)) {
            names.add(GeneratedFiles.FORMER_SECRETS);
        }
        for (String name : names) {
            Path file = directory.resolve(name);
            if (isOwn(directory) && name.equals(GeneratedFiles.FORMER_SECRETS)) {
                // Not read, since this start removes the file.
                emptiedEarly.addAll(emptied.keySet());
                emptied.clear();
            } else if (replacesLocalJson && name.equals(ContainerSettings.LOCAL_CONFIG_FILE)) {
                readText(localJson.get(), name, Variables.CONSUL_LOCAL_CONFIG.name());
            } else if (!Files.isDirectory(file)) {
                readEntry(file, name);
            }
        }
    }

    private void readEntry(Path file, String name) {
        try {
            // For a link in a directory, Consul takes the format from the name of its target.
            String target = file.toRealPath().toString();
            if (hasFormat(target)) {
                readFile(file, target, file.toString());
            } else if (hasFormat(name)) {
                misnamed.add("'" + target + "', to which " + file + " links,");
            } else if (name.matches(MEANT_AS_CONFIGURATION)) {
                misnamed.add("'" + file + "'");
            }
        } catch (IOException e) {
            skip(file.toString(), reason(e));
        }
    }

    private boolean hasFormat(String name) {
        return !format.isEmpty() || name.endsWith(".json") || name.endsWith(".hcl");
    }

    private boolean isOwn(Path path) {
        return own.isPresent() && own.get().equals(normal(path));
    }

    private static Path normal(Path path) {
        return path.toAbsolutePath().normalize();
    }

    /// @param name the file name whose extension decides the format
    private void readFile(Path file, String name, String source) {
        files.add(file);
        try {
            BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
            if (!attributes.isRegularFile()) {
                skip(source, "it is no regular file, and reading it could take it away from Consul");
            } else if (attributes.size() > LARGEST) {
                skip(source, "it is larger than 4 MiB");
            } else {
                readText(new String(Files.readAllBytes(file), StandardCharsets.UTF_8), name, source);
            }
        } catch (IOException e) {
            skip(source, reason(e));
        }
    }

    private void readText(String text, String name, String source) {
        if (text.isEmpty()) {
            return;
        }
        try {
            boolean hcl = format.isEmpty() ? name.endsWith(".hcl") : format.equals("hcl");
            ConfigurationText parsed = ConfigurationText.read(text, hcl ? Format.HCL : Format.JSON);
            if (!takeRoomFor(parsed)) {
                skip(source, "with the files before it, it has too many different keys and values");
                return;
            }
            parsed.values().forEach((key, value) -> {
                if (value.isEmpty() && !key.startsWith("node_meta.")) {
                    settings.remove(key); // An empty value unsets the key.
                    emptied.put(key, new Setting(value, key + " in " + source));
                } else {
                    settings.put(key, new Setting(value, key + " in " + source));
                }
            });
            parsed.retryJoin().forEach(entry -> retryJoin.add(new Setting(entry, "retry_join in " + source)));
        } catch (ConfigurationText.InvalidJsonException e) {
            invalidJson.put(
                    source,
                    new Problem(source + " is not valid JSON, so Consul will refuse it", "correct " + e.getMessage()));
        } catch (ParseException e) {
            skip(source, String.valueOf(e.getMessage()));
        }
    }

    private boolean takeRoomFor(ConfigurationText text) {
        Stream<String> ofNewKeys = text.values().entrySet().stream()
                .filter(entry -> !settings.containsKey(entry.getKey()) && !emptied.containsKey(entry.getKey()))
                .map(Map.Entry::getValue);
        long needed = Stream.concat(ofNewKeys, text.retryJoin().stream())
                .mapToLong(value -> BYTES_PER_SETTING + value.length())
                .sum();
        if (needed > room) {
            return false;
        }
        room -= needed;
        return true;
    }

    private void skip(String source, String why) {
        unreadable.add(source + " could not be read: " + why);
    }

    private static String reason(IOException e) {
        return e instanceof NoSuchFileException ? "no such file" : FileErrors.describe(e);
    }
}
