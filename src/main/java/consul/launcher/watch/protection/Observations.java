package consul.launcher.watch.protection;

import consul.launcher.common.protocol.Prerequisite;
import consul.launcher.common.protocol.Prerequisite.Observation;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The latest observation of each prerequisite that was checked.
public record Observations(Map<Prerequisite, Observation> latest) {

    public static final Observations NONE = new Observations(Map.of());

    public Observations {
        latest = Map.copyOf(latest);
    }

    /// @param later newer observations, each of which replaces the earlier one of its prerequisite
    public Observations with(Collection<Observation> later) {
        Map<Prerequisite, Observation> all = new HashMap<>(latest);
        later.forEach(observation -> all.put(observation.prerequisite(), observation));
        return new Observations(all);
    }

    public Observations with(Observation later) {
        return with(List.of(later));
    }

    Optional<Observation> of(Prerequisite prerequisite) {
        return Optional.ofNullable(latest.get(prerequisite));
    }

    /// The observation's text, if the prerequisite was checked and is met.
    Optional<String> confirmationOf(Prerequisite prerequisite) {
        return of(prerequisite).filter(Observation::holds).map(Observation::text);
    }

    /// The cause and the remedy for the first of these that fails.
    public Optional<String> faultOf(Prerequisite... prerequisites) {
        return Stream.of(prerequisites)
                .flatMap(prerequisite -> of(prerequisite).stream())
                .filter(observation -> !observation.holds())
                .map(Observation::text)
                .findFirst();
    }

    /// The observations of all prerequisites that fail.
    List<Observation> faults() {
        return Stream.of(Prerequisite.values())
                .flatMap(prerequisite -> of(prerequisite).stream())
                .filter(observation -> !observation.holds())
                .toList();
    }
}
