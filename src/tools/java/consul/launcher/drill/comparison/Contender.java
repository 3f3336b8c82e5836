package consul.launcher.drill.comparison;

/// An entrypoint with its settings: one column of the comparison.
enum Contender {
    DEFAULT_SCRIPT("script, Consul's defaults"),
    /// With each setting that the launcher derives from the templates' variables.
    TUNED_SCRIPT("script, tuned"),
    /// The same, and its servers leave at each stop.
    LEAVING_SCRIPT("script, tuned, `leave_on_terminate`"),
    /// With the templates' variables.
    LAUNCHER("launcher");

    private final String label;

    Contender(String label) {
        this.label = label;
    }

    String label() {
        return label;
    }
}
