package consul.launcher.watch.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.agent.api.CachedLookup;
import consul.launcher.agent.api.CachedLookup.Outcome;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.testkit.RecordedControl;
import consul.launcher.testkit.RecordedLog;
import consul.launcher.watch.dispatch.ConsulPause;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DnsStreamPollTest {

    private static final List<String> RESTART = List.of("stop", "start");
    private static final String WITHOUT_CACHE = "start without -hcl=dns_config{use_cache=true}";

    private final RecordedControl control = new RecordedControl();
    private final RecordedLog log = new RecordedLog();
    private final List<Long> asked = new ArrayList<>();

    private Instant now = Instant.EPOCH;
    private boolean isReady = true;
    private ClientRestarts restarts;

    /// By the name's number.
    private LongFunction<Outcome> outcomes = _ -> Outcome.WORKS;

    @BeforeEach
    void countRestarts(@TempDir Path directory) {
        var pause = new ConsulPause(control, new LauncherFiles(directory), () -> now, log.log());
        restarts = new ClientRestarts(pause, () -> now, log.log());
    }

    @Test
    void leavesAWorkingClientAloneAndAsksForANewNameEveryFiveMinutes() {
        poll(watch(DnsCache.BY_LAUNCHER), 1200);

        assertEquals(List.of(), control.actions);
        assertEquals(4, Set.copyOf(asked).size());
    }

    @Test
    void restartsAClientWhoseNamesHaveAllFailedForHalfAMinute() {
        DnsStreamPoll watch = watch(DnsCache.BY_LAUNCHER);
        outcomes = _ -> Outcome.FAILS;

        poll(watch, 30);
        assertEquals(List.of(), control.actions);

        poll(watch, 5);
        assertEquals(RESTART, control.actions);
    }

    @Test
    void waitsFourMinutesWhileNamesInUseAreAnswered() {
        DnsStreamPoll watch = watch(DnsCache.BY_LAUNCHER);
        poll(watch, 300);
        outcomes = name -> asked.getFirst() == name ? Outcome.WORKS : Outcome.FAILS;

        poll(watch, 240);
        assertEquals(List.of(), control.actions);

        poll(watch, 10);
        assertEquals(RESTART, control.actions);
    }

    @Test
    void restartsNothingForFaultsThatPassOrThatHitAllLookups() {
        DnsStreamPoll watch = watch(DnsCache.BY_LAUNCHER);

        for (Outcome between : List.of(Outcome.WORKS, Outcome.UNKNOWN, Outcome.WORKS)) {
            outcomes = _ -> Outcome.FAILS;
            poll(watch, 25);
            outcomes = _ -> between;
            poll(watch, 600);
        }

        assertEquals(List.of(), control.actions);
    }

    @Test
    void keepsTheCachesAnswersThroughAnOutage() {
        DnsStreamPoll watch = watch(DnsCache.BY_LAUNCHER);
        outcomes = _ -> Outcome.FAILS;
        poll(watch, 25);

        isReady = false;
        poll(watch, 600);
        isReady = true;
        poll(watch, 25);

        assertEquals(List.of(), control.actions);
    }

    /// Consul drops a name after 20 minutes without a lookup, and applications go on asking for theirs.
    @Test
    void doesNotTakeNamesInUseForLostAfterALongOutage() {
        DnsStreamPoll watch = watch(DnsCache.BY_LAUNCHER);
        poll(watch, 5);
        var lastLookups = new HashMap<>(Map.of(asked.getFirst(), now));
        outcomes = name -> {
            boolean isCached =
                    now.isBefore(lastLookups.getOrDefault(name, Instant.MIN).plusSeconds(1200));
            lastLookups.computeIfPresent(name, (_, _) -> isCached ? now : Instant.MIN);
            return isCached ? Outcome.WORKS : Outcome.FAILS;
        };

        isReady = false;
        poll(watch, 3600);
        isReady = true;
        poll(watch, 180);

        assertEquals(List.of(), control.actions);
    }

    @Test
    void turnsTheCacheOffOnceIfARestartHasNotHelped() {
        outcomes = _ -> Outcome.FAILS;

        poll(watch(DnsCache.BY_LAUNCHER), 3600);

        assertEquals(List.of("stop", "start", "stop", WITHOUT_CACHE), control.actions);
        log.assertHas("also after a restart");
    }

    @Test
    void keepsTheCacheIfItHasWorkedBetweenTwoFaults() {
        DnsStreamPoll watch = watch(DnsCache.BY_LAUNCHER);

        for (int fault = 0; fault < 2; fault++) {
            outcomes = _ -> Outcome.FAILS;
            poll(watch, 35);
            outcomes = _ -> Outcome.WORKS;
            poll(watch, 5);
        }

        assertEquals(List.of("stop", "start", "stop", "start"), control.actions);
    }

    @Test
    void turnsTheCacheOffIfItFailsAgainSoonAfterEachRestart() {
        DnsStreamPoll watch = watch(DnsCache.BY_LAUNCHER);

        for (int fault = 0; fault < 100; fault++) {
            outcomes = _ -> Outcome.FAILS;
            poll(watch, 35);
            outcomes = _ -> Outcome.WORKS;
            poll(watch, 5);
        }

        assertEquals(15, Collections.frequency(control.actions, "start"));
        assertEquals(WITHOUT_CACHE, control.actions.getLast());
    }

    @Test
    void turnsTheCacheOffAtOnceIfAServerServesNoStreams() {
        outcomes = _ -> Outcome.NO_STREAM_SERVED;

        poll(watch(DnsCache.BY_LAUNCHER), 10);

        assertEquals(List.of("stop", WITHOUT_CACHE), control.actions);
    }

    @Test
    void restartsOnceAndThenOnlyWarnsIfTheCacheIsTheUsersOwn() {
        outcomes = _ -> Outcome.FAILS;

        poll(watch(DnsCache.BY_USER), 3600);

        assertEquals(RESTART, control.actions);
        log.assertHas("turn dns_config.use_cache off");
    }

    @Test
    void asksOnlyOnceWithoutStreamsAndNeverWithoutTheCache() {
        outcomes = _ -> Outcome.NO_STREAM_USED;

        poll(watch(DnsCache.OFF), 600);
        poll(watch(DnsCache.BY_LAUNCHER), 600);

        assertEquals(1, asked.size());
    }

    private DnsStreamPoll watch(DnsCache cache) {
        return new DnsStreamPoll(cache, this::lookUp, restarts, () -> now, log.log());
    }

    private CachedLookup lookUp(long name) {
        asked.add(name);
        return new CachedLookup(outcomes.apply(name), "the fault");
    }

    private void poll(DnsStreamPoll watch, int seconds) {
        for (int passed = 0; passed < seconds; passed += 5) {
            watch.poll(isReady);
            restarts.restartIfDue();
            now = now.plusSeconds(5);
        }
    }
}
