package consul.launcher.watch.status;

/// Autopilot's `min_quorum` in a running cluster. Only a cluster's first leader takes it from its configuration, so it
/// is outdated after an upgrade, a change of the cluster's size, or a restore.
///
/// @param size how many servers the cluster should have
public record MinQuorum(long value, int size) {
    public boolean isTooHigh() {
        return value > size;
    }

    public String describe() {
        String found = "min_quorum is " + value + " in a cluster of " + size;
        return isTooHigh() ? found + ", so a dead server stays a voter beside its replacement" : found;
    }

    public static String remedy(int wanted) {
        return "run 'consul operator autopilot set-config -min-quorum=" + wanted
                + "' with a token that has operator = \"write\"";
    }
}
