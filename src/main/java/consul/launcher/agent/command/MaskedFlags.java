package consul.launcher.agent.command;

import consul.launcher.agent.config.Flag;
import consul.launcher.common.log.SecretMasker;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Origin;
import java.util.ArrayList;
import java.util.List;

/// Applies the [SecretMasker] to flags that have an origin.
public final class MaskedFlags {

    /// Where the user writes whole flags.
    private static final List<Origin> OF_USER = List.of(
            Origin.argument(),
            Origin.variable(Variables.CONSUL_BIND.name()),
            Origin.variable(Variables.CONSUL_CLIENT.name()));

    private MaskedFlags() {}

    /// The same flags, masked. An `-hcl` text that the launcher has derived is kept, unless it may hold a secret.
    public static List<Flag> of(List<Flag> flags) {
        return masked(flags, OF_USER);
    }

    /// The same flags, masked as by [SecretMasker#wordsForPrograms].
    public static List<Flag> forPrograms(List<Flag> flags) {
        return masked(flags, List.of());
    }

    /// Masks all words together, since a secret may be the word after its flag, and then groups them into flags again.
    private static List<Flag> masked(List<Flag> flags, List<Origin> withoutHcl) {
        List<String> hidingHcl = SecretMasker.words(Flag.wordsOf(flags));
        List<String> keepingHcl = SecretMasker.wordsForPrograms(Flag.wordsOf(flags));
        List<Flag> masked = new ArrayList<>();
        int start = 0;
        for (Flag flag : flags) {
            int end = start + flag.words().size();
            List<String> words = withoutHcl.contains(flag.origin()) ? hidingHcl : keepingHcl;
            masked.add(new Flag(words.subList(start, end), flag.origin()));
            start = end;
        }
        return masked;
    }
}
