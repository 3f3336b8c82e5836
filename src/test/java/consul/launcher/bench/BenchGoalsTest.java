package consul.launcher.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

/// Which goals of a benchmark reach docs/internals/benchmarks.md.
final class BenchGoalsTest {

    private static final String REACHED = Main.goal("ratio", 4, 5, "");
    private static final String MISSED = Main.goal("resident", 67.5, 60, " MB");

    @Test
    void keepsOnlyTheMissedGoals() {
        assertEquals(MISSED, Main.withoutReachedGoals(REACHED + MISSED + REACHED));
    }

    @Test
    void leavesOneBlankLineWhereAllGoalsAreReached() {
        assertEquals("| table |\n\nMeasured.\n", Main.withoutReachedGoals("| table |\n\n" + REACHED + "\nMeasured.\n"));
    }
}
