package consul.launcher.agent.command;

import consul.launcher.agent.config.Flag;
import consul.launcher.common.log.SecretMasker;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Origin;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// Applies the [SecretMasker] to flags that have an origin.
public final class MaskedFlags {

    /// The variables in which the user writes whole flags, as in the arguments.
    private static final List<String> WITH_FLAGS =
            List.of(Variables.CONSUL_BIND.name(), Variables.CONSUL_CLIENT.name());

    private MaskedFlags() {}

    /// The same flags, masked. An `-hcl` text that the launcher has derived is kept, unless it may hold a secret.
    public static List<Flag> of(List<Flag> flags) {
        return masked(flags, MaskedFlags::isOfUser);
    }

    private static boolean isOfUser(Origin origin) {
        return origin.kind() == Origin.Kind.ARGUMENT || WITH_FLAGS.contains(origin.detail());
    }

    /// The same flags, masked as by [SecretMasker#wordsForPrograms].
    public static List<Flag> forPrograms(List<Flag> flags) {
        return masked(flags, _ -> false);
    }

    /// Masks all words together, since a secret may be the word after its flag, and then groups them into flags again.
    private static List<Flag> masked(List<Flag> flags, Predicate<Origin> hidesHcl) {
        List<String> plain = Flag.wordsOf(flags);
        List<String> hidingHcl = SecretMasker.words(plain);
        List<String> keepingHcl = SecretMasker.withHarmlessHcl(hidingHcl, plain);
        List<Flag> masked = new ArrayList<>();
        int start = 0;
        for (Flag flag : flags) {
            int end = start + flag.words().size();
            List<String> words = hidesHcl.test(flag.origin()) ? hidingHcl : keepingHcl;
            masked.add(new Flag(words.subList(start, end), flag.origin()));
            start = end;
        }
        return masked;
    }
}
