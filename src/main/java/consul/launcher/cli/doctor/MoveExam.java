package consul.launcher.cli.doctor;

import consul.launcher.agent.api.AclRule;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.ApiLocator;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.DatacenterClient;
import consul.launcher.agent.api.RunningConfig;
import consul.launcher.agent.config.ApiAddress;
import consul.launcher.agent.config.ApiExposure;
import consul.launcher.agent.config.ConsulOption;
import consul.launcher.common.log.Docs;
import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.settings.ConsulApiSettings.Address;
import consul.launcher.common.text.IpAddress;
import consul.launcher.common.tls.TlsException;
import consul.launcher.common.variable.Part;
import consul.launcher.common.variable.Problem;
import consul.launcher.host.container.NetworkInterfaces;
import consul.launcher.start.context.LauncherContext;
import consul.launcher.start.plan.LaunchPlan;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Says what would change if the planned agent took the place of the one that runs in another container on this host.
/// It only reads.
final class MoveExam {

    private static final String TOPIC = "move";

    private final LauncherContext context;
    private final LaunchPlan plan;
    private final PlannedSettings planned;
    private final DoctorReport report;
    private final MoveFindings findings = new MoveFindings();
    private final IdentityComparison identity;
    private final SecurityComparison security;
    private final FilesComparison files;

    MoveExam(LauncherContext context, LaunchPlan plan, DoctorReport report) {
        this.context = context;
        this.plan = plan;
        this.planned = PlannedSettings.of(plan, context.settings().container());
        this.report = report;
        this.identity = new IdentityComparison(context, planned, plan.dataDirectory(), findings);
        this.security = new SecurityComparison(planned, plan.dataDirectory(), findings);
        this.files = new FilesComparison(plan, planned, findings);
    }

    /// Returns whether it has found an agent to compare with. If not, the [AgentExam] says why none answers.
    boolean run() {
        List<Problem> problems = new ArrayList<>(context.settings().problems(Part.CONSUL_API));
        ConsulApiSettings api = context.settings().consulApi().withTokenOfFile(problems::add);
        Optional<Address> address = problems.isEmpty() ? findAgent(api) : Optional.empty();
        if (address.isEmpty()) {
            return false;
        }
        try {
            return compareWith(new ConsulClient(address.get(), api, AgentExam.TIMEOUT), api);
        } catch (TlsException e) {
            return false;
        }
    }

    private Optional<Address> findAgent(ConsulApiSettings api) {
        if (api.address().isEmpty()) {
            return search(api);
        }
        Address given = api.address().get();
        if (!isOnThisHost(given)) {
            report.skipped(TOPIC, "not compared, since CONSUL_HTTP_ADDR names no address of this host");
            return Optional.empty();
        }
        if (ApiLocator.isOpen(given)) {
            return Optional.of(given);
        }
        search(api).ifPresent(found -> report.problem(TOPIC, AgentDiagnosis.ofWrongAddress(given, found)));
        return Optional.empty();
    }

    private Optional<Address> search(ConsulApiSettings api) {
        return likelyAddresses(api.requiresTls()).stream()
                .filter(ApiLocator::isOpen)
                .findFirst();
    }

    /// The plan's own address comes first. The old task may have another `-client` or port.
    private List<Address> likelyAddresses(boolean requiresTls) {
        Optional<ApiAddress> ofPlan = ApiAddress.of(planned.withFlags(), requiresTls);
        List<String> hosts = new ArrayList<>(List.of(ApiExposure.LOOPBACK));
        planned.withFlags().value(ConsulOption.ADVERTISE).ifPresent(hosts::add);
        planned.withFlags().value(ConsulOption.BIND).ifPresent(hosts::add);
        NetworkInterfaces.addresses().forEach(address -> hosts.add(address.getHostAddress()));

        List<Address> addresses = new ArrayList<>();
        ofPlan.flatMap(ApiAddress::literal).ifPresent(addresses::add);
        for (String written : hosts) {
            IpAddress.parse(written).map(InetAddress::getHostAddress).ifPresent(host -> {
                ofPlan.ifPresent(api -> addresses.add(new Address.Tcp(api.https(), host, api.port())));
                addresses.add(new Address.Tcp(requiresTls, host, ConsulApiSettings.PORT));
            });
        }
        addresses.add(new Address.Tcp(/* https= */ true, ApiExposure.LOOPBACK, ConsulApiSettings.HTTPS_PORT));
        return addresses.stream().distinct().filter(MoveExam::isOnThisHost).toList();
    }

    private static boolean isOnThisHost(Address address) {
        return switch (address) {
            case Address.Tcp tcp ->
                List.of("localhost", "0.0.0.0").contains(tcp.host()) || NetworkInterfaces.has(tcp.host());
            case Address.Unix _ -> true;
        };
    }

    private boolean compareWith(ConsulClient agent, ConsulApiSettings api) {
        switch (RunningConfig.ask(agent)) {
            case Ok(RunningConfig running) -> compare(running);
            case Failed<?> failure when failure.isTokenDenied() -> compareWithoutToken(agent, api.hasToken());
            case Failed<?> failure -> {
                report.unchecked(
                        TOPIC, "not compared with the agent at " + agent.address() + ": " + failure.describe());
                return false;
            }
        }
        files.checkThatConsulWouldStart();
        findings.losses().forEach(loss -> report.problem(TOPIC, loss));
        findings.changes().forEach(change -> report.warning(TOPIC, change.what(), change.remedy()));
        findings.notCompared().forEach(thing -> report.unchecked(TOPIC, "not compared: " + thing));
        if (findings.equals(new MoveFindings())) {
            report.ok(
                    TOPIC,
                    "no difference from the agent at " + agent.address()
                            + " in role, datacenter, name, id, addresses, data, ACLs, TLS or gossip encryption");
        }
        return true;
    }

    private void compare(RunningConfig running) {
        if (running.isDev()) {
            findings.losses()
                    .add(new Problem(
                            "the running agent has -dev, so its data is in memory, and ends with it",
                            "if you need the data, save a snapshot, and restore it afterwards"));
        } else if (!plan.keepsData()) {
            findings.losses()
                    .add(new Problem(
                            "the agent would start with -dev, and so without its data and its cluster",
                            "give the new task the old one's command; see " + Docs.page("move.md")));
        } else {
            planned.withFlags()
                    .unreadable()
                    .forEach(part -> findings.notCompared().add(part));
            identity.run(running);
            new AddressComparison(running, planned, new NetworkInterfaces(context.runner()), findings).run();
            security.run(running);
            files.compareServices(running);
        }
    }

    /// @param hadToken whether the denied request had one
    private void compareWithoutToken(ConsulClient agent, boolean hadToken) {
        String uncompared = "role, node name and id, whose data it is, addresses, TLS and gossip encryption";
        switch (new DatacenterClient(agent).name()) {
            case Ok(String datacenter) -> identity.compareDatacenter(datacenter);
            case Failed<?> _ -> uncompared = "datacenter, " + uncompared;
        }
        identity.compareByData();
        security.compareAclsByDenial(hadToken);
        findings.notCompared()
                .add(uncompared + ", since the agent has ACLs: set CONSUL_HTTP_TOKEN to a token with "
                        + AclRule.AGENT_READ.text());
    }
}
