package consul.launcher.testkit;

import java.time.Instant;
import org.junit.jupiter.api.function.ThrowingConsumer;

/// Gives a parser one mutated input for each seed, and fails if it throws or hangs. By default the seeds are always the
/// same. CONTRIBUTING.md says how to try more.
public final class Fuzzer {

    private static final long FIRST_SEED = Long.getLong("fuzz.seed", 1);
    private static final int CASES = Integer.getInteger("fuzz.cases", 1_000);
    private static final int SECONDS = Integer.getInteger("fuzz.seconds", 0);

    /// How many inputs share a thread. Starting one takes longer than most inputs do.
    private static final int BATCH = Math.min(CASES, 100);

    private final ThrowingConsumer<Mutator> parser;
    private volatile long seed;

    private Fuzzer(ThrowingConsumer<Mutator> parser) {
        this.parser = parser;
    }

    /// @param parser takes an input from the mutator, parses it, and catches the refusals that it expects
    public static void run(String name, ThrowingConsumer<Mutator> parser) {
        Fuzzer fuzzer = new Fuzzer(parser);
        Instant end = Instant.now().plusSeconds(SECONDS);
        long inputs = 0;
        while (inputs < CASES || Instant.now().isBefore(end)) {
            fuzzer.runBatch(FIRST_SEED + inputs);
            inputs += BATCH;
        }
        if (SECONDS > 0) {
            System.out.println("fuzzed " + name + " with " + inputs + " inputs");
        }
    }

    private void runBatch(long first) {
        try {
            SmallStack.run(() -> {
                for (int i = 0; i < BATCH; i++) {
                    seed = first + i;
                    parser.accept(new Mutator(seed));
                }
            });
        } catch (AssertionError e) {
            throw new AssertionError("-Dfuzz.seed=" + seed + " -Dfuzz.cases=1 shows it again: " + e.getMessage(), e);
        }
    }
}
