package consul.launcher.drill.comparison;

import consul.launcher.drill.load.LockLoad;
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
    LONG_FREEZE_OLD_ANSWERS(Event.LONG_FREEZE, "old answers"),
    LONG_FREEZE_OVERWRITTEN(Event.LONG_FREEZE, "overwritten writes"),
    STALL_WRITE_GAP(Event.STALL, "seconds without a write"),
    STALL_LOST_LOCKS(Event.STALL, "locks lost, of " + LockLoad.HOLDERS),
    STALL_SLOWEST_READ(Event.STALL, "seconds of the slowest read"),
    STALL_OLD_ANSWERS(Event.STALL, "old answers"),
    STALL_OVERWRITTEN(Event.STALL, "overwritten writes"),
    UNKNOWN_DATACENTER_UNANSWERED(Event.SOUND, "unanswered DNS lookups in an unknown datacenter"),
    CHANGE_OLD_ANSWERS(Event.SOUND, "old HTTP answers right after a change, of " + ComparedRun.CHANGES),
    VANISH_LOST_LOCKS(Event.VANISH, "locks lost, of " + LockLoad.HOLDERS),
    VANISH_SLOWEST_READ(Event.VANISH, "seconds of the slowest read"),
    VANISH_OLD_ANSWERS(Event.VANISH, "old answers"),
    VANISH_OVERWRITTEN(Event.VANISH, "overwritten writes"),
    TUNED_VANISH_LOST_LOCKS(Event.TUNED_VANISH, "locks lost, of " + LockLoad.HOLDERS),
    TUNED_VANISH_SLOWEST_READ(Event.TUNED_VANISH, "seconds of the slowest read"),
    TUNED_VANISH_OLD_ANSWERS(Event.TUNED_VANISH, "old answers"),
    TUNED_VANISH_OVERWRITTEN(Event.TUNED_VANISH, "overwritten writes"),
    EACH_VANISH_OLD_ANSWERS(Event.EACH_VANISH, "old answers"),
    INTERRUPTION_OVERWRITTEN(Event.INTERRUPTION, "overwritten writes"),
    LOST_WRITES(Event.ALL, "lost writes"),
    FOREIGN_ANSWERS(Event.ALL, "answers with a foreign address");

    /// The figures of one fault of the leader.
    record Losses(Figure lostLocks, Figure slowestRead, Figure oldAnswers, Figure overwritten) {
        static final Losses LONG_FREEZE = new Losses(
                LONG_FREEZE_LOST_LOCKS, LONG_FREEZE_SLOWEST_READ, LONG_FREEZE_OLD_ANSWERS, LONG_FREEZE_OVERWRITTEN);
        static final Losses STALL =
                new Losses(STALL_LOST_LOCKS, STALL_SLOWEST_READ, STALL_OLD_ANSWERS, STALL_OVERWRITTEN);
        static final Losses VANISH =
                new Losses(VANISH_LOST_LOCKS, VANISH_SLOWEST_READ, VANISH_OLD_ANSWERS, VANISH_OVERWRITTEN);
        static final Losses TUNED_VANISH = new Losses(
                TUNED_VANISH_LOST_LOCKS, TUNED_VANISH_SLOWEST_READ, TUNED_VANISH_OLD_ANSWERS, TUNED_VANISH_OVERWRITTEN);
    }

    private enum Event {
        QUIET("quiet time"),
        SERVERS("the servers are deployed"),
        CLIENTS("the clients are deployed"),
        FREEZE("the leader freezes"),
        LONG_FREEZE("the leader freezes for a minute"),
        STALL("the leader's disk stalls for a minute"),
        SOUND("all servers work"),
        VANISH("the leader's network vanishes"),
        TUNED_VANISH("the same, with `tcp_retries2` on all agents"),
        EACH_VANISH("the network of each server vanishes in turn"),
        INTERRUPTION("servers are frozen or cut off for seconds"),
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
