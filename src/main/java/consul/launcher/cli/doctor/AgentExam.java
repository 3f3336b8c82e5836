package consul.launcher.cli.doctor;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.ApiLocator;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.CriticalChecks;
import consul.launcher.agent.api.Deadline;
import consul.launcher.agent.api.ExpectedNode;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.api.UnresolvableServices;
import consul.launcher.agent.command.AgentRole;
import consul.launcher.agent.config.ApiAddress;
import consul.launcher.agent.config.CertificateExpiry;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.agent.servers.ServerAnswers;
import consul.launcher.common.log.Docs;
import consul.launcher.common.protocol.Prerequisite.Observation;
import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.settings.ConsulApiSettings.Address;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.time.SteadyClock;
import consul.launcher.common.tls.CertificateEnd;
import consul.launcher.common.tls.TlsException;
import consul.launcher.common.variable.Part;
import consul.launcher.common.variable.Problem;
import consul.launcher.host.process.RunningAgents;
import consul.launcher.operator.blockers.RecoveryBlockersExam;
import consul.launcher.watch.catalog.CatalogProbe;
import consul.launcher.watch.health.AgentCondition;
import consul.launcher.watch.health.AgentObservation;
import consul.launcher.watch.protection.Protections;
import consul.launcher.watch.raftlog.RaftLogStallProbe;
import consul.launcher.watch.status.ForeignServers;
import consul.launcher.watch.status.WriteResult;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Supplier;

