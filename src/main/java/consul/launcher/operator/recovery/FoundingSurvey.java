package consul.launcher.operator.recovery;

import consul.launcher.consul.AgentReport;
import consul.launcher.consul.Member;
import consul.launcher.datadir.FounderMark;
import consul.launcher.log.Docs;
import consul.launcher.log.Log;
import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.aws.DescribeInstancesResult;
import consul.launcher.operator.aws.DescribeInstancesResult.Instances;
import consul.launcher.operator.cluster.Ec2Round;
import consul.launcher.operator.cluster.Observer;
import consul.launcher.operator.cluster.OwnAgent;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/// Deletes a server's [FounderMark], and so lets it become ready, once the [FoundingPolicy] finds no other holder of
/// data.
final class FoundingSurvey {

    /// Without EC2 nobody can tell. A cluster that has no access to it must start all the same.
    private static final int EC2_ATTEMPTS = 3;

    private final RecoveryContext context;
    private final FounderMark mark;
    private final Log log;
    private int ec2Failures;

    FoundingSurvey(RecoveryContext context) {
        this.context = context;
        this.mark = new FounderMark(context.files());
        this.log = context.log().withoutRepetitions();
    }

    /// Returns whether the question is settled.
    boolean settle(OwnAgent own, AgentReport self) throws IOException {
        if (!mark.exists()) {
            return true;
        }
        if (!self.isVoter()) {
            // It may be joining a cluster that has data. Then its launcher deletes the mark.
            return false;
        }
        boolean isSettled = findsNoHolder(own, self);
        if (isSettled) {
            mark.delete();
        }
        return isSettled;
    }

    private boolean findsNoHolder(OwnAgent own, AgentReport self) {
        DescribeInstancesResult tagged = context.observer().lookAtInstances();
        if (!(tagged instanceof Instances found)) {
            return givesUpOn((AwsFailure) tagged);
        }
        var round = new Ec2Round(context.now(), tagged, tagged);
        List<AgentReport> answers = context.observer()
                .lookAtAgents(own, round, Observer.Limits.USUAL)
                .answers();
        List<Member> members = own.members().toOptional().orElseThrow();
        Set<String> holders = FoundingPolicy.possibleHolders(self, found.all(), members, answers);
        if (!holders.isEmpty()) {
            log.warn("not ready: this cluster is new and empty, and " + String.join(", ", holders) + " may hold the"
                    + " data of an earlier one: see \"An empty cluster\" in " + Docs.page("recovery.md")
                    + "; if there is no such data, terminate that instance, take the tag off it, or delete "
                    + mark.path());
        }
        return holders.isEmpty();
    }

    private boolean givesUpOn(AwsFailure failure) {
        ec2Failures++;
        boolean givesUp = ec2Failures >= EC2_ATTEMPTS || failure.kind() == AwsFailure.Kind.DENIED;
        if (givesUp) {
            log.warn("this new cluster starts without knowing whether another instance holds data: "
                    + failure.message());
        }
        return givesUp;
    }
}
