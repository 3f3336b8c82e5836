package consul.launcher.operator.aws;

import consul.launcher.common.settings.AgentSettings.Tag;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.variable.Part;
import consul.launcher.common.variable.Problem;
import consul.launcher.host.metadata.Identity;
import consul.launcher.operator.aws.AwsFailure.AwsException;
import consul.launcher.operator.aws.Ec2Api.Budget;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Finds EC2 instances in this instance's region. A call blocks for the time that the caller gives it; loading the
/// AWS SDK, at the first call, and getting credentials come on top. Thread-safe.
/// <https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_DescribeInstances.html>
public final class Ec2Client implements Ec2InstanceLookup {

    /// Long enough for every retry. The API answers in well under a second.
    public static final Duration TIMEOUT = Duration.ofSeconds(20);

    /// The remedy for a list of instances that takes too long.
    public static final String TAG_ONLY_SERVERS =
            "put the tag only on the servers' instances, since the clients' instances don't need it";

    private static final int PAGE_SIZE = 100;
    private static final int MAX_PAGES = 100;

    private final Optional<Tag> tag;
    private final OnDemand<Ec2Api> api;

    /// @param identity provides the region, if `AWS_REGION` isn't set
    /// @param problems receives the problems of the settings, when those are first used
    public Ec2Client(Settings settings, Supplier<Identity> identity, Consumer<Problem> problems) {
        this(settings.agent().tag(), () -> {
            String region = AwsService.regionOf(settings, identity);
            settings.problems(Part.EC2_API).forEach(problems);
            settings.problems(Part.PROXY).forEach(problems);
            return Ec2Api.open(settings, region);
        });
    }

    Ec2Client(Optional<Tag> tag, OnDemand.Factory<Ec2Api> api) {
        this.tag = tag;
        this.api = new OnDemand<>(api);
    }

    public URI endpoint() throws AwsException {
        return api.get().endpoint();
    }

    @Override
    public DescribeInstancesResult tagged(Duration within) {
        if (tag.isEmpty()) {
            return AwsFailure.incomplete("no tag is configured");
        }
        Map<String, String> parameters = new LinkedHashMap<>();
        parameters.put("MaxResults", Integer.toString(PAGE_SIZE));
        parameters.put("Filter.1.Name", "tag:" + tag.get().key());
        parameters.put("Filter.1.Value.1", tag.get().filter());
        try {
            return new DescribeInstancesResult.Instances(allPages(parameters, new Budget(within)));
        } catch (AwsException e) {
            return e.failure;
        }
    }

    @Override
    public DescribeInstancesResult byIds(Collection<String> ids, Duration within) {
        Budget budget = new Budget(within);
        List<String> distinct = List.copyOf(new TreeSet<>(ids));
        List<Ec2Instance> all = new ArrayList<>();
        try {
            // EC2 takes no page size together with ids, so ask for one page's worth at a time.
            for (int from = 0; from < distinct.size(); from += PAGE_SIZE) {
                int to = Math.min(from + PAGE_SIZE, distinct.size());
                all.addAll(knownAmong(distinct.subList(from, to), budget));
            }
        } catch (AwsException e) {
            return e.failure;
        }
        return new DescribeInstancesResult.Instances(all);
    }

    /// EC2 refuses the whole request if it doesn't know one of the ids. Its message names those; ask again without.
    private List<Ec2Instance> knownAmong(List<String> ids, Budget budget) throws AwsException {
        List<String> left = new ArrayList<>(ids);
        // A request without ids would describe every instance of the account.
        while (!left.isEmpty()) {
            Map<String, String> parameters = new LinkedHashMap<>();
            for (String id : left) {
                parameters.put("InstanceId." + (parameters.size() + 1), id);
            }
            try {
                return allPages(parameters, budget);
            } catch (AwsException e) {
                String message = e.messageOf("InvalidInstanceID.NotFound").orElseThrow(() -> e);
                List<String> words = List.of(message.split("[^a-z0-9-]+"));
                if (Collections.disjoint(left, words)) {
                    throw e;
                }
                left.removeAll(words);
            }
        }
        return List.of();
    }

    private List<Ec2Instance> allPages(Map<String, String> parameters, Budget budget) throws AwsException {
        Ec2Api ec2 = api.get();
        List<Ec2Instance> all = new ArrayList<>();
        Map<String, String> next = new LinkedHashMap<>(parameters);
        for (int number = 1; number <= MAX_PAGES; number++) {
            InstancesPage page = ec2.page(next, budget);
            all.addAll(page.instances());
            if (page.nextToken().isEmpty()) {
                return all;
            }
            next.put("NextToken", page.nextToken());
        }
        throw ec2.errors().unexpected("no end after " + MAX_PAGES + " pages");
    }
}
