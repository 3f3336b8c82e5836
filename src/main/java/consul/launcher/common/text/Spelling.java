package consul.launcher.common.text;

import java.util.Arrays;
import java.util.Collection;
import java.util.Optional;

/// Finds the name that was probably meant by a misspelt one.
public final class Spelling {

    private static final int MOST_ERRORS = 2;

    private Spelling() {}

    /// The name that differs from the word by the fewest typing errors; empty if none is close enough.
    ///
    /// @param ignored the length of a prefix that all names share, which doesn't count for their length
    public static Optional<String> closest(String word, Collection<String> names, int ignored) {
        for (int errors = 1; errors <= MOST_ERRORS; errors++) {
            for (String name : names) {
                boolean isAllowed = errors <= allowedErrors(name.length() - ignored);
                if (isAllowed && !name.equals(word) && differByAtMost(errors, word, name)) {
                    return Optional.of(name);
                }
            }
        }
        return Optional.empty();
    }

    private static int allowedErrors(int length) {
        if (length < 4) {
            return 0;
        }
        return length < 10 ? 1 : MOST_ERRORS;
    }

    /// An error is a character that is missing, added, replaced, or swapped with its neighbour.
    private static boolean differByAtMost(int errors, String a, String b) {
        if (Math.abs(a.length() - b.length()) > errors) {
            return false;
        }
        int first = Arrays.mismatch(a.toCharArray(), b.toCharArray());
        if (first < 0 || first == a.length() || first == b.length()) {
            return true;
        }
        if (errors == 0) {
            return false;
        }
        int next = first + 1;
        boolean isSwapped = a.regionMatches(first, b, next, 1) && a.regionMatches(next, b, first, 1);
        return differByAtMost(errors - 1, a.substring(first), b.substring(next))
                || differByAtMost(errors - 1, a.substring(next), b.substring(first))
                || differByAtMost(errors - 1, a.substring(next), b.substring(next))
                || (isSwapped && differByAtMost(errors - 1, a.substring(next + 1), b.substring(next + 1)));
    }
}
