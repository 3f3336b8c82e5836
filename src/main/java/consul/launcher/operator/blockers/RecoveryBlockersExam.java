package consul.launcher.operator.blockers;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.Deadline;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.agent.servers.Agents;
import consul.launcher.agent.servers.ConsulAgents;
import consul.launcher.agent.servers.ServerAnswers;
import consul.launcher.common.protocol.Prerequisite;
import consul.launcher.common.protocol.Prerequisite.Observation;
import consul.launcher.common.variable.Problem;
import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.aws.DescribeInstancesResult;
import consul.launcher.operator.aws.DescribeInstancesResult.Instances;
import consul.launcher.operator.ledger.RecoveryLedger;
import consul.launcher.operator.ledger.ServerInstances;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// The check of `doctor` and `status` whether a server or an instance would block a quorum recovery.
///
/// @param agents for the catalog, and for the tagged instances that gossip doesn't show
public record RecoveryBlockersExam(ServerAnswers answers, Agents agents, Deadline deadline) {

    public RecoveryBlockersExam(ConsulClient agent, ServerAnswers answers, Deadline deadline) {
        this(answers, new ConsulAgents(agent, agent::at), deadline);
    }

    /// No value if the local agent can't be asked, or if nothing was found and a server's answer is late.
    ///
    /// @param tagged EC2's list of the instances with the servers' tag
    public ApiAnswer<List<Problem>> problems(Supplier<DescribeInstancesResult> tagged) {
        return answers.self().then(self -> answers.members().then(all -> problems(self, all, tagged)));
    }

    /// As [#problems], for the state of the recovery.
    public ApiAnswer<Observation> observe(Supplier<DescribeInstancesResult> tagged) {
        String seen = "all live servers answer, and their EC2 instances are known";
        return problems(tagged).map(problems -> Prerequisite.SERVERS_ANSWER.holdsWithout(problems, seen));
    }

    private ApiAnswer<List<Problem>> problems(
            AgentReport self, List<Member> all, Supplier<DescribeInstancesResult> tagged) {
        List<Member> late = answers.late();
        List<Member> servers = all.stream()
                .filter(member -> member.isServer() && !late.contains(member))
                .toList();
        var survey = new ServerSurvey(self, servers, answers.reports());
        ApiAnswer<List<Problem>> gaps = gaps(survey);
        List<Problem> problems = new ArrayList<>();
        switch (gaps) {
            case Ok(List<Problem> found) -> problems.addAll(found);
            // The failure is the result, unless there is another problem.
            case Failed<?> _ -> {}
        }
        switch (tagged.get()) {
            case Instances found ->
                survey.instancesWithoutAgent(agents, found, all).ifPresent(problems::add);
            // The search by tag is a prerequisite of its own, whose failure `doctor` and the launcher report.
            case AwsFailure _ -> {}
        }
        if (!problems.isEmpty()) {
            return new ApiAnswer.Ok<>(problems);
        }
        if (late.isEmpty()) {
            return gaps;
        }
        String names = late.stream().map(Member::name).sorted().collect(Collectors.joining(", "));
        return new ApiAnswer.Unreachable<>("no answer in time from " + names, /* sent= */ true);
    }

    /// The catalog is asked for the instance of each server that hasn't answered.
    private ApiAnswer<List<Problem>> gaps(ServerSurvey survey) {
        Supplier<ApiAnswer<List<Problem>>> search = () -> {
            RecoveryLedger ledger = new ServerInstances()
                    .learn(RecoveryLedger.EMPTY, survey.members(), survey.answers(), agents::registeredInstance);
            return new ApiAnswer.Ok<>(survey.gaps(ledger).problems());
        };
        return deadline.ask(search).join();
    }
}
