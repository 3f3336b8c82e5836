package consul.launcher.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Part;
import consul.launcher.common.variable.ValueType;
import consul.launcher.common.variable.Variable;
import consul.launcher.testkit.ServerCertificate;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Every declared variable and file, in random spellings: the plan and the value are those of the clean text, or a
/// message names the variable. `-Dspellings.seed` and `-Dspellings.cases` try others.
///
/// The whole range takes thousands of plans, so it has the tag `slow`. The other tests try a sample on each variable.
final class SpellingsPropertyTest {

    private static final long SEED = Long.getLong("spellings.seed", 1);
    private static final int CASES = Integer.getInteger("spellings.cases", 8);

    private static final List<String> BLANKS = List.of("", "", " ", "\t", "\r", "\r\n", "\u00a0", "\u200b", "\ufeff");
    private static final List<String> QUOTES = List.of("", "\"", "'");
    private static final List<String> BREAKS = List.of(",", ", ", "\r\n");
    private static final List<String> BREAKS_AND_SPACES = List.of(" ", ",", ", ", "\r\n", "\t", "\u00a0");
    private static final List<String> ENCODINGS = List.of("UTF-8", "UTF-16", "x-UTF-16LE-BOM");

    /// `§` stands for the clean text.
    private static final List<String> MISTAKES = List.of(
            "§ # ours",
            "\"§\" # ours",
            "“§”",
            "‘§’",
            "`§`",
            "\"§",
            "§'",
            "\\\"§\\\"",
            "'\"§\"'",
            "\" § \"",
            "§\\n",
            "§,",
            "§;",
            "=§",
            "[\"§\"]",
            "${NAME}",
            "$NAME",
            "$(cat file)",
            "%NAME%",
            "<name>",
            "§\u200b§",
            "§\ufffd");

    private static final Map<String, String> TLS = ServerCertificate.valid().variables();

    @TempDir
    Path home;

    /// The starter's own variables are no input of a user.
    static Stream<Variable<?>> variables() {
        return Variables.all().stream().filter(variable -> variable.part() != Part.STARTER);
    }

    static Stream<Variable<?>> withFileForm() {
        return variables().filter(Variable::hasFileForm);
    }

    @ParameterizedTest
    @MethodSource("variables")
    void aVariableMeansTheSameOrIsNamed(Variable<?> variable) throws IOException {
        checkVariable(variable, 1, oneMistakeFor(variable));
    }

