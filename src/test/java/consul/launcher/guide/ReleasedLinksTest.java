package consul.launcher.guide;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The pages and sections that the messages, alarms and templates of a release name. Those outlive their release.
final class ReleasedLinksTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "acl.md#between-clients-and-servers",
                "acl.md#servers-with-services-or-dns",
                "alarms.md#alarms",
                "availability.md#lost-servers",
                "datacenters.md#tokens",
                "deploying.md#replacing-the-servers-instances",
                "dns.md",
                "guide.md#servers-on-fargate",
                "internals/identity.md#from-ipv4-to-ipv6",
                "move.md#from-another-entry-point",
                "prometheus.md",
                "recovery.md#an-empty-cluster",
                "recovery.md#if-a-voter-may-have-moved",
                "recovery.md#if-consul-dies-of-a-plan",
                "recovery.md#the-first-bootstrap",
                "recovery.md#without-a-launcher",
                "reference.md#memory-limits",
                "rotation.md#the-certificate",
                "runbook.md#another-cluster",
                "runbook.md#certificate",
                "runbook.md#disk",
                "runbook.md#first",
                "runbook.md#hung-leader",
                "runbook.md#no-leader",
                "runbook.md#no-tolerance",
                "runbook.md#not-working",
                "runbook.md#old-snapshot",
                "runbook.md#silence",
                "runbook.md#silent-server",
                "runbook.md#stalled-disk",
                "runbook.md#stalled-voter",
                "runbook.md#waiting",
                "secrets.md#the-launchers-token",
                "snapshots.md#the-raft-index",
                "tls.md",
                "troubleshooting.md#a-service-is-missing-or-wont-go-away",
                "troubleshooting.md#another-cluster",
                "troubleshooting.md#damaged-data",
                "troubleshooting.md#data-that-ends-with-the-container",
                "troubleshooting.md#no-cluster-leader",
                "troubleshooting.md#several-servers-in-bootstrap-mode",
                "troubleshooting.md#two-raft-logs",
                "upgrade.md#from-0110",
                "upgrade.md#upgrading-the-launcher",
                "upgrade.md#with-cloudformation"
            })
    void exists(String link) {
        assertTrue(Links.holds(Path.of("docs/README.md"), link));
    }

    @ParameterizedTest
    @CsvSource({
        "recovery.md, runbook.md#no-leader",
        "reference.md, limits.md#small-memory",
        "runbook.md, troubleshooting.md#another-cluster",
        "tls.md, acl.md#tls",
        "upgrade.md, ../CHANGELOG.md#upgrading-from-0110"
    })
    void leadsToATopicThatIsOnAnotherPage(String named, String topic) {
        assertTrue(Links.of(Path.of("docs", named)).anyMatch(topic::equals));
    }
}
