package consul.launcher.cli.doctor;

import static consul.launcher.cli.doctor.MoveFindings.KEEP_CONFIGURATION;

import consul.launcher.agent.api.RunningConfig;
import consul.launcher.common.variable.Problem;
import consul.launcher.host.container.GeneratedFiles;
import consul.launcher.host.container.Privileges;
import consul.launcher.start.plan.LaunchPlan;
import java.io.File;
import java.util.List;
import java.util.stream.Stream;

/// Checks that the new task has the files that the old one has, as far as a missing volume or another user shows.
record FilesComparison(LaunchPlan plan, PlannedSettings planned, MoveFindings findings) {

    /// Needs no answer of the running agent.
    void checkThatConsulWouldStart() {
        List<File> created = plan.invocation().steps().stream()
                .map(step -> step.path().toFile())
                .toList();
        Stream<String> configuration = planned.withFlags().arguments().all("config-file", "config-dir");
        Stream.concat(configuration, planned.withGenerated().tlsFiles().stream())
                .filter(name -> !GeneratedFiles.includes(name))
                .map(File::new)
                .filter(file -> !file.exists() && !created.contains(file))
                .distinct()
                .forEach(file -> findings.losses()
                        .add(new Problem(file + " doesn't exist, so Consul wouldn't start", "mount its volume")));
        if (plan.invocation().privileges() instanceof Privileges.Dropped consul) {
            Stream.of("node-id", "raft")
                    .flatMap(name ->
                            consul.ids().refusalToRead(plan.dataDirectory().resolve(name)).stream())
                    .findFirst()
                    .ifPresent(this::reportOtherUser);
        }
    }

    private void reportOtherUser(String refusal) {
        findings.losses()
                .add(new Problem(
                        "Consul would run as another user than now, and " + refusal,
                        "if the task has a user, run doctor with the same --user. Otherwise set CONSUL_UID and"
                                + " CONSUL_GID to that file's owner"));
    }

    void compareServices(RunningConfig running) {
        boolean defines = planned.withFlags().has("service.name", "services.name");
        if (running.definesServices() && !defines && planned.withFlags().isComplete()) {
            findings.losses()
                    .add(new Problem(
                            "the agent's configuration defines services now, and would define none",
                            KEEP_CONFIGURATION));
        }
    }
}
