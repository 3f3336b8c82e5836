package consul.launcher.common.text;

import java.util.List;

/// Lists of names in messages.
public final class Names {

    private Names() {}

    /// The first names and a count of the others, such as `a, b and 7 more`.
    public static String first(int most, List<String> names) {
        if (names.size() <= most) {
            return String.join(", ", names);
        }
        return String.join(", ", names.subList(0, most)) + " and " + (names.size() - most) + " more";
    }
}
