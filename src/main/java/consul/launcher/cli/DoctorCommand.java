package consul.launcher.cli;

import consul.launcher.command.AgentRole;
import consul.launcher.command.ExplicitSettings;
import consul.launcher.command.ServerMetadata;
import consul.launcher.config.AgentSettings;
import consul.launcher.config.ConsulApiSettings;
import consul.launcher.config.ContainerSettings;
import consul.launcher.config.IpAddress;
import consul.launcher.config.MetadataSettings;
import consul.launcher.config.Problem;
import consul.launcher.config.Settings;
import consul.launcher.config.Settings.Part;
import consul.launcher.config.UrlMasker;
import consul.launcher.consul.AclRule;
import consul.launcher.consul.AgentSelf;
import consul.launcher.consul.ApiAnswer;
import consul.launcher.consul.ConsulAgents;
import consul.launcher.consul.ConsulClient;
import consul.launcher.consul.Member;
import consul.launcher.consul.Readiness;
import consul.launcher.consul.TlsException;
import consul.launcher.datadir.RecoveryFiles;
import consul.launcher.health.Feature;
import consul.launcher.launch.AgentLocator;
import consul.launcher.launch.ConsulSearch;
import consul.launcher.launch.DataDirectory;
import consul.launcher.launch.LaunchException;
import consul.launcher.launch.LaunchPlan;
import consul.launcher.launch.LaunchPlanner;
import consul.launcher.launch.LauncherContext;
import consul.launcher.metadata.Identity;
import consul.launcher.metadata.IdentityField;
import consul.launcher.metadata.IdentityLookup;
import consul.launcher.operator.aws.AutoScalingClient;
import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.aws.AwsFailure.AwsException;
import consul.launcher.operator.aws.DescribeInstancesResult;
import consul.launcher.operator.aws.Ec2Client;
import consul.launcher.operator.aws.Ec2Instance.State;
import consul.launcher.operator.recovery.CoverageCheck;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// `doctor [agent ARGS…]`: looks at everything that an agent needs, from the outside in, and prints what is fine,
/// what isn't, and what to do about it. Changes nothing.
final class DoctorCommand implements Subcommand {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final LauncherContext context;

    /// Once the launch is planned, with the tag that the agent's own configuration has.
    private Settings settings;

    private boolean foundProblem;

    DoctorCommand(LauncherContext context) {
        this.context = context;
        this.settings = context.settings();
    }

    /// @param words an agent's arguments; without, those of the agent that runs here, if one does
    @Override
    public int run(List<String> words) {
        if (!words.isEmpty() && !words.getFirst().equals("agent")) {
            throw LaunchException.usage("doctor [agent ARGS…]");
        }
        List<List<String>> running = AgentLocator.running(context);
        List<String> arguments =
                !words.isEmpty() ? words.subList(1, words.size()) : running.isEmpty() ? List.of() : running.getFirst();

        if (words.isEmpty() && running.isEmpty()) {
            skipped("arguments", "none given, and no agent runs here: for a server use doctor agent -server");
        }
        Identity identity = metadata();
        LaunchPlanner planner = new LaunchPlanner(context, (_, _) -> new IdentityLookup.Found(identity));
        Optional<LaunchPlan> plan = plan(planner, arguments);
        settings = planner.clusterSettings();
        AgentRole role = planner.role().orElse(AgentRole.CLIENT);
        plan.ifPresent(it -> data(it, identity, running.isEmpty()));
        ec2Api(identity);
        if (plan.isPresent() && plan.get().discovery().searchesByTag()) {
            consulSearch(identity);
        }
        if (role == AgentRole.SERVER && settings.hooks().areSet()) {
            lifecycleHooks(identity);
        }
        if (settings.snapshot().location().isPresent()) {
            snapshots();
        }
        if (!running.isEmpty()) {
            skipped("ports", "in use by the agent that runs here");
        } else if (plan.isEmpty()) {
            skipped("ports", "not known before the settings are right");
        } else {
            ports(plan.get(), role == AgentRole.SERVER);
        }
        List<String> planned = plan.map(LaunchPlan::agentArguments).orElse(arguments);
        agent(role, words.isEmpty() ? running : List.of(planned));
        return foundProblem ? 1 : 0;
    }

