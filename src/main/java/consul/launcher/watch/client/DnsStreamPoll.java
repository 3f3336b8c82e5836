package consul.launcher.watch.client;

import consul.launcher.agent.api.CachedLookup;
import consul.launcher.agent.api.CachedLookup.Outcome;
import consul.launcher.agent.config.AgentArguments;
import consul.launcher.common.log.Log;
import consul.launcher.watch.client.ClientRestarts.Remedy;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongFunction;

/// Restarts a client whose lookups through the DNS cache fail while its other lookups work. If that doesn't help, or
/// can't help, Consul is restarted without the cache.
final class DnsStreamPoll {

    /// How long all names may fail. Gossip notices a dead server sooner, and the cache then uses another one.
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /// How long new names may fail while names in use keep their last answer. After an outage, gRPC waits up to two
    /// minutes before it connects again, and each stream waits up to one minute more.
    private static final Duration PATIENCE_WITH_NEW_NAMES = Duration.ofMinutes(4);

    /// How long one name is asked for. Only a new name shows whether streams can still be opened, but each costs a
    /// server one stream for 20 minutes.
    private static final Duration NAME_LIFETIME = Duration.ofMinutes(5);

    private static final String TOPIC = "DNS cache";

    private final LongFunction<CachedLookup> lookUp;
    private final ClientRestarts restarts;
    private final InstantSource clock;
    private final Log log;

    private DnsCache cache;
    /// The number of the name that is asked for.
    private long name = CachedLookup.FIRST_NAME;

    /// The name that was last answered. It stands for the applications' names in use, which the cache has too.
    private OptionalLong nameInUse = OptionalLong.empty();

    private Instant nameExpires;
    private Optional<Instant> failingSince = Optional.empty();
    private boolean hasTriedRestart;

    /// @param lookUp asks the agent for the name with this number
    DnsStreamPoll(
            DnsCache cache, LongFunction<CachedLookup> lookUp, ClientRestarts restarts, InstantSource clock, Log log) {
        this.cache = cache;
        this.lookUp = lookUp;
        this.restarts = restarts;
        this.clock = clock;
        this.log = log;
        this.nameExpires = clock.instant().plus(NAME_LIFETIME);
    }

    /// @param isReady whether the client is ready. Otherwise the cache's last answers are worth keeping
    void poll(boolean isReady) {
        if (cache == DnsCache.OFF) {
            return;
        }
        if (!isReady) {
            failingSince = Optional.empty();
            keepNameInUse();
            return;
        }
        CachedLookup lookup = lookUp.apply(name);
        switch (lookup.outcome()) {
            case WORKS -> worked();
            case FAILS -> failed(lookup.fault());
            case NO_STREAM_SERVED -> giveUp(lookup.fault(), "remove that key from the servers' configuration");
            // Without streams each name would stay in the cache for 72 hours, so don't ask again.
            case NO_STREAM_USED -> cache = DnsCache.OFF;
            case UNKNOWN -> failingSince = Optional.empty();
        }
    }

    /// Consul drops a name after 20 minutes without a lookup, and applications go on asking in an outage.
    private void keepNameInUse() {
        if (nameInUse.isPresent() && !clock.instant().isBefore(nameExpires)) {
            var _ = lookUp.apply(nameInUse.getAsLong());
            nameExpires = clock.instant().plus(NAME_LIFETIME);
        }
    }

    private void worked() {
        nameInUse = OptionalLong.of(name);
        failingSince = Optional.empty();
        hasTriedRestart = false;
        log.fixed(TOPIC, "lookups through the DNS cache work again");
        if (!clock.instant().isBefore(nameExpires)) {
            name++;
            nameExpires = clock.instant().plus(NAME_LIFETIME);
        }
    }

    private void failed(String fault) {
        if (failingSince.isEmpty()) {
            failingSince = Optional.of(clock.instant());
        }
        if (!isConfirmed(Duration.between(failingSince.get(), clock.instant()))) {
            return;
        }
        if (hasTriedRestart || !restarts.request(Remedy.SAME_COMMAND, fault)) {
            giveUp(fault + ", also after a restart", "see Consul's log for 'subscribe call failed'");
            return;
        }
        hasTriedRestart = true;
        failingSince = Optional.empty();
        log.warnOnce(TOPIC, "restarted", fault + ": restarting Consul");
    }

    private boolean isConfirmed(Duration failing) {
        if (failing.compareTo(PATIENCE) < 0) {
            return false;
        }
        return failing.compareTo(PATIENCE_WITH_NEW_NAMES) >= 0 || doNamesInUseFail();
    }

    /// Without a name in use, one that was never asked for takes its place. A new name is tried at once, whereas the
    /// failing name waits for its next attempt.
    private boolean doNamesInUseFail() {
        return lookUp.apply(nameInUse.orElse(0)).outcome() == Outcome.FAILS;
    }

    private void giveUp(String fault, String remedy) {
        if (cache == DnsCache.BY_USER) {
            log.warnOnce(TOPIC, remedy, fault + ": " + remedy + ", or turn dns_config.use_cache off");
            return;
        }
        if (restarts.requestWithout(AgentArguments.DNS_CACHE, fault)) {
            cache = DnsCache.OFF;
            log.warn(fault + ": restarting Consul without the cache, so DNS needs a server for each lookup until this"
                    + " container's next start; " + remedy);
        }
    }
}
