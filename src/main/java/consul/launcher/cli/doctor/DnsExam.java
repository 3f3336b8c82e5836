package consul.launcher.cli.doctor;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.UnresolvableServices;
import consul.launcher.common.log.ScreenText;
import consul.launcher.common.text.Names;
import java.util.List;

/// Warns of the agent's services that DNS can't serve. The HTTP API still finds them, so they don't make `doctor` fail.
/// An address may be a URL with a password, and isn't shown.
record DnsExam(DoctorReport report) {

    static final String TOPIC = "dns";
    private static final int MOST_IDS = 5;

    /// @param mayBeHidden whether ACLs may hide services without saying so
    void run(ApiAnswer<UnresolvableServices> answer, boolean mayBeHidden) {
        if (!(answer instanceof ApiAnswer.Ok(UnresolvableServices services))) {
            report.unchecked(TOPIC, "not checked: " + answer.describe());
            return;
        }
        if (!services.byName().isEmpty()) {
            report.warning(
                    TOPIC,
                    "lookups by DNS miss " + list(services.byName()) + ", whose name is no DNS label",
                    "if DNS is to find it, register the service under a name of at most 63 letters, digits and"
                            + " hyphens, such as orders-v2");
        }
        if (!services.byAddress().isEmpty()) {
            report.warning(
                    TOPIC,
                    "Consul's DNS has no IP address for " + list(services.byAddress())
                            + ", whose address is neither an IP address nor a host name with a domain",
                    "if DNS is to find it, register the service with its IP address, or with no address for this"
                            + " node's");
        }
        if (services.isFiltered() || mayBeHidden) {
            report.unchecked(TOPIC, "the token may not read all services and nodes, so some services may be hidden");
        }
    }

    private static String list(List<String> ids) {
        return Names.first(
                MOST_IDS, ids.stream().sorted().map(ScreenText::beginning).toList());
    }
}
