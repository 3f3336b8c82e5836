package consul.launcher.testkit;

import static org.junit.jupiter.api.Assertions.assertTrue;

/// For tests of a poll that backs off.
public final class Requests {

    private Requests() {}

    /// Asserts that a request was repeated, but no more often than that.
    public static void assertRepeatedAtMost(long most, long asked) {
        assertTrue(asked > 2 && asked <= most, "asked " + asked + " times");
    }
}