    private void ok(String thing, String seen) {
        print(thing, "ok", seen);
    }

    private void skipped(String thing, String why) {
        print(thing, "-", why);
    }

    /// @param remedy empty where `seen` has it
    private void problem(String thing, String seen, String remedy) {
        foundProblem = true;
        print(thing, "problem", seen);
        if (!remedy.isEmpty()) {
            context.print(" ".repeat(21) + "→ " + UrlMasker.inText(remedy) + "\n");
        }
    }

    private void problem(String thing, Problem problem) {
        problem(thing, problem.what(), problem.remedy());
    }

    private void print(String thing, String state, String seen) {
        context.print(String.format(
                "%-11s %-8s %s%n", thing, state, UrlMasker.inText(seen).replaceAll("\\s+", " ")));
    }

    private Identity metadata() {
        if (settings.metadata().mode() == MetadataSettings.Mode.NONE) {
            skipped("metadata", "not asked: CONSUL_METADATA=none");
            return Identity.unknown();
        }
        Set<IdentityField> wanted = EnumSet.of(
                IdentityField.NODE_NAME,
                IdentityField.ADDRESS,
                IdentityField.REGION,
                IdentityField.NODE_META,
                IdentityField.NETWORK_MODE);
        return switch (context.metadata().find(settings.metadata(), wanted)) {
            case IdentityLookup.Found(Identity identity) -> {
                ok(
                        "metadata",
                        Stream.of(identity.nodeName(), identity.address(), identity.region())
                                .flatMap(Optional::stream)
                                .map(it -> it.value() + " (" + it.origin().describe() + ")")
                                .collect(Collectors.joining(", ")));
                yield identity;
            }
            case IdentityLookup.NotFound none -> {
                problem("metadata", String.join("; ", none.attempts()), String.join("; or ", none.remedies()));
                yield Identity.unknown();
            }
        };
    }

    /// Plans the launch, and tells of directories and settings.
    private Optional<LaunchPlan> plan(LaunchPlanner planner, List<String> arguments) {
        List<String> problems = new ArrayList<>();
        Optional<LaunchPlan> plan = Optional.empty();
        try {
            plan = Optional.of(planner.plan(
                    Stream.concat(Stream.of("agent"), arguments.stream()).toList()));
        } catch (LaunchException e) {
            problems.addAll(e.problems);
        }
        if (planner.directoryProblems().isEmpty()) {
            ContainerSettings container = settings.container();
            ok(
                    "directories",
                    ExplicitSettings.ofArgumentsAlone(arguments)
                                    .dataDirectory()
                                    .orElse(container.dataDirectory().value())
                            + " and " + container.configDirectory().value());
        }
        for (Problem problem : planner.directoryProblems()) {
            problem("directories", problem);
            problems.remove(problem.line());
        }
        problems.forEach(problem -> problem("settings", problem, ""));
        if (problems.isEmpty()) {
            boolean server = planner.role().filter(AgentRole.SERVER::equals).isPresent();
            ok("settings", "of agent as a " + (server ? "server" : "client"));
        }
        return plan;
    }

    /// Prints the problem of data that another instance wrote, and the warnings of the launch.
    private void data(LaunchPlan plan, Identity identity, boolean starts) {
        ExplicitSettings.dataDirectory(plan.agentArguments())
                .flatMap(data -> DataDirectory.foreignOwner(data, identity))
                .ifPresent(problem -> problem("data", problem));
        if (starts) {
            cutOffRecovery(plan);
        }
        for (String warning : plan.warnings()) {
            if (!ServerMetadata.isSource(warning)) {
                print("settings", "warning", warning);
            } else if (starts) {
                problem("data", warning, "");
            }
        }
    }

    private void cutOffRecovery(LaunchPlan plan) {
        Optional<Path> data = ExplicitSettings.dataDirectory(plan.agentArguments());
        try {
            if (data.isPresent()) {
                new RecoveryFiles(data.get()).undecidable().ifPresent(why -> problem("data", why, ""));
            }
        } catch (IOException e) {
            problem("data", e.toString(), "run this as the user that the launcher runs as");
        }
    }

