package consul.launcher.start.advice;

import consul.launcher.common.settings.VariableCheck;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.text.WordSplitter;
import consul.launcher.common.variable.Cleaning;
import consul.launcher.common.variable.Environment;
import consul.launcher.common.variable.Part;
import consul.launcher.common.variable.Problem;
import consul.launcher.common.variable.SecretFiles;
import consul.launcher.common.variable.Typo;
import consul.launcher.common.variable.ValueType;
import consul.launcher.common.variable.ValueType.Syntax;
import consul.launcher.common.variable.Variable;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/// Warns of a value that is accepted, but probably isn't what the user meant. No warning quotes the value.
record ValueWarnings(Environment environment) {

    private static final Set<String> NEGATIONS = Set.of("false", "0", "no", "off", "n", "f");

    List<String> of(Variable<?> variable, String raw) {
        if (variable.part() == Part.STARTER) {
            return List.of();
        }
        Syntax syntax = variable.type().syntax();
        String text = Cleaning.of(raw, syntax);
        List<String> warnings = new ArrayList<>();
        ofCleaning(variable, raw, text).ifPresent(warnings::add);
        Optional<Typo> typo = switch (syntax) {
            case SINGLE -> pemForPath(variable, text).or(() -> Typo.find(text));
            case WORDS -> inWords(text);
            case PRESENCE -> negation(text);
            case DOCUMENT -> Optional.empty();
        };
        if (typo.isPresent() && !hasOwnMessage(variable)) {
            warnings.add(line(variable, typo.get()));
        }
        return List.copyOf(warnings);
    }

    /// Whether the launch plan already reports the value as invalid. It checks no variable that has no effect, and a
    /// proxy only for an agent that asks the EC2 API.
    private boolean hasOwnMessage(Variable<?> variable) {
        if (variable.part() == Part.PROXY || !environment.isWrong(variable)) {
            return false;
        }
        List<Problem> problems = new VariableCheck(environment).problems(variable.part());
        return problems.stream().anyMatch(problem -> problem.variable().equals(Optional.of(variable)));
    }

    /// The warnings about what the `_FILE` files hold.
    List<String> ofFiles() {
        List<String> warnings = new ArrayList<>();
        for (Variable<?> variable : Variables.all()) {
            if (variable.hasFileForm() && variable.type().syntax() == Syntax.SINGLE) {
                ofFile(variable).ifPresent(warnings::add);
            }
        }
        return warnings;
    }

    private Optional<String> ofFile(Variable<?> variable) {
        Optional<Path> file = environment.value(variable.fileForm());
        if (file.isEmpty()) {
            return Optional.empty();
        }
        String secret = SecretFiles.read(variable, file.get())
                .value()
                .map(Object::toString)
                .orElse("");
        return Typo.find(secret).map(typo -> "the file of " + line(variable.fileForm(), typo));
    }

    private static Optional<String> ofCleaning(Variable<?> variable, String raw, String text) {
        if (text.equals(raw)) {
            return Optional.empty();
        }
        if (isReadByConsul(variable)) {
            return Optional.of(variable + " has quotes, white space or the like around its value, which the launcher"
                    + " ignores and Consul doesn't: give the value alone");
        }
        if (variable.type().syntax() != Syntax.WORDS && !text.equals(Cleaning.strip(raw))) {
            return Optional.of(variable + " is in quotes, which were taken off: remove them");
        }
        return Optional.empty();
    }

    /// Consul and its tools inherit the environment as it is.
    private static boolean isReadByConsul(Variable<?> variable) {
        Part part = variable.part();
        return part == Part.PROXY
                || part == Part.EC2_API
                || part == Part.CONSUL_API
                || variable.name().startsWith("AWS_");
    }

    private static Optional<Typo> pemForPath(Variable<?> variable, String text) {
        if (!text.contains("-----BEGIN") || !variable.type().equals(ValueType.PATH)) {
            return Optional.empty();
        }
        return Optional.of(new Typo("has PEM text, but takes a path", "put the text into a file, and give its path"));
    }

    private static Optional<Typo> inWords(String text) {
        List<String> words;
        try {
            words = WordSplitter.splitList(text);
        } catch (IllegalArgumentException e) {
            return Optional.of(new Typo("has a quote or a template that is not closed", "close it"));
        }
        for (String word : words) {
            // Templates, provider strings and HCL have quotes of their own.
            String plain = word.indexOf('=') > 0 ? word.replace("\"", "") : word;
            Optional<Typo> typo = Typo.find(plain);
            if (typo.isPresent() && !word.contains("{{")) {
                return typo;
            }
        }
        return Optional.empty();
    }

    private static Optional<Typo> negation(String text) {
        String firstWord = Cleaning.unquoted(text.split(" ", 2)[0]);
        if (!NEGATIONS.contains(firstWord.toLowerCase(Locale.ROOT))) {
            return Optional.empty();
        }
        return Optional.of(
                new Typo("counts as set whatever its value, as in the official script", "unset it to switch it off"));
    }

    private static String line(Variable<?> variable, Typo typo) {
        return variable.problem(typo.cause(), typo.remedy()).line();
    }
}
