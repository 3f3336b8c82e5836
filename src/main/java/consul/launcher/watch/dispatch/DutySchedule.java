package consul.launcher.watch.dispatch;

import com.fasterxml.jackson.databind.JsonNode;
import consul.launcher.common.json.Json;
import consul.launcher.common.protocol.Duty;
import consul.launcher.common.protocol.Message.Call;
import consul.launcher.common.protocol.Message.Reply;
import consul.launcher.common.protocol.Need;
import consul.launcher.common.protocol.Next;
import consul.launcher.common.time.Durations;
import consul.launcher.watch.duty.AgentState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/// The operator's duties that are needed now, and when the next step of each is due. All waiting between two steps
/// happens here, not in the operator.
public final class DutySchedule {

    /// An idle operator keeps running if a duty is due within this time, such as the next heartbeat of a lifecycle
    /// hook.
    private static final Duration LONGEST_IDLE = Duration.ofSeconds(25);

    private static final Duration FIRST_RETRY_PAUSE = Duration.ofSeconds(5);
    private static final Duration FIRST_RESTART_PAUSE = Duration.ofSeconds(2);
    private static final Duration LONGEST_PAUSE = Duration.ofMinutes(1);

    private static final Instant NEVER = Instant.MAX;

    /// The progress of a duty for one need.
    private static final class Entry {
        final Need need;
        Instant due = Instant.MIN;
        int calls;
        int retries;
        /// Counted for each duty, so that a snapshot that crashes the operator doesn't delay a recovery.
        int crashes;

        Entry(Need need) {
            this.need = need;
        }

        boolean isDueSoon(Instant now) {
            return !due.isAfter(now.plus(LONGEST_IDLE));
        }
    }

    private final Map<Duty, Entry> needed = new EnumMap<>(Duty.class);
    /// The calls that have no reply yet. Their duty may no longer be needed.
    private final Map<Duty, Entry> running = new EnumMap<>(Duty.class);
    private final Map<Duty, JsonNode> notes = new EnumMap<>(Duty.class);

    /// Returns the calls that are due, and counts them as running.
    public List<Call> takeDue(Map<Duty, Need> needs, AgentState agentState) {
        needed.entrySet().removeIf(old -> !old.getValue().need.equals(needs.get(old.getKey())));
        needs.forEach((duty, need) -> needed.putIfAbsent(duty, new Entry(need)));

        List<Call> calls = new ArrayList<>();
        needed.forEach((duty, entry) -> {
            if (!running.containsKey(duty) && !agentState.now().isBefore(entry.due)) {
                JsonNode lastNotes = notes.getOrDefault(duty, Json.newObject());
                calls.add(new Call(duty, entry.need, entry.calls, agentState.logCompleteAt(), lastNotes));
                entry.calls++;
                running.put(duty, entry);
            }
        });
        return calls;
    }

    public void replied(Reply reply, Instant now) {
        Entry entry = running.remove(reply.duty());
        if (entry == null) {
            return;
        }
        notes.put(reply.duty(), reply.notes());
        entry.due = switch (reply.next()) {
            case Next.Done _ -> NEVER;
            case Next.After(Duration pause) -> now.plus(pause);
            case Next.Retry _ -> now.plus(Durations.backoff(FIRST_RETRY_PAUSE, LONGEST_PAUSE, entry.retries));
        };
        entry.retries = reply.next() instanceof Next.Retry ? entry.retries + 1 : 0;
        if (!entry.isDueSoon(now)) {
            entry.crashes = 0;
        }
    }

    /// Postpones the duties that the failed operator was working on. If there were none, postpones those that were due
    /// soon.
    ///
    /// @return the longest of their pauses
    public Duration operatorFailed(Instant now) {
        List<Entry> affected = new ArrayList<>(running.values());
        if (affected.isEmpty()) {
            affected.addAll(dueSoon(now));
        }
        running.clear();
        Duration longest = Duration.ZERO;
        for (Entry entry : affected) {
            Duration pause = Durations.backoff(FIRST_RESTART_PAUSE, LONGEST_PAUSE, entry.crashes);
            entry.crashes++;
            entry.due = now.plus(pause);
            longest = Collections.max(List.of(longest, pause));
        }
        return longest;
    }

    /// Whether the operator may end.
    public boolean isIdle(Instant now) {
        return running.isEmpty() && dueSoon(now).isEmpty();
    }

    public boolean isDone(Duty duty) {
        Entry entry = needed.get(duty);
        return entry != null && entry.due.equals(NEVER);
    }

    public boolean hasReplied(Duty duty) {
        return notes.containsKey(duty);
    }

    /// Whether the duty is needed, and no operator has finished a step of it, or failed at it.
    public boolean awaitsFirstTry(Duty duty) {
        Entry entry = needed.get(duty);
        return entry != null && entry.crashes == 0 && !hasReplied(duty);
    }

    private List<Entry> dueSoon(Instant now) {
        return needed.values().stream().filter(entry -> entry.isDueSoon(now)).toList();
    }
}