    private void ec2Api(Identity identity) {
        AgentSettings agent = settings.agent();
        if (agent.tag().isEmpty()) {
            boolean wrong = agent.isSet(AgentSettings.TAG_KEY) || agent.isSet(AgentSettings.TAG_VALUE);
            skipped(
                    "EC2 API",
                    wrong ? "not asked before TAG_KEY and TAG_VALUE are both set" : "not needed: TAG_KEY is not set");
            return;
        }
        if (agent.region().or(identity::region).isEmpty()) {
            problem("EC2 API", "the region isn't known", "set AWS_REGION");
            return;
        }
        settings.problems(Part.PROXY).forEach(problem -> problem("EC2 API", problem));
        if (!settings.problems(Part.EC2_API).isEmpty()) {
            skipped("EC2 API", "not asked before the settings are right");
            return;
        }
        Ec2Client ec2 = ec2(identity);
        try {
            switch (ec2.tagged(Ec2Client.TIMEOUT)) {
                case AwsFailure failure -> problem("EC2 API", failure.message(), "");
                case DescribeInstancesResult.Instances instances -> {
                    ok("EC2 API", "ec2:DescribeInstances is allowed at " + ec2.endpoint());
                    tagged(agent.tag().get().key() + "=" + agent.tag().get().value(), instances);
                }
            }
        } catch (IllegalArgumentException | AwsException e) {
            problem("EC2 API", String.valueOf(e.getMessage()), "correct AWS_REGION");
        }
    }

    private void consulSearch(Identity identity) {
        Optional<String> obstacle = new ConsulSearch(settings, identity, context.runner()).obstacle();
        if (obstacle.isPresent()) {
            print("join", "warning", obstacle.get() + ", so the agent depends on the launcher's own search");
        }
    }

    /// Its settings' problems are told before.
    private Ec2Client ec2(Identity identity) {
        return new Ec2Client(settings, () -> identity, _ -> {});
    }

    private void snapshots() {
        Path data =
                AgentLocator.dataDirectory(settings.container().dataDirectory().value(), context.proc());
        SnapshotStatus status =
                SnapshotStatus.of(context.settings(), data, context.clock().instant());
        if (status.good()) {
            ok("snapshots", status.text());
        } else {
            problem("snapshots", status.text(), status.remedy());
        }
    }

    private void tagged(String tag, DescribeInstancesResult.Instances instances) {
        long running = instances.all().stream()
                .filter(it -> it.state() == State.PENDING || it.state() == State.RUNNING)
                .count();
        if (running > 0) {
            ok("tag", running + " running with " + tag);
        } else {
            problem(
                    "tag",
                    "no running instance carries " + tag,
                    "correct TAG_KEY and TAG_VALUE (upper and lower case count), or tag the instances: in the"
                            + " autoscaling group with PropagateAtLaunch");
        }
    }

    private void lifecycleHooks(Identity identity) {
        if (!settings.problems(Part.HOOKS).isEmpty()
                || !settings.problems(Part.EC2_API).isEmpty()) {
            skipped("hooks", "not looked at before the settings are right");
            return;
        }
        List<Problem> problems = new LifecycleHookCheck(
                        settings.hooks(), new AutoScalingClient(settings, () -> identity, ec2(identity)))
                .problems();
        problems.forEach(problem -> problem("hooks", problem));
        if (problems.isEmpty()) {
            ok("hooks", "may be completed");
        }
    }

    private void ports(LaunchPlan plan, boolean server) {
        ContainerSettings container = settings.container();
        ExplicitSettings agent = ExplicitSettings.read(
                plan.agentArguments(),
                List.of(),
                container.configDirectory().value(),
                container.localConfig(),
                _ -> {});
        List<String> taken = PortCheck.taken(
                server,
                server && !agent.has("-grpc-tls-port", "ports.grpc_tls"),
                address(agent.value("-bind", "bind_addr"), "0.0.0.0"),
                address(agent.value("-client", "client_addr"), "127.0.0.1"));
        if (taken.isEmpty()) {
            ok("ports", "Consul's default ports are free");
        } else {
            problem(
                    "ports",
                    "in use: " + String.join(", ", taken),
                    "find out who listens there (ss -lntup on the host), often another Consul, and stop it");
        }
    }