    @ParameterizedTest
    @MethodSource("withFileForm")
    void aFileMeansTheSameOrIsNamed(Variable<?> variable) throws IOException {
        checkFile(variable, 1, oneMistakeFor(variable));
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("variables")
    void aVariableMeansTheSameOrIsNamedWithEveryMistake(Variable<?> variable) throws IOException {
        checkVariable(variable, CASES, MISTAKES);
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("withFileForm")
    void aFileMeansTheSameOrIsNamedWithEveryMistake(Variable<?> variable) throws IOException {
        checkFile(variable, CASES, MISTAKES);
    }

    /// The variables take the mistakes in turn, so that the sample has each mistake.
    private static List<String> oneMistakeFor(Variable<?> variable) {
        int position = variables().toList().indexOf(variable);
        return List.of(MISTAKES.get(position % MISTAKES.size()));
    }

    private void checkVariable(Variable<?> variable, int spellings, List<String> mistakes) throws IOException {
        Random random = new Random(SEED + variable.hashCode());
        String text = cleanText(variable);
        PlannedAgent clean = plan(variable, text).starts();

        for (int i = 0; i < spellings; i++) {
            String typed = wrapped(listed(variable, text, random), random);
            assertEquals(meaning(variable, clean), meaning(variable, plan(variable, typed)), typed);
        }
        for (String mistake : mistakes) {
            String typed = mistake.replace("§", text) + pick(BLANKS, random);
            assertSameOrNamed(variable, clean, plan(variable, typed), typed);
        }
    }

    private void checkFile(Variable<?> variable, int spellings, List<String> mistakes) throws IOException {
        Random random = new Random(SEED + variable.hashCode());
        String text = cleanText(variable);
        PlannedAgent clean = planWithFile(variable, text, "UTF-8").starts();
        assertTrue(clean.ofFiles().toString().toLowerCase(Locale.ROOT).contains(text.toLowerCase(Locale.ROOT)));

        for (int i = 0; i < spellings; i++) {
            String typed = wrapped(text, random);
            assertEquals(
                    clean.ofFiles(),
                    planWithFile(variable, typed, pick(ENCODINGS, random)).ofFiles(),
                    typed);
        }
        for (String mistake : mistakes) {
            String typed = mistake.replace("§", text);
            PlannedAgent agent = planWithFile(variable, typed, pick(ENCODINGS, random));
            assertSameOrNamed(variable.fileForm(), clean, agent, typed);
        }
    }

    private static void assertSameOrNamed(Variable<?> variable, PlannedAgent clean, PlannedAgent agent, String typed) {
        List<String> added = new ArrayList<>(agent.messages());
        added.removeAll(clean.messages());
        String said = added.toString();
        boolean isSame = meaning(variable, clean).equals(meaning(variable, agent));
        assertTrue(isSame || said.contains(variable.name()), () -> typed + " gives " + said);
        for (String secret : clean.secrets()) {
            assertFalse(said.contains(secret), said);
        }
    }

    /// The settings are made of the variables' values. Those of the two address variables only count as flags.
    private static List<Object> meaning(Variable<?> variable, PlannedAgent agent) {
        if (isAddress(variable)) {
            return List.of(agent.words());
        }
        return List.of(
                agent.words(), agent.ofFiles(), agent.settings().environment().read(variable));
    }

    private static boolean isAddress(Variable<?> variable) {
        return variable.equals(Variables.CONSUL_BIND) || variable.equals(Variables.CONSUL_CLIENT);
    }

    private String cleanText(Variable<?> variable) throws IOException {
        String name = variable.name();
        if (name.endsWith("_FILE")) {
            Optional<Variable<?>> inFile = Variables.named(name.replace("_FILE", ""));
            String content = inFile.isPresent() ? cleanText(inFile.get()) : "text";
            return Files.writeString(home.resolve("secret"), content).toString();
        }
        if (TLS.containsKey(name)) {
            return TLS.get(name);
        }
        if (name.endsWith("_DIR")) {
            return home.toString();
        }
        if (name.endsWith("_INTERFACE")) {
            return "lo";
        }
        return isAddress(variable) ? "127.0.0.1 127.0.0.2" : variable.type().example();
    }

    private static String listed(Variable<?> variable, String text, Random random) {
        List<String> entries = List.of(text.split("[ ,]"));
        if (variable.type().syntax() != ValueType.Syntax.WORDS) {
            return text;
        }
        if (random.nextBoolean()) {
            // A key may have spaces.
            boolean takesSpaces = !variable.equals(Variables.CONSUL_ACL_DEFAULT_KV_READ);
            return String.join(pick(takesSpaces ? BREAKS_AND_SPACES : BREAKS, random), entries);
        }
        String quote = pick(QUOTES, random);
        String comma = pick(List.of(",", ", ", ",\n  "), random);
        return "[" + quote + String.join(quote + comma + quote, entries) + quote + "]";
    }

    private static String wrapped(String text, Random random) {
        String quote = pick(QUOTES, random);
        return pick(BLANKS, random) + quote + text + quote + pick(BLANKS, random) + pick(BLANKS, random);
    }

    private static String pick(List<String> choices, Random random) {
        return choices.get(random.nextInt(choices.size()));
    }

    private PlannedAgent planWithFile(Variable<?> variable, String text, String encoding) throws IOException {
        Path file = Files.writeString(home.resolve("secret"), text, Charset.forName(encoding));
        return plan(variable.fileForm(), file.toString());
    }

    /// A server that uses every part of the settings.
    private PlannedAgent plan(Variable<?> variable, String text) {
        Map<String, String> variables = new HashMap<>(Map.of(
                "CONSUL_SERVER", "true",
                "BOOTSTRAP_EXPECT", "3",
                "TAG_KEY", "cluster",
                "TAG_VALUE", "main",
                "CONSUL_SNAPSHOT_URL", "s3://bucket"));
        if (variable.name().matches("CONSUL_TLS_(CA|CERT|KEY|VERIFY).*")) {
            variables.putAll(TLS);
            variables.remove(variable.name().replace("_FILE", ""));
        }
        if (variable.equals(Variables.CONSUL_SERVER_ACCESS)) {
            variables.putAll(TLS);
            variables.put("CONSUL_ACL_MANAGEMENT_TOKEN", "7f3a09c4-e1d2-4865-9a41-0c5d2b7e6f18");
        }
        if (variable.equals(Variables.CONSUL_STANDBY)) {
            variables.put("CONSUL_LEAVE", "never");
        }
        variables.put(variable.name(), text);
        return PlannedAgent.of(home, variables);
    }
}
