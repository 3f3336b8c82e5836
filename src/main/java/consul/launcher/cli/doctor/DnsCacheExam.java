package consul.launcher.cli.doctor;

import consul.launcher.agent.api.CachedLookup;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.common.variable.Problem;
import java.time.Instant;

/// Checks that the agent's DNS cache can look up a name that it doesn't have yet.
///
/// @param isCacheOn false for an agent that should have the cache, but runs without it
record DnsCacheExam(ConsulClient agent, boolean isCacheOn, DoctorReport report) {

    private static final String TOPIC = "dns";

    void run() {
        CachedLookup lookup = CachedLookup.of(agent, Instant.now().toEpochMilli());
        switch (lookup.outcome()) {
            case WORKS -> reportWorking();
            case NO_STREAM_SERVED ->
                reportFault(new Problem(lookup.fault(), "remove that key from the servers' configuration"));
            case FAILS ->
                reportFault(new Problem(
                        lookup.fault(), "see Consul's log for 'subscribe call failed', and restart this agent"));
            case NO_STREAM_USED, UNKNOWN -> {}
        }
    }

    private void reportWorking() {
        if (isCacheOn) {
            report.ok(TOPIC, "lookups through the cache work");
        } else {
            report.warning(TOPIC, "this agent runs without the DNS cache of CONSUL_STALE_LOOKUPS: its log says why");
        }
    }

    private void reportFault(Problem problem) {
        if (isCacheOn) {
            report.problem(TOPIC, problem);
        } else {
            report.warning(TOPIC, "this agent runs without its DNS cache, since " + problem.what(), problem.remedy());
        }
    }
}
