package consul.launcher.watch.protection;

import consul.launcher.common.log.Log;
import consul.launcher.common.protocol.Prerequisite.Observation;
import java.io.IOException;

/// Keeps the state of a supervised agent's protections while it runs. Logs each change, and saves the faults for
/// `status` and `doctor`. Thread-safe.
public final class ProtectionTracker {

    private final ProtectionSetup agent;
    private final FaultFile file;
    private final Log log;

    private volatile Observations observed;

    /// False after a failed write, as on a full disk. The next observation then tries again.
    private boolean isSaved;

    /// @param atStart the observations with which the protections were logged at the start
    public ProtectionTracker(ProtectionSetup agent, Observations atStart, FaultFile file, Log log) {
        this.agent = agent;
        this.observed = atStart;
        this.file = file;
        this.log = log.withoutRepetitions();
        save();
    }

    /// Doesn't log the cause of a fault: the code that made the observation does.
    public synchronized void add(Observation observation) {
        Observations before = observed;
        observed = observed.with(observation);
        if (isSaved && observed.faults().equals(before.faults())) {
            return;
        }
        save();
        String summary = current().summary();
        if (!summary.equals(ProtectionRules.decide(agent, before).summary())) {
            log.info(summary);
        }
    }

    /// Takes no lock, so that the status line goes on while [#add] waits for a stalled disk.
    public Protections current() {
        return ProtectionRules.decide(agent, observed);
    }

    private void save() {
        try {
            file.write(observed);
            isSaved = true;
        } catch (IOException e) {
            isSaved = false;
            log.warn("can't save for status and doctor which protections don't work: " + e.getMessage());
        }
    }
}
