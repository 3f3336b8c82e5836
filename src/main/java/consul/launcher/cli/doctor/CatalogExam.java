package consul.launcher.cli.doctor;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.command.AgentRole;
import consul.launcher.common.protocol.Prerequisite;
import consul.launcher.common.time.Sleeper;
import consul.launcher.start.context.RunningSetup;
import consul.launcher.watch.catalog.CatalogMatch;
import consul.launcher.watch.catalog.CatalogObservation;
import consul.launcher.watch.protection.ProtectionSetup;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Supplier;

/// Checks that the catalog's entry for the node matches the agent. Only a lasting difference is a problem. Unless
/// a supervising launcher has seen it last, this check watches it.
record CatalogExam(RunningSetup setup, InstantSource clock, Sleeper sleeper, DoctorReport report) {

    static final String TOPIC = "catalog";
    private static final Duration PAUSE = Duration.ofSeconds(5);

    void run(Supplier<ApiAnswer<CatalogObservation>> probe) {
        Optional<CatalogObservation> seen = observe(probe);
        if (seen.isEmpty()) {
            return;
        }
        Optional<String> known = setup.observed().faultOf(Prerequisite.CATALOG_ENTRY);
        if (known.isPresent() && !isRepaired(seen.get())) {
            report.problem(TOPIC, known.get());
            return;
        }
        try {
            watch(probe, seen.get());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// The launcher sees a repair only at its next observation. One look can't show that a flapping check is repaired.
    private static boolean isRepaired(CatalogObservation seen) {
        return seen.matches() && !seen.hasFailedBefore();
    }

    /// Makes one observation, or reports why none is possible.
    private Optional<CatalogObservation> observe(Supplier<ApiAnswer<CatalogObservation>> probe) {
        return switch (probe.get()) {
            case Ok(CatalogObservation seen) -> Optional.of(seen);
            case Failed<?> failure -> {
                report.unchecked(TOPIC, "not known: " + failure.describe());
                yield Optional.empty();
            }
        };
    }

    private void watch(Supplier<ApiAnswer<CatalogObservation>> probe, CatalogObservation first)
            throws InterruptedException {
        Instant began = clock.instant();
        CatalogMatch match = CatalogMatch.UNKNOWN.after(first, began);
        boolean mayFlap = mayFlapUnnoticed(first);
        if (match.matches() && !mayFlap) {
            report(match, first);
            return;
        }
        String cause = match.matches() ? "the check serfHealth has failed before" : "it differs from this agent";
        report.skipped(
                TOPIC, cause + ": watching it for up to " + longestWait(first).toMinutes() + " minutes");
        Instant earliestEnd = mayFlap ? began.plus(CatalogMatch.STEADY) : began;
        Instant latestEnd = began.plus(longestWait(first));
        while (match.fault().isEmpty() && clock.instant().isBefore(match.matches() ? earliestEnd : latestEnd)) {
            sleeper.sleep(PAUSE);
            Optional<CatalogObservation> seen = observe(probe);
            if (seen.isEmpty()) {
                return;
            }
            match = match.after(seen.get(), clock.instant());
        }
        report(match, first);
    }

    /// A check that flaps may pass just now. A server's check fails at each restart, so its past tells nothing.
    /// So without a supervising launcher, a server's flapping is missed if its check passes just now. A client's is
    /// missed if its check passes for longer than [CatalogMatch#STEADY].
    private boolean mayFlapUnnoticed(CatalogObservation seen) {
        ProtectionSetup agent = setup.agent();
        return agent.start() != ProtectionSetup.Start.SUPERVISED
                && agent.role() == AgentRole.CLIENT
                && seen.hasFailedBefore();
    }

    private void report(CatalogMatch match, CatalogObservation seen) {
        if (match.fault().isPresent()) {
            report.problem(TOPIC, match.fault().get());
        } else if (match.difference().isPresent()) {
            report.warning(TOPIC, match.difference().get().what(), "Consul may still repair that, so ask again");
        } else {
            report.ok(
                    TOPIC,
                    "has the node " + seen.node().name() + " and its services, as far as the token may read them");
        }
    }

    /// A little longer than the rule needs.
    private static Duration longestWait(CatalogObservation seen) {
        return CatalogMatch.longestSync(seen.node().members()).plusMinutes(1);
    }
}
