package consul.launcher.watch.protection;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The state of each [Safeguard] that one agent has a use for.
public record Safeguards(Map<Safeguard, ProtectionState> states) {

    /// For a command that is neither a server nor a client.
    public static final Safeguards NONE = new Safeguards(Map.of());

    /// Whether the launcher tries it. One that is `not working` still finds servers that run in another way.
    public boolean has(Safeguard safeguard) {
        ProtectionState state = states.get(safeguard);
        return state != null && state.kind() != ProtectionState.Kind.OFF;
    }

    /// One line for each safeguard that isn't on, with the reason.
    public List<String> missing() {
        return ProtectionState.lines(missingByLabel());
    }

    public Map<String, ProtectionState> missingByLabel() {
        Map<String, ProtectionState> missing = new LinkedHashMap<>();
        states.forEach((safeguard, state) -> missing.put(safeguard.label(), state));
        missing.values().removeIf(ProtectionState::isOn);
        return missing;
    }
}
