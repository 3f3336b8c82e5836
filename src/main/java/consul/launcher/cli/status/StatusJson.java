package consul.launcher.cli.status;

import com.fasterxml.jackson.databind.node.NullNode;
import consul.launcher.cli.terminal.JsonText;
import consul.launcher.common.log.Docs;
import consul.launcher.watch.status.AlarmFacts;
import consul.launcher.watch.status.ClusterStatus;
import consul.launcher.watch.status.ServerTable;
import java.util.Optional;

/// The output of `status --json`. Scripts rely on its keys; an unknown value is `null`.
final class StatusJson {

    private StatusJson() {}

    static String of(ClusterStatus status) {
        AlarmFacts facts = status.facts();
        return JsonText.of(JsonText.object(
                "level", status.level(),
                "leader", orNull(status.hasLeader()),
                "writes", orNull(status.takesWrites()),
                "waiting", orNull(status.waitsForDecision()),
                "failureTolerance", orNull(facts.failureTolerance()),
                "survivesZone", orNull(status.survivesZone()),
                "servers",
                        status.servers().rows().stream().map(StatusJson::json).toList(),
                "clients", orNull(status.clients()),
                "snapshots", json(status.snapshots()),
                "certificateDays", orNull(facts.certificateDays()),
                "diskPercent", orNull(facts.diskPercent()),
                "recovery", json(status.recovery()),
                "protections", JsonText.protections(status.protections()),
                "late", status.lateSubjects(),
                "findings", status.findings().stream().map(StatusJson::json).toList()));
    }

    private static Object json(ServerTable.Row row) {
        return JsonText.object(
                "name", row.name(),
                "instance", orNull(row.instance()),
                "zone", orNull(row.zone()),
                "version", orNull(row.version()),
                "gossip", row.state(),
                "vote", row.vote(),
                "lag", orNull(row.lag()));
    }

    private static Object json(ClusterStatus.Summary summary) {
        return JsonText.object("good", summary.good(), "text", summary.text());
    }

    private static Object json(ClusterStatus.Finding finding) {
        return JsonText.object(
                "level", finding.level(), "text", finding.text(), "runbook", Docs.runbook(finding.section()));
    }

    private static Object orNull(Optional<?> value) {
        return value.isPresent() ? value.get() : NullNode.getInstance();
    }
}
