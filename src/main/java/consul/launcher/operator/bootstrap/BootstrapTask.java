package consul.launcher.operator.bootstrap;

import consul.launcher.common.protocol.Next;
import consul.launcher.operator.evidence.RecoveryEvidence;
import consul.launcher.operator.task.Step;
import consul.launcher.operator.task.Task;
import java.io.IOException;
import java.time.InstantSource;

/// The deferred bootstrap of a server without quorum recovery. With recovery it is a part of the `QuorumTask`.
public final class BootstrapTask implements Task {

    private final BootstrapWatch watch;
    private final RecoveryEvidence evidence;
    private final InstantSource clock;

    private boolean opened;

    public BootstrapTask(BootstrapWatch watch, RecoveryEvidence evidence, InstantSource clock) {
        this.watch = watch;
        this.evidence = evidence;
        this.clock = clock;
    }

    @Override
    public Next run(Step step) {
        try {
            if (!opened) {
                evidence.ledger.load(clock.instant());
                opened = true;
            }
            watch.poll(step);
            return Next.NEXT_POLL;
        } catch (IOException e) {
            step.warn("files", "the bootstrap can't go on, which is tried again: " + e.getMessage());
            return new Next.Retry();
        }
    }
}
