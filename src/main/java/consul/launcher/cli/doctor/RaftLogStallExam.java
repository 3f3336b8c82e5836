package consul.launcher.cli.doctor;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.common.time.Sleeper;
import consul.launcher.watch.raftlog.RaftLogStallProbe;
import consul.launcher.watch.raftlog.RaftLogStallProbe.Progress;
import java.time.Duration;
import java.time.InstantSource;

/// Checks that a server stores the leader's writes. A log that is behind is watched until it grows, or has stalled.
record RaftLogStallExam(RaftLogStallProbe probe, InstantSource clock, Sleeper sleeper, DoctorReport report) {

    private static final String TOPIC = "raft";
    private static final Duration PAUSE = Duration.ofSeconds(1);

    void run() {
        ApiAnswer<Progress> answer = watch();
        if (!(answer instanceof ApiAnswer.Ok(Progress progress))) {
            report.unchecked(TOPIC, "not known: " + answer.describe());
            return;
        }
        switch (progress) {
            case STORING -> report.ok(TOPIC, "this server stores the leader's writes");
            case RECEIVING, BEHIND ->
                report.unchecked(TOPIC, "not checked until this server has its data and its vote");
            case STALLED -> report.problem(TOPIC, RaftLogStallProbe.problem());
        }
    }

    private ApiAnswer<Progress> watch() {
        try {
            while (true) {
                ApiAnswer<Progress> answer = probe.observe(clock.instant());
                if (!(answer instanceof Ok(Progress progress)) || progress != Progress.BEHIND) {
                    return answer;
                }
                sleeper.sleep(PAUSE);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Ok<>(Progress.BEHIND);
        }
    }
}
