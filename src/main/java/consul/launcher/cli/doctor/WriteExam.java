package consul.launcher.cli.doctor;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.api.VoterProgress;
import consul.launcher.agent.api.Voters;
import consul.launcher.common.log.Docs;
import consul.launcher.watch.status.WriteOutage;
import consul.launcher.watch.status.WriteProbe;
import consul.launcher.watch.status.WriteResult;
import java.util.List;

/// Checks that the cluster takes a write.
public record WriteExam(ConsulClient agent, DoctorReport report) {
    private static final String TOPIC = "writes";
    private static final String RUNBOOK = "see " + Docs.runbook(WriteOutage.SECTION);

    public WriteResult run() {
        String leader = agent.leader().toOptional().orElse("");
        WriteResult result = new WriteProbe(agent).ask(leader);
        switch (result) {
            case WriteResult.Committed _ -> report.ok(TOPIC, "a write goes through raft");
            case WriteResult.NotChecked write -> report.skipped(TOPIC, write.describe());
            case WriteResult.Late _ -> report.warning(TOPIC, "not known, since the leader has changed", "ask again");
            case WriteResult.NoLeader _ ->
                report.problem(TOPIC, "the agent names no leader", "see " + Docs.runbook("no-leader"));
            case WriteResult.NoRead _ ->
                report.problem(TOPIC, "the leader " + nameOf(leader) + " answers no read", RUNBOOK);
            case WriteResult.NoWrite _ -> reportOutage(nameOf(leader));
        }
        return result;
    }

    private void reportOutage(String leader) {
        ApiAnswer<Voters> voters = new VoterProgress().judge(agent, /* mayWait= */ () -> true);
        var outage = new WriteOutage(leader, voters.toOptional().orElse(Voters.UNKNOWN));
        report.problem(TOPIC, outage.describe(), outage.firstStep() + "; " + RUNBOOK);
    }

    private String nameOf(String leader) {
        return Member.nameAt(leader, agent.servers().toOptional().orElse(List.of()));
    }
}
