package consul.launcher.operator.recovery;

import consul.launcher.consul.AgentReport;
import consul.launcher.consul.Agents;
import consul.launcher.consul.ApiAnswer;
import consul.launcher.consul.Member;
import consul.launcher.variable.Problem;
import java.util.List;

/// The check of `doctor` whether a server of this cluster would block a quorum recovery.
public record CoverageExam(Agents agents) {

    /// No value if the own agent can't be asked.
    public ApiAnswer<List<Problem>> problems() {
        return agents.self().then(self -> agents.members().then(all -> new ApiAnswer.Ok<>(problems(self, all))));
    }

    private List<Problem> problems(AgentReport self, List<Member> all) {
        List<Member> servers = all.stream().filter(Member::isServer).toList();
        ServerSurvey survey = ServerSurvey.take(agents, self, servers);
        RecoveryLedger ledger = new ServerInstances()
                .learn(RecoveryLedger.EMPTY, servers, survey.answers(), agents::registeredInstance);
        return survey.gaps(ledger).problems();
    }
}
