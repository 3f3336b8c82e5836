package consul.launcher.cli.doctor;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.Deadline;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.command.AgentRole;
import consul.launcher.agent.servers.VoterProgress;
import consul.launcher.agent.servers.Voters;
import consul.launcher.common.log.Docs;
import consul.launcher.watch.status.WriteOutage;
import consul.launcher.watch.status.WriteProbe;
import consul.launcher.watch.status.WriteResult;
import java.time.Duration;
import java.util.List;

/// Checks that the cluster takes a write.
final class WriteExam {
    private static final String TOPIC = "writes";
    private static final String RUNBOOK = "see " + Docs.runbook(WriteOutage.SECTION);

    /// Enough for a write to reach the servers' disks.
    private static final Duration HEAD_START = Duration.ofSeconds(2);

    private final ConsulClient agent;
    private final WriteProbe probe;
    private final DoctorReport report;
    private WriteResult early = new WriteResult.Late();

    WriteExam(ConsulClient agent, DoctorReport report) {
        this.agent = agent;
        this.probe = new WriteProbe(agent);
        this.report = report;
    }

    /// Sends the write ahead of [#run], for the [DiskExam]: an idle Consul doesn't wait for its stalled disk.
    void begin() {
        var deadline = new Deadline(HEAD_START);
        early = switch (deadline.ask(agent::leader).join()) {
            case Ok(String leader) -> probe.ask(leader, deadline);
            case Failed<?> _ -> new WriteResult.Late();
        };
    }

    WriteResult run(AgentRole role) {
        return switch (agent.leader()) {
            case Ok(String leader) -> report(early.works() ? early : probe.ask(leader), leader, role);
            case Failed<?> failure -> {
                var unchecked = new WriteResult.NotChecked(failure.describe());
                report.unchecked(TOPIC, unchecked.describe());
                yield unchecked;
            }
        };
    }

    private WriteResult report(WriteResult result, String leader, AgentRole role) {
        switch (role == AgentRole.CLIENT ? result.onClient() : result) {
            case WriteResult.Committed _ -> report.ok(TOPIC, "a write goes through raft");
            case WriteResult.NotChecked write -> report.unchecked(TOPIC, write.describe());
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
        var outage = new WriteOutage(leader, Voters.of(voters));
        report.problem(TOPIC, outage.describe(), outage.firstStep() + "; " + RUNBOOK);
    }

    private String nameOf(String leader) {
        return switch (agent.servers()) {
            case Ok(List<Member> servers) -> Member.nameAt(leader, servers);
            case Failed<?> _ -> leader;
        };
    }
}
