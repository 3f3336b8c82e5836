package consul.launcher.watch.protection;

import consul.launcher.common.log.Docs;
import consul.launcher.common.variable.Problem;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/// The state of each protection of one agent, in the order of [Protection].
public record Protections(Map<Protection, ProtectionState> states) {

    /// What to tell a client that knows no server that is alive, while its rejoin isn't on.
    public static final Problem LOST_CLIENT = new Problem(
            "this client knows no server that is alive, and nothing searches for the servers again, so it is lost if"
                    + " they were replaced",
            "once they run, restart this container, or run 'consul join ADDRESS'; to prevent this, see \"Lost"
                    + " servers\" in " + Docs.page("availability.md"));

    /// Why the state of the recovery is unknown without a leader: only the server's operator knows what blocks it.
    public static final String RECOVERY_IN_OUTAGE = "see 'consul-launcher recovery status'";

    public Protections {
        states = Collections.unmodifiableMap(new EnumMap<>(states));
    }

    public ProtectionState of(Protection protection) {
        return Objects.requireNonNull(states.get(protection));
    }

    /// Marks a protection as unknown because its prerequisite couldn't be checked. A protection that is off or not
    /// working keeps that state.
    public Protections withUnknown(Protection protection, ProtectionState unknown) {
        Map<Protection, ProtectionState> changed = new EnumMap<>(states);
        if (of(protection).isOn()) {
            changed.put(protection, unknown);
        }
        return new Protections(changed);
    }

    /// The protections that are configured but don't work.
    public List<Protection> notWorking() {
        return states.keySet().stream()
                .filter(protection -> of(protection).isNotWorking())
                .toList();
    }

    /// The same, in one group for each cause.
    public List<List<Protection>> notWorkingByCause() {
        Map<ProtectionState, List<Protection>> groups =
                notWorking().stream().collect(Collectors.groupingBy(this::of, LinkedHashMap::new, Collectors.toList()));
        return List.copyOf(groups.values());
    }

    /// One line for each protection that doesn't work, with the cause and the remedy.
    public List<String> warnings() {
        return notWorking().stream().map(this::line).toList();
    }

    public Map<String, ProtectionState> byLabel() {
        Map<String, ProtectionState> labelled = new LinkedHashMap<>();
        states.forEach((protection, state) -> labelled.put(protection.label(), state));
        return labelled;
    }

    /// Its state with its name, such as `hooks not working: …`.
    public String line(Protection protection) {
        return protection.label() + " " + of(protection).line();
    }

    /// For the log.
    public String summary() {
        return "protections: " + list();
    }

    /// All of them in one line, without their texts.
    public String list() {
        return states.keySet().stream()
                .map(protection -> protection.label() + " "
                        + of(protection).kind().label() + of(protection).shownGap())
                .collect(Collectors.joining(", "));
    }
}
