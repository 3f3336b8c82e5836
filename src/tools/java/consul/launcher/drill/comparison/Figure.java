package consul.launcher.drill.comparison;

import java.util.Locale;

/// Something that is measured: one row of the comparison.
enum Figure {
    QUIET_WRONG_ANSWERS(Event.QUIET, "failed, short or empty answers"),

    SERVERS_WRITE_GAP(Event.SERVERS, "seconds without a write"),
    SERVERS_FAILED_WRITES(Event.SERVERS, "failed writes"),
    SERVERS_FAILED_LOOKUPS(Event.SERVERS, "failed lookups"),
    SERVERS_FAILED_AT_RESOLVER(Event.SERVERS, "failed lookups at the resolver"),
    SERVERS_INCOMPLETE(Event.SERVERS, "short or empty answers"),
    SERVERS_DURATION(Event.SERVERS, "seconds in all"),
    SERVERS_FEWEST_VOTERS(Event.SERVERS, "fewest voters"),

    CLIENTS_WITHOUT_API(Event.CLIENTS, "seconds without the local API"),
    CLIENTS_FAILED_DNS(Event.CLIENTS, "failed lookups at port 8600"),
    CLIENTS_FAILED_HTTP(Event.CLIENTS, "failed HTTP lookups"),
    CLIENTS_FAILED_AT_RESOLVER(Event.CLIENTS, "failed lookups at the resolver"),
    CLIENTS_INCOMPLETE_AT_RESOLVER(Event.CLIENTS, "short or empty answers at the resolver"),

    FREEZE_WRITE_GAP(Event.FREEZE, "seconds without a write"),

    LONG_FREEZE_LOST_LOCKS(Event.LONG_FREEZE, "locks lost, of " + LockLoad.HOLDERS),
    LONG_FREEZE_SLOWEST_READ(Event.LONG_FREEZE, "seconds of the slowest read"),

    STALL_WRITE_GAP(Event.STALL, "seconds without a write"),
    STALL_LOST_LOCKS(Event.STALL, "locks lost, of " + LockLoad.HOLDERS),
    STALL_SLOWEST_READ(Event.STALL, "seconds of the slowest read"),

    LOST_WRITES(Event.ALL, "lost writes"),
    FOREIGN_ANSWERS(Event.ALL, "answers with a foreign address");

    private enum Event {
        QUIET("quiet time"),
        SERVERS("the servers are deployed"),
        CLIENTS("the clients are deployed"),
        FREEZE("the leader freezes"),
        LONG_FREEZE("the leader freezes for a minute"),
        STALL("the leader's disk stalls for a minute"),
        ALL("all events");

        private final String label;

        Event(String label) {
            this.label = label;
        }
    }

    private final Event event;
    private final String label;

    Figure(Event event, String label) {
        this.event = event;
        this.label = label;
    }

    String event() {
        return event.label;
    }

    String label() {
        return label;
    }

    String fullLabel() {
        return event.label + ", " + label;
    }

    /// A time with one decimal, and a count with none.
    String format(double value) {
        return String.format(Locale.ROOT, label.startsWith("seconds") ? "%.1f" : "%.0f", value);
    }
}
