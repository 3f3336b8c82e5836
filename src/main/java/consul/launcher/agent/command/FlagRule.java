package consul.launcher.agent.command;

import consul.launcher.agent.config.ConsulOption;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.agent.config.ExplicitSettings.Setting;
import consul.launcher.agent.config.Flag;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// A row of the table in [AgentCommandBuilder]: where a flag comes from, and which of the user's options override it.
final class FlagRule {

    private enum Kind {
        REQUESTED,
        AUTOMATIC
    }

    private final Kind kind;
    private final Supplier<List<Flag>> source;
    private final List<ConsulOption> overriding = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    private FlagRule(Kind kind, Supplier<List<Flag>> source) {
        this.kind = kind;
        this.source = source;
    }

    /// Flags that the user asks for by the launcher's variables.
    static FlagRule requested(Supplier<List<Flag>> source) {
        return new FlagRule(Kind.REQUESTED, source);
    }

    /// Flags from metadata or by default. They are left out if a part of the configuration can't be read, since that
    /// part may set the same option.
    static FlagRule automatic(Supplier<List<Flag>> source) {
        return new FlagRule(Kind.AUTOMATIC, source);
    }

    /// Leaves the flags out if the user sets one of these options.
    FlagRule unless(ConsulOption... options) {
        overriding.addAll(List.of(options));
        return this;
    }

    /// The note for the launch plan if an option overrides the flags. The place where the user set the option is
    /// appended.
    FlagRule thenNote(String note) {
        return thenNote(List.of(note));
    }

    FlagRule thenNote(List<String> texts) {
        notes.addAll(texts);
        return this;
    }

    List<Flag> apply(ExplicitSettings explicit, Diagnostics diagnostics) {
        if (kind == Kind.AUTOMATIC && !explicit.isComplete()) {
            return List.of();
        }
        for (ConsulOption option : overriding) {
            Optional<Setting> given = explicit.find(option);
            if (given.isPresent()) {
                for (String note : notes) {
                    diagnostics.note(note + ": " + given.get().overrides());
                }
                return List.of();
            }
        }
        return source.get();
    }
}
