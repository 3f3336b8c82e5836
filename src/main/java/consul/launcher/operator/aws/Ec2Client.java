package consul.launcher.operator.aws;

import consul.launcher.config.AgentSettings.Tag;
import consul.launcher.config.Problem;
import consul.launcher.config.Settings;
import consul.launcher.config.Settings.Part;
import consul.launcher.metadata.Identity;
import consul.launcher.operator.aws.AwsFailure.AwsException;
import consul.launcher.operator.aws.AwsFailure.Kind;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Client of the EC2 API's DescribeInstances in this instance's region. Calls block, for the time that the caller gives
/// them and what the source of credentials takes on top. Thread-safe.
///
/// The first request loads the AWS SDK, XML and TLS, so an ordinary start makes none.
/// <https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_DescribeInstances.html>
public final class Ec2Client implements Ec2InstanceLookup {

    /// Long enough for every retry. The API answers in well under a second.
    public static final Duration TIMEOUT = Duration.ofSeconds(20);

    private static final String ACTION = "DescribeInstances";
    private static final int PAGE_SIZE = 100;
    private static final int MAX_PAGES = 100;

    private final Optional<Tag> tag;
    private final AwsClient.Source api;

    /// @param identity tells the region, if `AWS_REGION` doesn't
    /// @param problems gets what is wrong with the settings, once they are used
    public Ec2Client(Settings settings, Supplier<Identity> identity, Consumer<Problem> problems) {
        this(settings.agent().tag(), AwsClient.Source.onDemand(settings, identity, region -> {
            settings.problems(Part.EC2_API).forEach(problems);
            settings.problems(Part.PROXY).forEach(problems);
            return AwsService.ec2(settings.ec2Api(), region);
        }));
    }

    Ec2Client(Optional<Tag> tag, AwsClient.Source api) {
        this.tag = tag;
        this.api = api;
    }

    @Override
    public DescribeInstancesResult byIds(Collection<String> ids, Duration within) {
        long deadline = System.nanoTime() + within.toNanos();
        Set<String> known = new TreeSet<>(ids);
        // A request without ids would describe every instance of the account.
        while (!known.isEmpty()) {
            Map<String, String> parameters = new LinkedHashMap<>();
            known.forEach(id -> parameters.put("InstanceId." + (parameters.size() + 1), id));
            DescribeInstancesResult result = describe(parameters, deadline);
            // EC2 refuses the whole request if it doesn't know one of the ids, and names those.
            boolean fewer = result instanceof AwsFailure failure
                    && failure.kind() == Kind.NOT_FOUND
                    && known.removeAll(List.of(failure.detail().split("[^a-z0-9-]+")));
            if (!fewer) {
                return result;
            }
        }
        return new DescribeInstancesResult.Instances(List.of());
    }

    @Override
    public DescribeInstancesResult tagged(Duration within) {
        if (tag.isEmpty()) {
            return AwsFailure.incomplete("no tag is configured");
        }
        // In a filter `*` and `?` are wildcards.
        String literal =
                tag.get().value().replace("\\", "\\\\").replace("*", "\\*").replace("?", "\\?");
        Map<String, String> parameters = new LinkedHashMap<>();
        parameters.put("MaxResults", Integer.toString(PAGE_SIZE));
        parameters.put("Filter.1.Name", "tag:" + tag.get().key());
        parameters.put("Filter.1.Value.1", literal);
        return describe(parameters, System.nanoTime() + within.toNanos());
    }

    public URI endpoint() throws AwsException {
        return api.get().service().endpoint();
    }

    private DescribeInstancesResult describe(Map<String, String> parameters, long deadline) {
        List<Ec2Instance> all = new ArrayList<>();
        Map<String, String> next = new LinkedHashMap<>(parameters);
        try {
            AwsClient client = api.get();
            for (int page = 1; page <= MAX_PAGES; page++) {
                InstancesPage answer = client.call(ACTION, next, deadline, InstancesPage::read);
                all.addAll(answer.instances());
                if (answer.nextToken().isEmpty()) {
                    return new DescribeInstancesResult.Instances(all);
                }
                next.put("NextToken", answer.nextToken());
            }
            throw client.service().unexpected("no end after " + MAX_PAGES + " pages");
        } catch (AwsException e) {
            return e.failure;
        }
    }
}
