package consul.launcher.bench;

import static consul.launcher.testkit.Unchecked.io;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.RealConsul;
import consul.launcher.testkit.Unchecked;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/// The program behind `bin/bench`: `Main LAUNCHER CONSUL ROOT DIRECTORY [--all | PART…] [--rounds N] [--idle
/// SECONDS] [--beside REVISION LAUNCHER]…`. Each part that is measured replaces its section of
/// docs/internals/benchmarks.md, if it has one.
/// Every goal is printed, and the page gets only the missed ones.
/// The README then gets the figures of docs/internals/figures.md.
public final class Main {

    private static final List<String> PARTS =
            List.of("start", "memory", "limits", "scale", "image", "join", "drill", "fleet", "state");

    /// The parts that need `--beside`.
    private static final List<String> COMPARISONS = List.of("starts", "commands");

    /// The image that `bin/bench` builds.
    private static final String IMAGE = "consul-launcher-bench";

    /// The layers that `bin/image` adds to the Consul image, lowest first.
    private static final List<String> ADDED_LAYERS =
            List.of("Java runtime", "libraries", "launcher", "SBOM", "licences", "docs", "commands", "AOT caches");

    private static final Duration LONGEST_SAVE = Duration.ofMinutes(5);

    /// Each round of `join` takes two minutes.
    private static final int MAX_JOIN_ROUNDS = 5;

