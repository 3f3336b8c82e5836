package consul.launcher.start.launch;

import consul.launcher.agent.command.AgentRole;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.agent.config.LeaveSignals;
import consul.launcher.common.log.Log;
import consul.launcher.start.plan.LaunchPlan;

/// Logs that exit code 1 is normal when Consul stops without leaving its cluster.
record StopNote(LaunchPlan plan, Log log) {

    /// @param signal the signal that stopped Consul; an empty string if Consul exited by itself
    void write(String signal, int exitCode) {
        if (signal.isEmpty() || exitCode != 1 || !plan.keepsData()) {
            return;
        }
        // The launcher must end with Consul's exit code, whatever fails here.
        log.guard("explaining the stop", () -> {
            if (staysOn(signal)) {
                log.info("Consul has stopped on " + signal + " without leaving, so this agent stays a member of its"
                        + " cluster; exit code 1 is normal for that");
            }
        });
    }

    /// Whether Consul, by its own settings, stays in the cluster on this signal. An agent that should leave exits with
    /// 1 only if the leave has failed.
    private boolean staysOn(String signal) {
        boolean isServer = plan.role().orElseThrow() == AgentRole.SERVER;
        ExplicitSettings settings = ExplicitSettings.of(plan.agentArguments());
        return !LeaveSignals.of(settings, isServer).contains(signal);
    }
}
