package consul.launcher.operator.task;

import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import consul.launcher.common.log.Log;
import consul.launcher.common.protocol.Message.Call;
import consul.launcher.common.protocol.Message.Reply;
import consul.launcher.common.protocol.Need;
import consul.launcher.common.protocol.Next;
import consul.launcher.common.protocol.Prerequisite.Observation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// One call from the launcher, with the notes that a task keeps from one operator process to the next.
public final class Step {

    private static final JsonMapper RECORDS =
            JsonMapper.builder().disable(MapperFeature.AUTO_DETECT_IS_GETTERS).build();

    /// The note of what was logged last for the current need.
    private static final String LOGGED = "logged";

    private final Call call;
    private final ObjectNode notes;
    private final Log log;
    private final List<Observation> observations = new ArrayList<>();

    public Step(Call call, Log log) {
        this.call = call;
        this.notes = call.notes().deepCopy();
        this.log = log;
        if (call.earlierCalls() == 0) {
            notes.remove(LOGGED);
        }
    }

    public Call call() {
        return call;
    }

    public Need need() {
        return call.need();
    }

    /// @param value of records, collections, texts and numbers
    public void remember(String name, Object value) {
        notes.set(name, RECORDS.valueToTree(value));
    }

    public <T> Optional<T> recall(String name, Class<T> type) {
        return notes.optional(name).map(note -> RECORDS.convertValue(note, type));
    }

    /// Logs a line, unless it is the one that this task logged last.
    public void info(String line) {
        info(line, line);
    }

    /// @param kind as in [#warn]
    public void info(String kind, String line) {
        logOnce(kind, () -> log.info(line));
    }

    /// @param kind the same for all lines that report the same problem, whatever times or request ids they contain
    public void warn(String kind, String line) {
        logOnce(kind, () -> log.warn(line));
    }

    /// After a success, so that the same failure is logged again.
    public void forgetLogged() {
        notes.remove(LOGGED);
    }

    /// Keeps what was seen of a protection's prerequisite, for the launcher.
    public void observe(Observation observation) {
        observations.add(observation);
    }

    public List<Observation> observations() {
        return List.copyOf(observations);
    }

    public Reply reply(Next next) {
        return new Reply(call.duty(), next, notes);
    }

    private void logOnce(String kind, Runnable write) {
        if (!notes.path(LOGGED).asText().equals(kind)) {
            notes.put(LOGGED, kind);
            write.run();
        }
    }
}
