package consul.launcher.common.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertThrows;

import consul.launcher.testkit.RecordedLog;
import java.util.List;
import java.util.NoSuchElementException;
import org.junit.jupiter.api.Test;

class LogTest {

    private final RecordedLog written = new RecordedLog();
    private final Log log = written.log();

    @Test
    void alignsTheMessagesOfAllLevels() {
        log.info("a");
        log.warn("b");
        log.error("c");
        assertEquals("""
                [INFO]  launcher: a
                [WARN]  launcher: b
                [ERROR] launcher: c
                """, written.toString());
    }

    @Test
    void showsABugsCausesAndOurFramesWithLineNumbers() {
        log.guard("testing", () -> {
            throw new IllegalStateException(
                    assertThrows(NoSuchElementException.class, () -> List.of().getFirst()));
        });

        String frame = " at .*LogTest\\.java:\\d+.*";
        assertLinesMatch(
                List.of(".*IllegalStateException" + frame + "caused by java.util.NoSuchElementException" + frame),
                written.toString().lines().toList());
    }

    @Test
    void showsNoMessageOfABugThatMayQuoteASecret() {
        log.bug("testing", new IllegalStateException(new NumberFormatException("For input string: hunter2")));

        written.assertHas("NumberFormatException");
        assertFalse(written.has("hunter2"), written::toString);
    }

    @Test
    void keepsAnEventOnOneLineWhateverIsInIt() {
        log.info("a\nb\u001b[31m\rc");
        assertEquals("[INFO]  launcher: a\\nb<U+001B>[31m<U+000D>c\n", written.toString());
    }
}
