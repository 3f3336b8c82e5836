package consul.launcher.operator.recovery;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.common.protocol.Message.Call;
import consul.launcher.common.protocol.Next;
import consul.launcher.common.text.InstanceId;
import consul.launcher.common.time.Durations;
import consul.launcher.common.variable.Problem;
import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.aws.DescribeInstancesResult.Instances;
import consul.launcher.operator.blockers.BlockingInstances;
import consul.launcher.operator.blockers.RecoveryBlockers;
import consul.launcher.operator.blockers.RecoveryBlockersLog;
import consul.launcher.operator.blockers.ServerSurvey;
import consul.launcher.operator.cluster.LocalAgentAnswers;
import consul.launcher.operator.evidence.RecoveryEvidence;
import consul.launcher.operator.ledger.LedgerFile;
import consul.launcher.operator.ledger.RecoveryLedger;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Learns, while the cluster has a leader, what a recovery can't find out later: which instance each server runs on,
/// and which instances were terminated, since EC2 forgets them after an hour.
record RecoveryPreparation(
        RecoveryContext context,
        RecoveryEvidence evidence,
        RecoveryPlanVerifier verifier,
        RecoveryBlockersLog blockersLog) {

    private static final Duration FIRST_PROOF_PAUSE = Duration.ofSeconds(5);
    private static final Duration LONGEST_PROOF_PAUSE = Duration.ofMinutes(1);

    private static final Duration FIRST_SURVEY_PAUSE = Duration.ofSeconds(10);
    private static final Duration LONGEST_SURVEY_PAUSE = Duration.ofMinutes(5);

    /// Consul logs each refusal as an error.
    private static final Duration DENIED_PAUSE = Duration.ofMinutes(2);
    /// Short enough that the launcher keeps this process running, since only this process has the unsaved ledger.
    private static final Duration UNSAVED_PAUSE = Duration.ofSeconds(20);

    /// The agents of new instances have started by then.
    static final Duration BOOT_TIME = Duration.ofMinutes(5);

    /// How long after a change of the servers a failed search is repeated. A server may have no route to EC2 at all.
    private static final Duration PATIENCE_WITH_EC2 = Duration.ofMinutes(15);

    /// @param call for the last change of the servers
    Next run(Call call) throws IOException {
        Next next = learn(call.earlierCalls(), call.need().since());
        return evidence.ledger.isSaved() ? next : new Next.After(UNSAVED_PAUSE);
    }

    private Next learn(int earlierRuns, Instant changedAt) throws IOException {
        if (context.instanceId().isPresent()) {
            context.files().adopt(context.instanceId().get());
        }
        LocalAgentAnswers own = evidence.askLocalAgent();
        if (!(own.self() instanceof ApiAnswer.Ok(AgentReport self))) {
            learnInstances(own, List.of());
            return own.refusals().isEmpty() ? new Next.Retry() : new Next.After(DENIED_PAUSE);
        }
        Duration sinceChange = Duration.between(changedAt, context.now());
        ServerSurvey survey = ServerSurvey.take(context.agents(), self, own.servers());
        learnInstances(own, survey.answers());
        verifier.verifyInterruptedPlan(self);

        // Without a tag there is no recovery, whatever the servers report.
        boolean hasTag = context.settings().tag().isPresent();
        RecoveryBlockers gaps = hasTag ? survey.gaps(evidence.ledger.get()) : RecoveryBlockers.NONE;
        blockersLog.update(gaps, sinceChange);

        if (own.servers().stream().anyMatch(this::mayHaveUnprovenDeath)) {
            new BlockingInstances(new Instances(evidence.gather().ec2().namedByTag()))
                    .stopped()
                    .ifPresent(blockersLog::warnOfInstances);
            return new Next.After(Durations.backoff(FIRST_PROOF_PAUSE, LONGEST_PROOF_PAUSE, earlierRuns));
        }

        if (evidence.ledger.get().completeAt().isEmpty() && gaps.silent().isEmpty()) {
            // The launcher passes that time after its second poll. Only the ledger keeps it through a power failure.
            return new Next.After(Durations.backoff(Duration.ofMillis(500), LONGEST_SURVEY_PAUSE, earlierRuns));
        }
        if (gaps.equals(RecoveryBlockers.NONE)) {
            return hasTag ? checkTaggedInstances(own, survey, changedAt) : new Next.Done();
        }
        // Gossip may not show when a server is restarted with a launcher, or a firewall is opened.
        return new Next.After(Durations.backoff(FIRST_SURVEY_PAUSE, LONGEST_SURVEY_PAUSE, earlierRuns));
    }

    private Next checkTaggedInstances(LocalAgentAnswers own, ServerSurvey survey, Instant changedAt) {
        return switch (context.observer().ec2().tagged(ServerSurvey.LIMIT)) {
            case Instances tagged ->
                report(survey.instancesWithoutAgent(context.agents(), tagged, own.pool()), changedAt);
            case AwsFailure failure -> {
                boolean mayPass = failure.isTransient() && context.now().isBefore(changedAt.plus(PATIENCE_WITH_EC2));
                yield mayPass ? new Next.After(LONGEST_SURVEY_PAUSE) : new Next.Done();
            }
        };
    }

    private Next report(Optional<Problem> problem, Instant changedAt) {
        Duration bootTimeLeft = Duration.between(context.now(), changedAt.plus(BOOT_TIME));
        if (problem.isPresent() && bootTimeLeft.isPositive()) {
            return new Next.After(bootTimeLeft);
        }
        problem.ifPresentOrElse(blockersLog::warnOfInstances, blockersLog::forgetInstances);
        // Gossip doesn't show when such an instance is terminated.
        return problem.isPresent() ? new Next.After(LONGEST_SURVEY_PAUSE) : new Next.Done();
    }

    private void learnInstances(LocalAgentAnswers own, List<AgentReport> answers) {
        LedgerFile ledger = evidence.ledger;
        ledger.set(
                evidence.instances.learn(ledger.get(), own.servers(), answers, context.agents()::registeredInstance));
    }

    /// Whether a death may still have to be proven: of a failed server's instance, or of an instance from which the
    /// disk of a running server has moved.
    private boolean mayHaveUnprovenDeath(Member server) {
        RecoveryLedger ledger = evidence.ledger.get();
        long unproven = ledger.namesOf(server.id().orElse("")).stream()
                .filter(name -> InstanceId.isOne(name) && ledger.proof(name).isEmpty())
                .count();
        return switch (server.status()) {
            case FAILED, NONE -> unproven > 0;
            case ALIVE -> unproven > 1;
            case LEAVING, LEFT -> false;
        };
    }
}
