package consul.launcher.cli.doctor;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.command.ConfiguredAgent;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.watch.status.MinQuorum;

/// Checks the cluster's [MinQuorum].
record AutopilotExam(ConsulClient agent, DoctorReport report) {

    private static final String TOPIC = "autopilot";

    /// @param size how many servers the cluster should have
    /// @param explicit the server's own settings, which may ask for a lower value
    void run(int size, ExplicitSettings explicit) {
        ApiAnswer<Long> answer = agent.minQuorum();
        if (!(answer instanceof ApiAnswer.Ok(Long actual))) {
            report.unchecked(TOPIC, "min_quorum can't be read: " + answer.describe());
            return;
        }
        int wanted = Math.min(size, explicit.minQuorum().orElse(size));
        String remedy = MinQuorum.remedy(wanted);
        MinQuorum minQuorum = new MinQuorum(actual, size);
        String found = minQuorum.describe();
        if (minQuorum.isTooHigh()) {
            report.problem(TOPIC, found, remedy);
        } else if (actual < wanted && size >= ConfiguredAgent.SMALLEST_REDUNDANT_CLUSTER) {
            report.warning(TOPIC, found + ", so a server that is cut off for seconds loses its vote", remedy);
        } else {
            report.ok(TOPIC, found);
        }
    }
}