    /// The address, unless it is a template or a list.
    private static InetAddress address(Optional<String> address, String otherwise) {
        return address.flatMap(IpAddress::parse).orElseGet(() -> InetAddress.ofLiteral(otherwise));
    }

    /// @param agents the arguments of those that may be meant
    private void agent(AgentRole role, List<List<String>> agents) {
        ConsulApiSettings api;
        try {
            api = ReadyCommand.settings(settings);
        } catch (LaunchException e) {
            if (settings.problems(Part.CONSUL_API).isEmpty()) {
                e.problems.forEach(line -> problem("agent", line, ""));
            } else {
                // They are told with the settings.
                skipped("agent", "not asked before the settings are right");
            }
            return;
        }
        try {
            ConsulClient agent = new ConsulClient(AgentLocator.api(api, agents), api, TIMEOUT);
            ApiAnswer<String> answer = agent.leader();
            if (!(answer instanceof ApiAnswer.Ok(String leader))) {
                problem(
                        "agent",
                        answer.describe(),
                        "start it and look at its log; if it listens elsewhere, set CONSUL_HTTP_ADDR; for HTTPS,"
                                + " CONSUL_CACERT, and CONSUL_CLIENT_CERT and CONSUL_CLIENT_KEY if it asks for a certificate");
                skipped("leader", "not known without the agent");
                return;
            }
            ok("agent", "answers at " + agent.address());
            if (leader.isEmpty()) {
                problem(
                        "leader",
                        "the agent knows none",
                        "see 'consul members': no server there means it hasn't joined (tag, security group: TCP 8300,"
                                + " TCP and UDP 8301); too few servers means no quorum");
                return;
            }
            Optional<String> outOfReach = Readiness.problemReaching(agent, leader);
            if (outOfReach.isPresent()) {
                problem(
                        "leader",
                        outOfReach.get(),
                        "see whether 'consul members' shows the leader alive (gossip key, TCP and UDP 8301) and TCP"
                                + " 8300 is open to it; if so, restart this agent");
                return;
            }
            ok("leader", leader);
            if (role == AgentRole.SERVER && agent.members() instanceof ApiAnswer.Ok(List<Member> members)) {
                RenamedServers.problems(members).forEach(problem -> problem("members", problem));
            }
            token(agent, Feature.of(role, settings));
            if (Feature.of(role, settings).contains(Feature.RECOVERY)
                    && settings.recovery().tag().isPresent()) {
                recovery(agent);
            }
        } catch (TlsException e) {
            problem("agent", String.valueOf(e.getMessage()), "correct the CONSUL_… variables");
        }
    }

    private void recovery(ConsulClient agent) {
        ApiAnswer<List<Problem>> answer = new CoverageCheck(new ConsulAgents(agent, agent::at)).problems();
        if (!(answer instanceof ApiAnswer.Ok(List<Problem> problems))) {
            skipped("recovery", "the servers can't be listed: " + answer.describe());
        } else if (problems.isEmpty()) {
            ok("recovery", "every server answers, and its EC2 instance is known");
        } else {
            problems.forEach(problem -> problem("recovery", problem));
        }
    }

    private void token(ConsulClient agent, Set<Feature> features) {
        if (features.isEmpty()) {
            return;
        }
        String node = agent.self() instanceof ApiAnswer.Ok(AgentSelf self) ? self.nodeName() : "";
        ApiAnswer<Set<AclRule>> lacking = agent.lacking(Feature.rules(features), node);
        switch (lacking) {
            case ApiAnswer.Ok(Set<AclRule> rules)
            when rules.isEmpty() -> ok("token", "has the ACL rules that the launcher needs, or there are no ACLs");
            case ApiAnswer.Ok(Set<AclRule> rules) ->
                problem("token", Feature.withoutRules(features, rules), Feature.REMEDY);
            case ApiAnswer.Denied<Set<AclRule>> _ ->
                problem("token", Feature.withUnknownToken(features), Feature.REMEDY);
            default -> skipped("token", "its ACL rules can't be looked at: " + lacking.describe());
        }
    }
}
