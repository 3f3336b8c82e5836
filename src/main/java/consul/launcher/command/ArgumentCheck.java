package consul.launcher.command;

import consul.launcher.config.Booleans;
import java.util.List;
import java.util.Optional;

/// Finds what Consul will refuse or misunderstand in the flags that the user wrote.
final class ArgumentCheck {

    private static final String REMEDY = "write flags as -name=value";

    private ArgumentCheck() {}

    /// Warns of misspelt names.
    static void names(AgentArguments arguments, Diagnostics diagnostics) {
        for (AgentArguments.Parsed flag : arguments.flags()) {
            Optional<String> meant = FlagNames.meant(flag.name());
            if (meant.isPresent()) {
                diagnostics.warn("-" + flag.name() + " is no flag of Consul's that the launcher knows: did you mean -"
                        + meant.get() + "?");
            }
        }
    }

    static void syntax(AgentArguments arguments, Diagnostics diagnostics) {
        arguments.refusal().ifPresent(refusal -> diagnostics.problem(refusal, REMEDY));
        String dev = arguments.last("dev").orElse("false");
        if (Booleans.ofGo(dev).isEmpty()) {
            diagnostics.problem("the argument -dev is '" + dev + "'", "give true or false");
        }
        if (arguments.stray().isPresent()) {
            int stray = arguments.stray().get();
            diagnostics.warn(
                    "word " + stray + " after agent is no flag, so Consul refuses it, and reads none behind it;"
                            + " switches are written as -server=true");
        }
    }

    /// Checks the variables that hold flags. If a flag at their end has no value, Consul takes the next flag for it.
    static void variables(List<Flag> addressFlags, Diagnostics diagnostics) {
        for (Flag flag : addressFlags) {
            String variable = flag.origin().detail();
            String name = flag.words().getFirst().replaceFirst("(?s)=.*", "");
            AgentArguments arguments = AgentArguments.parse(flag.words());
            names(arguments, diagnostics);
            arguments.refusal().ifPresent(refusal -> diagnostics.problem(variable + ": " + refusal, REMEDY));
            if (arguments.stray().isPresent()) {
                int stray = arguments.stray().get();
                diagnostics.warn("word " + stray + " of " + variable
                        + " is no flag, so Consul refuses it, and reads none behind it; put quotes around a value"
                        + " with blanks: " + name + "='a b'");
            }
        }
    }
}
