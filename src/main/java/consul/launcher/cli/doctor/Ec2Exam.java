package consul.launcher.cli.doctor;

import consul.launcher.agent.command.AgentRole;
import consul.launcher.common.protocol.Prerequisite.Observation;
import consul.launcher.common.settings.AgentSettings;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Part;
import consul.launcher.common.variable.Problem;
import consul.launcher.host.metadata.Identity;
import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.aws.AwsFailure.AwsException;
import consul.launcher.operator.aws.DescribeInstancesResult;
import consul.launcher.operator.aws.Ec2Client;
import consul.launcher.operator.aws.Ec2Instance.State;
import consul.launcher.operator.blockers.BlockingInstances;
import consul.launcher.operator.cluster.ClusterObserver;
import consul.launcher.operator.join.TagSearch;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Checks that the EC2 API may be asked, and that running instances carry the cluster's tag.
final class Ec2Exam {

    private static final String TOPIC = "EC2 API";
    private static final AwsFailure NOT_ASKED = AwsFailure.incomplete("EC2 wasn't asked");

    /// Five pages of EC2's answer. They fit into the time of a recovery's second check even at a second for each.
    private static final int MOST_TAGGED = 500;

    private final Settings settings;
    private final Identity identity;
    private final DoctorReport report;
    private final Set<Problem> reported = new HashSet<>();
    private DescribeInstancesResult tagged = NOT_ASKED;

    Ec2Exam(Settings settings, Identity identity, DoctorReport report) {
        this.settings = settings;
        this.identity = identity;
        this.report = report;
    }

    void run() {
        AgentSettings agent = settings.agent();
        if (!agent.isSet(Variables.TAG_KEY) && !agent.isSet(Variables.TAG_VALUE)) {
            report.skipped(TOPIC, "not needed: TAG_KEY is not set");
            return;
        }
        if (agent.tag().isEmpty()) {
            report.skipped(TOPIC, "not asked until TAG_KEY and TAG_VALUE are both set");
            return;
        }
        if (agent.region().isEmpty() && identity.region().isEmpty()) {
            report.problem(TOPIC, "the region isn't known", "set AWS_REGION");
            return;
        }
        settings.problems(Part.PROXY).forEach(this::reportOnce);
        if (!settings.problems(Part.EC2_API).isEmpty()) {
            report.skipped(TOPIC, "not asked until the settings are right");
            return;
        }
        search(agent.tag().get());
    }

    /// The instances with the tag, as [#run] has found them.
    DescribeInstancesResult tagged() {
        return tagged;
    }

    /// The addresses of the other running instances with the tag; empty if EC2 hasn't listed them.
    Optional<List<String>> otherAddresses() {
        if (!(tagged instanceof DescribeInstancesResult.Instances found)) {
            return Optional.empty();
        }
        return Optional.of(found.all().stream()
                .filter(instance -> instance.state() == State.RUNNING)
                .filter(instance -> !identity.instanceId().equals(Optional.of(instance.id())))
                .flatMap(instance -> instance.primaryAddress().stream())
                .toList());
    }

    /// Whether the search by tag worked in [#run]; empty if EC2 wasn't asked.
    Optional<Observation> observe(AgentRole role) {
        if (tagged.equals(NOT_ASKED)) {
            return Optional.empty();
        }
        AgentSettings.Tag tag = settings.agent().tag().orElseThrow();
        return identity.instanceId()
                .filter(_ -> role == AgentRole.SERVER)
                .flatMap(own -> TagSearch.missingOwnTag(tag, tagged, own))
                .or(() -> Optional.of(TagSearch.observe(tag, tagged)));
    }

    /// A client whose problems with its settings go into the report.
    Ec2Client client() {
        return new Ec2Client(settings, () -> identity, this::reportOnce);
    }

    private void reportOnce(Problem problem) {
        if (reported.add(problem)) {
            report.problem(TOPIC, problem);
        }
    }

    private void search(AgentSettings.Tag tag) {
        Ec2Client ec2 = client();
        try {
            tagged = ec2.tagged(Ec2Client.TIMEOUT);
            switch (tagged) {
                case AwsFailure failure -> report.problem(TOPIC, failure.message());
                case DescribeInstancesResult.Instances instances -> {
                    report.ok(TOPIC, "ec2:DescribeInstances is allowed at " + ec2.endpoint());
                    countRunning(tag.key() + "=" + tag.value(), instances);
                    warnOfLongList(tag.key() + "=" + tag.value(), instances);
                    new BlockingInstances(instances)
                            .stopped()
                            .ifPresent(problem -> report.warning("tag", problem.what(), problem.remedy()));
                }
            }
        } catch (IllegalArgumentException | AwsException e) {
            report.problem(TOPIC, String.valueOf(e.getMessage()), "correct AWS_REGION");
        }
    }

    private void warnOfLongList(String tag, DescribeInstancesResult.Instances instances) {
        int count = instances.all().size();
        if (count > MOST_TAGGED) {
            long limit = ClusterObserver.Limits.CONSUL_STOPPED.ec2().toSeconds();
            report.warning(
                    "tag",
                    "%d instances carry %s, and a quorum recovery fails if EC2 needs more than %d s to list them"
                            .formatted(count, tag, limit),
                    Ec2Client.TAG_ONLY_SERVERS);
        }
    }

    private void countRunning(String tag, DescribeInstancesResult.Instances instances) {
        long running = instances.all().stream()
                .filter(it -> it.state() == State.PENDING || it.state() == State.RUNNING)
                .count();
        if (running > 0) {
            report.ok("tag", running + (running == 1 ? " running instance has " : " running instances have ") + tag);
        } else {
            report.problem("tag", TagSearch.nobodyCarries(tag, instances));
        }
    }
}
