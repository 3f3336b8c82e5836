package consul.launcher.cli.doctor;

import consul.launcher.agent.api.AclClient;
import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.CatalogClient;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.agent.data.DataFiles;
import consul.launcher.agent.data.StoredRegistrations;
import consul.launcher.agent.data.StoredRegistrations.Service;
import consul.launcher.common.log.Docs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Checks that ACLs let the agent keep its services up to date in the catalog, and answer DNS. Consul only logs a
/// refused update, and the service keeps its last state there.
///
/// @param explicit the running agent's settings, with those from the launcher's variables
record ServicesExam(ConsulClient agent, ExplicitSettings explicit, DoctorReport report) {

    private static final String TOPIC = "services";
    private static final String WAY_OUT = "see \"Servers with services or DNS\" in " + Docs.page("acl.md");

    void run(Path data) {
        if (!explicit.value("acl.enabled").orElse("").equals("true")) {
            return;
        }
        try {
            List<Service> stored = new ArrayList<>(new StoredRegistrations(new DataFiles(data)).services());
            stored.removeIf(service -> service.token().isEmpty());
            checkTokens(stored);
            if (explicit.defaultToken().isEmpty()) {
                warnOfServicesWithoutToken(stored);
                warnOfDns();
            }
        } catch (IOException e) {
            report.unchecked(TOPIC, "their files can't be read: " + e.getMessage());
        }
    }

    private void checkTokens(List<Service> stored) {
        Map<String, List<Service>> byToken = stored.stream().collect(Collectors.groupingBy(Service::token));
        byToken.forEach((token, services) -> {
            switch (new AclClient(agent).knows(token)) {
                case Ok(Boolean isKnown) when isKnown -> {}
                case Ok<Boolean> _ ->
                    report.problem(
                            TOPIC,
                            "the cluster doesn't know the token of " + services + ", so the catalog gets no change",
                            "first make sure that their applications have a token that exists, or none for the default"
                                    + " token; then register them again, as a restart of the applications does");
                case Failed<?> failure ->
                    report.unchecked(TOPIC, "the token of " + services + " can't be checked: " + failure.describe());
            }
        });
    }

    /// A definition in the configuration may have a token, which the API doesn't show.
    private void warnOfServicesWithoutToken(List<Service> withToken) {
        ApiAnswer<Set<String>> answer = new CatalogClient(agent, CatalogClient.Token.LAUNCHER).localServices();
        if (!(answer instanceof Ok(Set<String> all))) {
            report.unchecked(TOPIC, "they can't be listed: " + answer.describe());
            return;
        }
        Set<String> ids = new TreeSet<>(all);
        withToken.forEach(service -> ids.remove(service.id()));
        if (!ids.isEmpty()) {
            report.warning(
                    TOPIC,
                    "this agent has no default token, so with the policy deny the catalog gets no change of " + ids
                            + ", unless their definitions have a token",
                    WAY_OUT);
        }
    }

    /// Warns only while the default policy is still `allow`. With `deny`, most servers answer no DNS queries on
    /// purpose.
    private void warnOfDns() {
        boolean allows = explicit.value("acl.default_policy").orElse("allow").equals("allow");
        if (allows && !explicit.has("acl.tokens.dns")) {
            report.warning(
                    DnsExam.TOPIC,
                    "this agent has no default token, so with the policy deny its DNS finds nothing",
                    WAY_OUT);
        }
    }
}
