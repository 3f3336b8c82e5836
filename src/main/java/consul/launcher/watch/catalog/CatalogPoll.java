package consul.launcher.watch.catalog;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.common.log.Log;
import consul.launcher.common.protocol.Prerequisite;
import consul.launcher.common.protocol.Prerequisite.Observation;
import consul.launcher.common.variable.Problem;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Warns once if the catalog doesn't match a supervised agent, and says when it does again. It restarts nothing, since
/// a restart cures only some causes, and takes the services of an agent without a valid token out of the catalog.
public final class CatalogPoll {

    /// Three intervals outlast the two minutes of Consul's sync, and four stay below three minutes. Both hold although
    /// a poll comes up to 5 s after an observation is due.
    private static final Duration INTERVAL = Duration.ofSeconds(42);

    /// Keeps the first observation out of the agent's start.
    private static final Duration FIRST_DELAY = Duration.ofSeconds(10);

    /// A little more than the time between two polls.
    private static final Duration SMALL_DELAY = Duration.ofSeconds(6);

    private static final String TOPIC = "catalog";

    private final Supplier<ApiAnswer<CatalogObservation>> probe;
    private final Consumer<Observation> observations;
    private final Log log;

    private CatalogMatch match = CatalogMatch.UNKNOWN;
    private Instant due;

    /// @param observations keeps a fault for `doctor`
    public CatalogPoll(
            Supplier<ApiAnswer<CatalogObservation>> probe, Consumer<Observation> observations, Instant start, Log log) {
        this.probe = probe;
        this.observations = observations;
        this.due = start.plus(FIRST_DELAY);
        this.log = log;
    }

    /// @param isReady whether the agent is ready. Otherwise Consul can't sync, so that time doesn't count
    public void poll(boolean isReady, Instant now) {
        if (!isReady) {
            match = CatalogMatch.UNKNOWN;
            return;
        }
        if (now.isBefore(due)) {
            return;
        }
        // Small delays don't add up, and a long one isn't made up for.
        boolean isOnSchedule = now.isBefore(due.plus(SMALL_DELAY));
        due = (isOnSchedule ? due : now).plus(INTERVAL);
        match = switch (probe.get()) {
            case Ok(CatalogObservation seen) -> match.after(seen, now);
            case Failed<?> _ -> CatalogMatch.UNKNOWN;
        };
        match.fault().ifPresent(this::warn);
        if (match.matches()) {
            observations.accept(Prerequisite.CATALOG_ENTRY.holds(""));
            log.fixed(TOPIC, "the catalog matches this agent again");
        }
    }

    /// Only a difference with another remedy gets another warning.
    private void warn(Problem fault) {
        observations.accept(Prerequisite.CATALOG_ENTRY.fails(fault.line()));
        log.warnOnce(TOPIC, fault.remedy(), fault.line());
    }
}
