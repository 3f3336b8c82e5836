package consul.launcher.agent.config;

import consul.launcher.common.text.Booleans;
import consul.launcher.common.variable.Origin;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Arguments of `consul agent` as Go's flag package reads them: `-x v`, `-x=v`, `--x v`, `--x=v`, booleans alone or
/// with `=`. Reading ends at `--`, at the first word that is no flag, and at the first that Consul will refuse. The
/// words themselves are never changed.
///
/// @param words all arguments
/// @param flags the flags that Consul will read
/// @param stray the position, counted from 1, of the first word that is no flag. The word itself isn't kept, since
///     it may be a secret that a typo has separated from its flag
/// @param refusal a flag that Consul can't read, and why
public record AgentArguments(
        List<String> words, List<Parsed> flags, Optional<Integer> stray, Optional<String> refusal) {

    /// The launcher's last argument for a server that may join a cluster, but must not bootstrap one. `-hcl` overrides
    /// every flag and file, including `-bootstrap-expect`.
    public static final String NO_BOOTSTRAP = "-hcl=bootstrap_expect=0";

    /// As [#NO_BOOTSTRAP], for a server with `-bootstrap`.
    public static final String NO_BOOTSTRAP_MODE = "-hcl=bootstrap=false";

    public static final Set<String> DEFERRALS = Set.of(NO_BOOTSTRAP, NO_BOOTSTRAP_MODE);

    private static final Set<String> HELP = Set.of("-h", "-help", "--help");

    /// @param name without dashes
    /// @param value `true` for a boolean flag alone
    /// @param words one or two
    public record Parsed(String name, String value, List<String> words) {}

    public static AgentArguments parse(List<String> words) {
        List<Parsed> flags = new ArrayList<>();
        int at = 0;
        while (at < words.size() && words.get(at).length() > 1 && words.get(at).startsWith("-")) {
            String word = words.get(at++);
            if (word.equals("--")) {
                break;
            }
            String text = word.substring(word.startsWith("--") ? 2 : 1);
            int equals = text.indexOf('=');
            if (text.startsWith("-") || equals == 0) {
                String shown = word.replaceFirst("(?s)=.*", "=…");
                return refused(words, flags, "the argument '" + shown + "' is no flag that Consul can read");
            }
            if (equals > 0) {
                flags.add(new Parsed(text.substring(0, equals), text.substring(equals + 1), List.of(word)));
            } else if (takesNoValue(text, words.subList(at, words.size()))) {
                flags.add(new Parsed(text, "true", List.of(word)));
            } else if (at == words.size()) {
                return refused(words, flags, "the argument -" + text + " has no value");
            } else {
                String value = words.get(at++);
                flags.add(new Parsed(text, value, List.of(word, value)));
            }
        }
        return new AgentArguments(
                words, flags, at < words.size() ? Optional.of(at + 1) : Optional.empty(), Optional.empty());
    }

    private static AgentArguments refused(List<String> words, List<Parsed> flags, String why) {
        return new AgentArguments(words, flags, Optional.empty(), Optional.of(why));
    }

    /// Whether a flag without `=` takes no value. An unknown flag takes the next word as its value, unless that word
    /// looks like a flag. Treating the unknown flag as a boolean is then the smaller mistake, since the following
    /// flags are still read.
    private static boolean takesNoValue(String name, List<String> next) {
        if (FlagNames.BOOLEAN.contains(name)) {
            return true;
        }
        if (FlagNames.VALUED.contains(name)) {
            return false;
        }
        return next.isEmpty() || next.getFirst().startsWith("-");
    }

    /// The flag's value; the last one counts, as in Consul.
    public Optional<String> last(String name) {
        return all(name).reduce((_, later) -> later);
    }

    /// All values of flags that can be repeated, in their order.
    public Stream<String> all(String... names) {
        return flags.stream()
                .filter(flag -> List.of(names).contains(flag.name()))
                .map(Parsed::value);
    }

    /// Whether Consul will only print its help. Consul checks every word before `--` for that, even values.
    public boolean asksForHelp() {
        return words.stream().takeWhile(word -> !word.equals("--")).anyMatch(HELP::contains)
                || all("h", "help").findAny().isPresent();
    }

    /// Whether Consul would read a flag that is appended to these words.
    public boolean takesMoreFlags() {
        return flags.stream().mapToInt(flag -> flag.words().size()).sum() == words.size();
    }

    /// The format of all configuration files; empty if each file's name decides.
    public String configFormat() {
        return last("config-format").orElse("");
    }

    public boolean hasValidConfigFormat() {
        return List.of("", "hcl", "json").contains(configFormat());
    }

    /// Whether the agent runs with `-dev`, and so stores nothing on disk.
    public boolean isDev() {
        return last("dev").flatMap(Booleans::ofGo).orElse(false);
    }

    /// All arguments in their order, grouped so that a flag and its value are one [Flag].
    public List<Flag> asFlags() {
        List<Flag> all = new ArrayList<>();
        int read = 0;
        for (Parsed flag : flags) {
            all.add(new Flag(flag.words(), Origin.argument()));
            read += flag.words().size();
        }
        for (String word : words.subList(read, words.size())) {
            all.add(Flag.of(Origin.argument(), word));
        }
        return all;
    }
}
