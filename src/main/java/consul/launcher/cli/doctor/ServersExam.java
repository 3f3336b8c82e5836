package consul.launcher.cli.doctor;

import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.Member;
import consul.launcher.common.log.Docs;
import consul.launcher.common.tls.ServedCertificate;
import consul.launcher.common.variable.Problem;
import consul.launcher.watch.formation.FormationRule;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Checks the servers that gossip lists, which needs no leader.
///
/// @param servers all servers, whether alive or not
record ServersExam(List<Member> servers, DoctorReport report) {

    /// Whether the agent has known servers, and none of them is alive.
    boolean areAllLost() {
        return !servers.isEmpty() && aliveServers().isEmpty();
    }

    /// Reports several servers in bootstrap mode that don't share their data.
    ///
    /// @return whether there are such servers
    boolean checkBootstrapMode(ConsulClient agent) {
        Optional<Problem> found = FormationRule.separateBootstraps(servers, agent::peers);
        found.ifPresent(problem -> report.problem("servers", problem));
        return found.isPresent();
    }

    /// Reports if fewer servers are alive than the cluster expects.
    ///
    /// @param size see [Member#missingServers]
    void checkCount(int size) {
        int alive = aliveServers().size();
        int missing = Member.missingServers(servers, size);
        if (missing > 0) {
            report.problem(
                    "servers",
                    "only " + alive + " of " + (alive + missing) + " are alive",
                    "'consul-launcher status' shows them; see " + Docs.runbook("no-tolerance"));
        }
    }

    /// Reports the servers whose certificate has expired. Their open connections keep working, but no agent can open a
    /// new one.
    ///
    /// @return whether any certificate has expired
    boolean checkCertificates(Instant now) {
        List<String> expired = aliveServers().stream()
                .filter(server -> server.servedCertificate()
                        .flatMap(ServedCertificate::expiry)
                        .filter(now::isAfter)
                        .isPresent())
                .map(Member::name)
                .sorted()
                .toList();
        if (!expired.isEmpty()) {
            report.problem(
                    "servers",
                    "the certificate of " + String.join(", ", expired) + " has expired, so no agent can connect",
                    "renew it, and reload or restart these servers together; see " + Docs.runbook("certificate"));
        }
        return !expired.isEmpty();
    }

    private List<Member> aliveServers() {
        return servers.stream().filter(Member::isLiveServer).toList();
    }
}