    private Main() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        Path launcher = Path.of(args[0]);
        RealConsul consul = new RealConsul(Path.of(args[1]));
        Path directory = Path.of(args[3]);
        List<String> parts = new ArrayList<>();
        Map<String, Path> others = new LinkedHashMap<>();
        int rounds = 25;
        Duration idle = Duration.ofMinutes(10);
        for (int i = 4; i < args.length; i++) {
            switch (args[i]) {
                case "--all" -> parts.addAll(PARTS);
                case "--rounds" -> rounds = Integer.parseInt(args[++i]);
                case "--idle" -> idle = Duration.ofSeconds(Long.parseLong(args[++i]));
                case "--beside" -> others.put(args[++i], Path.of(args[++i]));
                default -> parts.add(args[i]);
            }
        }
        if (parts.isEmpty() || !(others.isEmpty() ? PARTS : COMPARISONS).containsAll(parts)) {
            System.err.println("usage: bin/bench --all | PART… [--rounds N] [--idle SECONDS] [--beside REVISION]…");
            System.err.println("  start    from the launcher's start to Consul's, in turns with the script; a minute");
            System.err.println("  memory   what stays of a launcher while Consul runs; a quarter of 90 minutes");
            System.err.println(
                    "  limits   containers with the examples' memory limits, and with small ones; 90 minutes");
            System.err.println("  scale    500 and 5,000 members and instances; a minute");
            System.err.println("  image    what the image weighs; two minutes");
            System.err.println("  join     until a new cluster takes its first write; ten minutes");
            System.err.println("  drill    writes during a move, a deployment and a recovery; five minutes");
            System.err.println("  fleet    EC2 requests of clients that find no server; four minutes");
            System.err.println("  state    snapshot, restore, catch-up and recovery with 60 and 600 MB; ten minutes");
            System.err.println("with --beside, in turns with those releases or commits:");
            System.err.println("  starts   each way of starting; three minutes");
            System.err.println("  commands each command, with many services and keys; half an hour");
            System.exit(64);
        }
        Path document = Path.of(args[2], "docs/internals/benchmarks.md");
        for (String part : parts) {
            String text = switch (part) {
                case "start" -> new Starts(launcher, consul, directory).measure(rounds);
                case "memory" -> Memory.measure(launcher, consul, directory, idle);
                case "limits" -> limits(new SmallLimits(IMAGE, consul, Path.of(args[2]), directory));
                case "scale" -> new Scale(launcher, directory).measure();
                case "join" -> new FirstWrite(launcher, consul, directory).measure(Math.min(rounds, MAX_JOIN_ROUNDS));
                case "drill" -> new Drills(Path.of(args[2]), consul).measure();
                case "fleet" -> new Fleet(launcher, consul, directory).measure();
                case "state" -> new LargeState(launcher, consul, directory).measure();
                case "starts" -> new Starts(launcher, consul, directory).measureBeside(others, rounds);
                case "commands" -> commands(new CommandTimes(launcher, consul, directory, rounds), others);
                default -> image(directory);
            };
            String section = "## `bin/bench " + part + "`\n\n" + text + "\n" + where() + "\n";
            System.out.println(section);
            Files.writeString(document, replaced(Files.readString(document), part, withoutReachedGoals(section)));
        }
        Path readme = Path.of(args[2], "README.md");
        String drills = Files.readString(document.resolveSibling("figures.md"));
        Files.writeString(readme, ReadmeFigures.update(Files.readString(readme), drills));
        System.exit(0);
    }

    private static String limits(SmallLimits small) {
        SmallInstances instances = SmallInstances.create(small);
        return String.join(
                "\n",
                Limits.measure(IMAGE),
                small.measure(),
                new SlowDisk(instances).measure(),
                new SmallServers(instances).measure());
    }

    private static String commands(CommandTimes times, Map<String, Path> others) throws IOException {
        List<String> tables = new ArrayList<>();
        for (Map.Entry<String, Path> other : others.entrySet()) {
            tables.add(times.measureBeside(other.getKey(), other.getValue()));
        }
        return String.join("\n", tables);
    }

    private static String image(Path directory) throws IOException {
        List<Long> sizes = layerSizes(directory);
        // The base has one layer more than the Consul image, which BuildKit doesn't leave among the engine's images.
        int official = inspect(IMAGE + "-base").at("/RootFS/Layers").size() - 1;
        String consulImage = inspect(IMAGE)
                .requiredAt("/Config/Labels/org.opencontainers.image.base.name")
                .asText();
        List<Long> added = sizes.subList(official, sizes.size());

        var rows = new StringBuilder(row(sizes.subList(0, official), consulImage));
        for (int i = 0; i < added.size(); i++) {
            rows.append(row(List.of(added.get(i)), i < ADDED_LAYERS.size() ? ADDED_LAYERS.get(i) : "more"));
        }
        rows.append(row(added, "added to " + consulImage));
        return "What the layers weigh in a registry:\n\n```\n" + rows + "```\n";
    }

    private static String row(List<Long> sizes, String name) {
        long bytes = sizes.stream().mapToLong(Long::longValue).sum();
        return String.format(Locale.ROOT, "%10.1f MB  %s\n", bytes / 1e6, name);
    }

    private static JsonNode inspect(String image) throws IOException {
        String images = Containers.docker("image", "inspect", image).stdout();
        return new ObjectMapper().readTree(images).required(0);
    }

    /// The bytes of each layer in a registry, lowest first.
    private static List<Long> layerSizes(Path directory) throws IOException {
        Path saved = Files.createTempDirectory(directory, "image");
        Path archive = saved.resolve("image.tar");
        // A name without a tag would save all images of that name.
        Command.of("docker", "save", "--output", archive, IMAGE + ":latest")
                .run(LONGEST_SAVE)
                .exits(0);
        Command.of("tar", "-x", "-f", archive, "-C", saved).run(LONGEST_SAVE).exits(0);
        JsonNode manifest =
                new ObjectMapper().readTree(saved.resolve("manifest.json").toFile());
        List<Long> sizes = new ArrayList<>();
        for (JsonNode layer : manifest.requiredAt("/0/Layers")) {
            sizes.add(compressedSize(saved.resolve(layer.asText())));
        }
        Unchecked.delete(saved);
        return sizes;
    }

    /// A push compresses a layer with gzip, unless the engine keeps it compressed.
    private static long compressedSize(Path layer) throws IOException {
        if (isGzip(layer)) {
            return Files.size(layer);
        }
        Path compressed = layer.resolveSibling("compressed.gz");
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(compressed))) {
            Files.copy(layer, out);
        }
        return Files.size(compressed);
    }

    private static boolean isGzip(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            int first = in.read();
            int second = in.read();
            return (second << 8 | first) == GZIPInputStream.GZIP_MAGIC;
        }
    }

    /// A section as it stands on the page. Where a list of goals becomes empty, one blank line is left.
    static String withoutReachedGoals(String section) {
        return section.replaceAll("(?m)^- Goal: .*, reached\\.\n", "").replaceAll("\n{3,}", "\n\n");
    }

    /// Up to the next heading.
    private static String replaced(String document, String part, String section) {
        return Pattern.compile("## `bin/bench " + part + "`.*?(?=\n## |\\z)", Pattern.DOTALL)
                .matcher(document)
                .replaceFirst(Matcher.quoteReplacement(section));
    }

    private static String where() {
        String model = io(() -> Files.readAllLines(Path.of("/proc/cpuinfo")).stream()
                .filter(line -> line.startsWith("model name"))
                .map(line -> " (" + line.substring(line.indexOf(':') + 2) + ")")
                .findFirst()
                .orElse(""));
        return "Measured on " + Runtime.getRuntime().availableProcessors() + " processors" + model + " with Java "
                + System.getProperty("java.version") + ".";
    }

    /// A list item with a goal, and whether it is reached.
    ///
    /// @param what names its subject, since a missed goal stands on the page without the reached ones around it
    static String goal(String what, double value, double most, String unit) {
        String limit = BigDecimal.valueOf(most).stripTrailingZeros().toPlainString();
        String verdict = value <= most ? "reached" : "**missed** with " + Samples.text(value, 2);
        return "- Goal: %s at most %s%s, %s.\n".formatted(what, limit, unit, verdict);
    }
}