/// Checks that the agent answers and reaches its leader. If so, goes on to the [ClusterExam].
///
/// @param process the agent's, if it runs here
/// @param beginFormation begins to look for why an agent has never had a leader
/// @param awaitsRestore whether the report has named a pending restore as the reason why there is no leader
/// @param ec2 has listed the instances with the servers' tag
/// @param begunWrite see [WriteExam#begin]
record AgentExam(
        Settings settings,
        AgentRole role,
        Optional<RunningAgents.Agent> process,
        Supplier<CertificateExpiry> certificates,
        Function<ConsulClient, AgentDiagnosis> diagnose,
        Function<ConsulClient, FormationExam> beginFormation,
        boolean awaitsRestore,
        Ec2Exam ec2,
        ProtectionExam protections,
        CatalogExam catalog,
        Optional<WriteExam> begunWrite,
        DoctorReport report) {

    /// Above the 7 s for which Consul holds a request while it looks for a leader, with time to spare on a busy
    /// machine.
    static final Duration TIMEOUT = Duration.ofSeconds(15);

    /// @param agents the arguments of each agent that the user may mean
    void run(List<List<String>> agents) {
        if (!settings.problems(Part.CONSUL_API).isEmpty()) {
            report.skipped("agent", "not asked until the settings are right");
            return;
        }
        List<Problem> tokenProblems = new ArrayList<>();
        ConsulApiSettings api = settings.consulApi().withTokenOfFile(tokenProblems::add);
        if (!tokenProblems.isEmpty()) {
            tokenProblems.forEach(problem -> report.problem("agent", problem));
            return;
        }
        List<Problem> reachedLimits = new CopyOnWriteArrayList<>();
        try {
            ask(new ConsulClient(ApiLocator.api(api, agents), api, TIMEOUT, reachedLimits::add), agents);
            reachedLimits.forEach(limit -> report.problem("agent", limit));
        } catch (TlsException e) {
            report.problem("agent", String.valueOf(e.getMessage()), "correct the CONSUL_… variables");
        }
    }

    private void ask(ConsulClient agent, List<List<String>> agents) {
        if (awaitsRestore && !AgentObservation.of(agent.leader()).hasLeader()) {
            // Consul may be restarting, and with ACLs it denies most requests. The checks would blame the agent.
            report.skipped("agent", "not checked until the restore has ended");
            protections.recoveryIsUnknown(Protections.RECOVERY_IN_OUTAGE);
            return;
        }
        FormationExam formation = beginFormation.apply(agent);
        AgentDiagnosis diagnosis = diagnose.apply(agent);
        if (!diagnosis.answers()) {
            report.problem("agent", whyClosed(diagnosis));
            report.skipped("leader", "not known without the agent");
            return;
        }
        report.ok("agent", "answers at " + agent.address());
        var servers = new ServersExam(listServers(agent), report);
        if (servers.checkCertificates(Instant.now())) {
            report.skipped("leader", "not checked until the certificates are valid");
            return;
        }
        Optional<ServerAnswers> answers = role == AgentRole.SERVER ? Optional.of(askServers(agent)) : Optional.empty();
        answers.filter(_ -> agent.security().serversHaveHttps()).ifPresent(this::reportUnaskedServers);
        if (!servers.checkBootstrapMode(agent)) {
            answers.ifPresent(found -> checkForeignServers(new ForeignServers(agent, found, new Deadline(TIMEOUT))));
        }
        if (!diagnosis.reachesLeader()) {
            reportMissingLeader(diagnosis, servers, formation);
            protections.recoveryIsUnknown(Protections.RECOVERY_IN_OUTAGE);
            return;
        }
        reportLeader(diagnosis.patient().knownLeader().orElseThrow());
        reportHealth(diagnosis);
        WriteResult write =
                begunWrite.orElseGet(() -> new WriteExam(agent, report)).run(role);
        List<String> arguments = agents.size() == 1 ? agents.getFirst() : List.of();
        if (role == AgentRole.SERVER) {
            var probe = new RaftLogStallProbe(agent, dataDirectory(arguments));
            new RaftLogStallExam(probe, SteadyClock.start(), Thread::sleep, report).run();
        }
        servers.checkCount(clusterSize());
        if (write.isOutage()) {
            // The remaining checks would wait for the leader, or blame the outage on this agent.
            return;
        }
        ExplicitSettings explicit = ExplicitSettings.of(arguments);
        boolean mayRecurse = agents.size() != 1 || explicit.has("-recursor", "recursors");
        var unresolvable = Deadline.inBackground(() -> UnresolvableServices.ask(agent, mayRecurse));
        Supplier<ApiAnswer<Observation>> recoveryBlockers = () ->
                new RecoveryBlockersExam(agent, answers.orElseThrow(), new Deadline(TIMEOUT)).observe(ec2::tagged);
        new ClusterExam(agent, recoveryBlockers, protections, report).run(role, settings);
        if (agents.size() == 1) {
            checkAutopilot(agent, explicit);
            ExplicitSettings.dataDirectory(arguments).ifPresent(new ServicesExam(agent, explicit, report)::run);
        }
        checkCatalog(agent, ExpectedNode.of(explicit, dataDirectory(arguments)));
        boolean mayBeHidden = report.isUnchecked(CatalogExam.TOPIC);
        new ChecksExam(report).run(CriticalChecks.ask(agent), mayBeHidden);
        new DnsExam(report).run(unresolvable.join(), mayBeHidden);
    }

    /// None if they can't be listed, which leaves the checks of the servers out.
    private List<Member> listServers(ConsulClient agent) {
        return switch (agent.servers()) {
            case Ok(List<Member> servers) -> servers;
            // That is usual for a client's token, and the check of the token names a rule that is needed.
            case ApiAnswer.Denied<?> _ -> List.of();
            case Failed<?> failure -> {
                report.unchecked("servers", "they can't be listed: " + failure.describe());
                yield List.of();
            }
        };
    }

    private Problem whyClosed(AgentDiagnosis diagnosis) {
        Optional<CertificateEnd> expired = certificates.get().first().filter(end -> end.hasPassed(Instant.now()));
        if (expired.isPresent() && diagnosis.failsToConnect()) {
            return new Problem(
                    "it can't be asked, since " + expired.get().source() + " expired at "
                            + expired.get().time(),
                    "don't restart it, since it may still work; see " + Docs.runbook("certificate"));
        }
        return process.flatMap(this::findWrongAddress)
                .or(() -> findAutoEncryptCause(diagnosis))
                .orElseGet(diagnosis::problem);
    }

    /// Empty unless nothing listens at `CONSUL_HTTP_ADDR` while the agent listens elsewhere.
    private Optional<Problem> findWrongAddress(RunningAgents.Agent agent) {
        Optional<Address> given = settings.consulApi().address();
        if (given.isEmpty() || ApiLocator.isOpen(given.get())) {
            return Optional.empty();
        }
        var explicit = ExplicitSettings.of(agent.arguments());
        boolean keepsHttps = given.get() instanceof Address.Tcp tcp && tcp.https() && explicit.port("https", 0) > 0;
        return ApiAddress.of(explicit, keepsHttps)
                .map(api -> api.literal().orElseGet(api::atLoopback))
                .filter(ApiLocator::isOpen)
                .map(own -> AgentDiagnosis.ofWrongAddress(given.get(), own));
    }

    private Optional<Problem> findAutoEncryptCause(AgentDiagnosis diagnosis) {
        return process.filter(_ -> diagnosis.condition() == AgentCondition.CLIENT_CLOSED)
                .flatMap(client ->
                        AutoEncryptExam.ifWaiting(client, ec2.otherAddresses().orElse(List.of())))
                .flatMap(AutoEncryptExam::find);
    }

    private Path dataDirectory(List<String> arguments) {
        return ExplicitSettings.dataDirectory(arguments)
                .orElse(settings.container().dataDirectory().value());
    }

    private void checkCatalog(ConsulClient agent, ExpectedNode node) {
        catalog.run(new CatalogProbe(agent, node, SteadyClock.start())::observe);
    }

    private static ServerAnswers askServers(ConsulClient agent) {
        return ServerAnswers.take(agent, new Deadline(TIMEOUT));
    }

    /// Consul may work with a certificate or a firewall that shuts the launchers out.
    private void reportUnaskedServers(ServerAnswers answers) {
        answers.byServer().forEach((server, answer) -> {
            if (!answer.isLate() && (answer instanceof ApiAnswer.Unreachable || answer instanceof ApiAnswer.Refused)) {
                report.warning(
                        "servers",
                        server.name() + " can't be asked: " + answer.describe(),
                        "unless it is restarting, see " + Docs.page("tls.md"));
            }
        });
    }

    private void checkForeignServers(ForeignServers foreign) {
        String runbook = "see " + Docs.troubleshooting("another-cluster");
        Optional<String> found = foreign.describe();
        if (found.isPresent()) {
            report.problem("servers", found.get(), runbook);
        } else if (foreign.exceedsAdvertisedSize() && foreign.lacksGossipKey()) {
            report.warning(
                    "servers",
                    "more are alive than the cluster expects, and no gossip key (CONSUL_ENCRYPT) keeps another"
                            + " cluster out",
                    "unless servers are being replaced, " + runbook);
        }
    }

    private void reportLeader(String address) {
        if (report.hasProblem("leader")) {
            report.ended("leader", address + " was elected meanwhile, so the outage is over");
        } else {
            report.ok("leader", address);
        }
    }

    private void reportMissingLeader(AgentDiagnosis diagnosis, ServersExam servers, FormationExam formation) {
        if (diagnosis.mayBeFirstStart() && !report.hasProblem("leader")) {
            Optional<Problem> cause = formation.find(ec2.otherAddresses());
            if (cause.isPresent()) {
                report.problem("leader", cause.get());
                return;
            }
        }
        boolean hasOwnCause = diagnosis.isRefused() || diagnosis.condition() == AgentCondition.CUT_OFF;
        if (role == AgentRole.CLIENT && !hasOwnCause && servers.areAllLost() && !protections.isRejoinOn()) {
            report.problem("leader", Protections.LOST_CLIENT);
        } else if (hasOwnCause || !report.hasProblem("leader")) {
            report.problem("leader", diagnosis.problem());
        }
    }

    private void reportHealth(AgentDiagnosis diagnosis) {
        if (diagnosis.isSound()) {
            return;
        }
        Problem problem = diagnosis.problem();
        if (diagnosis.needsRepair()) {
            report.problem("health", problem);
        } else {
            report.warning("health", problem.what(), problem.remedy());
        }
    }

    private void checkAutopilot(ConsulClient agent, ExplicitSettings explicit) {
        if (role == AgentRole.SERVER && clusterSize() > 0) {
            new AutopilotExam(agent, report).run(clusterSize(), explicit);
        }
    }

    /// 0 if it isn't known.
    private int clusterSize() {
        return settings.agent().bootstrapExpect().orElse(0);
    }
}
