package consul.launcher.testkit;

import consul.launcher.agent.servers.VoterProgress;
import consul.launcher.agent.servers.Voters;
import consul.launcher.agent.servers.Voters.State;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/// Inputs for the code that counts voters.
public final class TestVoters {

    private static final Map<Character, State> STATES = Map.of('+', State.WORKS, 's', State.STALLED);

    private TestVoters() {}

    /// `+` is a voter that works, `s` a stalled one, `-` an unhealthy one, and `o` a server without a vote. Each id is
    /// the position.
    public static Voters of(String servers) {
        return new Voters(IntStream.range(0, servers.length())
                .filter(i -> servers.charAt(i) != 'o')
                .mapToObj(i ->
                        new Voters.Voter("" + i, "i-" + i, STATES.getOrDefault(servers.charAt(i), State.UNHEALTHY)))
                .toList());
    }

    /// The rule with a clock that only its own pauses move.
    public static VoterProgress progress() {
        var nanos = new AtomicLong();
        return new VoterProgress(nanos::get, pause -> nanos.addAndGet(pause.toNanos()));
    }
}
