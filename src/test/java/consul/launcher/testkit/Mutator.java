package consul.launcher.testkit;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;

/// Damages valid inputs at random. The same seed gives the same results.
public final class Mutator {

    /// About the most that Linux allows for one variable or argument.
    public static final int LONGEST = 130_000;

    private static final String SPECIAL = "\"'`\\{}[]<>=:,.-+*/#$@? \t\r\n019e\0\u00a0\u00ff\u0301\u2028\ufeff";

    private final SplittableRandom random;

    Mutator(long seed) {
        this.random = new SplittableRandom(seed);
    }

    public <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /// One of the samples, with up to four changes.
    public String text(List<String> samples) {
        StringBuilder text = new StringBuilder(oneOf(samples));
        for (int changes = random.nextInt(1, 5); changes > 0; changes--) {
            change(text, oneOf(samples));
        }
        return text.toString();
    }

    public byte[] bytes(byte[] sample) {
        String asText = new String(sample, StandardCharsets.ISO_8859_1);
        return text(List.of(asText)).getBytes(StandardCharsets.ISO_8859_1);
    }

    private void change(StringBuilder text, String other) {
        int start = random.nextInt(text.length() + 1);
        int end = Math.min(text.length(), start + random.nextInt(1, 1 << random.nextInt(1, 6)));
        char special = SPECIAL.charAt(random.nextInt(SPECIAL.length()));
        switch (random.nextInt(7)) {
            case 0 -> text.delete(start, end);
            case 1 -> text.setLength(start);
            case 2 -> text.insert(start, special);
            case 3 -> text.replace(start, start + 1, String.valueOf(special));
            case 4 -> text.replace(start, start + 1, Character.toString(random.nextInt(256)));
            case 5 -> text.insert(start, other.substring(random.nextInt(other.length() + 1)));
            default -> text.insert(start, repeated(text.substring(start, end)));
        }
    }

    /// Makes an input long or, if the part opens a bracket, deep.
    private String repeated(String part) {
        if (!part.isEmpty() && random.nextInt(10) == 0) {
            return part.repeat(LONGEST / part.length());
        }
        return part.repeat(random.nextInt(1, 120));
    }
}
