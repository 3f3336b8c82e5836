package consul.launcher.watch.status;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.Deadline;
import consul.launcher.agent.api.HttpRestriction;
import consul.launcher.agent.api.StateClient;
import consul.launcher.common.time.Backoff;
import consul.launcher.common.time.SteadyClock;
import consul.launcher.watch.health.Readiness;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Finds out whether a write goes through raft in time. No read shows that: a leader whose disk stalls keeps sending
/// heartbeats, and answers reads from memory. The result is only reported, and nothing acts on it. For one thread.
///
/// Consul keeps the connection of a write that hangs, even after the caller has closed it. So a later call waits for
/// the write that is still open, and sends no other.
public final class WriteProbe {
    /// A leader that leaves a request unanswered for this long counts as no leader. One that is only busy answers
    /// sooner.
    public static final Duration PATIENCE = Duration.ofSeconds(15);

    /// How long a write stays open. It has an end in case Consul has lost the write.
    private static final Duration WRITE_TIMEOUT = Duration.ofHours(1);

    /// A failed write is repeated, since elections and handovers fail writes too. Consul logs each failure.
    private static final int ATTEMPTS = 5;

    private static final WriteResult UNKNOWN_TOKEN = new WriteResult.NotChecked("the agent doesn't know the token");

    private static final Map<HttpRestriction, WriteResult> RESTRICTED = Map.of(
            HttpRestriction.WRITES, new WriteResult.NotChecked(HttpRestriction.WRITES.cause()),
            HttpRestriction.ENDPOINT, new WriteResult.NotChecked(HttpRestriction.ENDPOINT.cause()));

    /// @param leader the one that the agent named when the write was sent
    /// @param result empty if the write has failed
    private record Write(String leader, CompletableFuture<Optional<WriteResult>> result) {
        boolean hasFailed() {
            return result.isDone() && result.join().isEmpty();
        }

        /// After a failure it waits for the whole time too, which spaces the attempts.
        boolean isAnsweredWithin(Duration time) {
            var isAnswered = new CompletableFuture<Boolean>();
            var _ = result.thenAccept(answer -> answer.ifPresent(_ -> isAnswered.complete(true)));
            return isAnswered
                    .completeOnTimeout(false, time.toNanos(), TimeUnit.NANOSECONDS)
                    .join();
        }
    }

    private final ConsulClient agent;
    private final Duration patience;
    private final Duration pause;
    private final InstantSource clock;
    private final Backoff backoff = Backoff.afterDenials();

    private WriteResult lastForbidden = UNKNOWN_TOKEN;

    private Write write = new Write("", CompletableFuture.completedFuture(Optional.empty()));

    public WriteProbe(ConsulClient agent) {
        this(agent, PATIENCE, SteadyClock.start());
    }

    WriteProbe(ConsulClient agent, Duration patience, InstantSource clock) {
        this.agent = agent;
        this.patience = patience;
        this.pause = patience.dividedBy(ATTEMPTS);
        this.clock = clock;
    }

    /// Waits for up to [#PATIENCE].
    ///
    /// @param leader the raft address that the agent has just named; empty if it has named none
    public WriteResult ask(String leader) {
        return ask(leader, new Deadline(patience));
    }

    /// As above, until the deadline. With a shorter limit than [#PATIENCE], a missing answer is only late.
    public WriteResult ask(String leader, Deadline deadline) {
        if (leader.isEmpty()) {
            return new WriteResult.NoLeader();
        }
        var read = deadline.ask(() -> agent.readFromLeader(deadline.requestTimeout()));
        WriteResult result = backoff.isPaused(clock.instant()) ? lastForbidden : noted(awaitWrite(leader, deadline));
        return switch (result) {
            case WriteResult.Committed _, WriteResult.Late _, WriteResult.NoLeader _, WriteResult.NoRead _ -> result;
            case WriteResult.NotChecked _ -> failureOf(read.join(), deadline).orElse(result);
            case WriteResult.NoWrite _ -> failureOf(read.join(), deadline).orElse(ifPatient(result, deadline));
        };
    }

    private WriteResult noted(WriteResult result) {
        if (result.equals(UNKNOWN_TOKEN) || RESTRICTED.containsValue(result)) {
            lastForbidden = result;
            backoff.failed(clock.instant());
        } else {
            backoff.reset();
        }
        return result;
    }

    private Optional<WriteResult> failureOf(ApiAnswer<String> read, Deadline deadline) {
        if (Readiness.reachesLeader(read)) {
            return Optional.empty();
        }
        var failure = new WriteResult.NoRead();
        return Optional.of(read.isLate() ? ifPatient(failure, deadline) : failure);
    }

    private WriteResult ifPatient(WriteResult outage, Deadline deadline) {
        return deadline.limit().compareTo(patience) < 0 ? new WriteResult.Late() : outage;
    }

    /// Sends another write after a failure, and to each new leader.
    private WriteResult awaitWrite(String firstLeader, Deadline deadline) {
        if (write.result().isDone() || !write.leader().equals(firstLeader)) {
            sendTo(firstLeader);
        }
        var repetitions = new Deadline(patience);
        String leader = firstLeader;
        while (!write.isAnsweredWithin(Collections.min(List.of(pause, deadline.left())))) {
            if (deadline.hasPassed() || (repetitions.hasPassed() && write.hasFailed())) {
                return unanswered(firstLeader, leader);
            }
            leader = leaderAfter(leader, deadline);
            boolean needsAnother = write.hasFailed() || !write.leader().equals(leader);
            if (needsAnother && !leader.isEmpty()) {
                sendTo(leader);
            }
        }
        return write.result().join().orElseThrow();
    }

    private static WriteResult unanswered(String firstLeader, String lastLeader) {
        if (lastLeader.isEmpty()) {
            return new WriteResult.NoLeader();
        }
        return lastLeader.equals(firstLeader) ? new WriteResult.NoWrite() : new WriteResult.Late();
    }

    private void sendTo(String leader) {
        write = new Write(leader, Deadline.inBackground(this::send));
    }

    private String leaderAfter(String known, Deadline deadline) {
        return switch (deadline.ask(agent::leader).join()) {
            case Ok(String named) -> named;
            case Failed<?> failure when failure.isLate() -> known;
            // An agent that has ended takes no write either.
            case Failed<?> _ -> "";
        };
    }

    private Optional<WriteResult> send() {
        return switch (new StateClient(agent).writeNothing(WRITE_TIMEOUT)) {
            case Ok(Boolean mayWrite) ->
                Optional.of(mayWrite ? new WriteResult.Committed() : WriteResult.NotChecked.DENIED);
            case ApiAnswer.Denied<?> denial ->
                Optional.of(denial.restriction().map(RESTRICTED::get).orElse(UNKNOWN_TOKEN));
            case Failed<?> failure
            when failure.isForbiddenOnSocket() -> Optional.ofNullable(RESTRICTED.get(HttpRestriction.WRITES));
            case Failed<?> failure
            when !Readiness.reachesLeader(failure) || failure.exceedsConnectionLimit() -> Optional.empty();
            case Failed<?> failure -> Optional.of(new WriteResult.NotChecked(failure.describe()));
        };
    }
}
