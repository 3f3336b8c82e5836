package consul.launcher.cluster;

import consul.launcher.cli.terminal.RealTerminal;
import consul.launcher.contract.Needs;
import consul.launcher.guide.Screen;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The screens in the manual, compared with what a terminal shows. A failure prints the text for the page.
@Tag("slow")
@Needs("script")
final class ScreensConsulIT extends WithTaggedServers {

    private static final int COLUMNS = 100;

    @Test
    void showASoundClusterAndItsLostQuorum() {
        prepare(3, "");
        variables.put("CONSUL_QUORUM_RECOVERY", "advise");
        launchInThreeZones();
        List<LocalAgent> servers = form(3);
        LocalAgent survivor = servers.getFirst();

        awaitScreen(survivor, "commands.md", "status");

        servers.stream().skip(1).forEach(server -> lose(server, "terminate"));

        awaitScreen(survivor, "runbook.md", "recovery plan");
        awaitScreen(survivor, "runbook.md", "status");
    }

    @Test
    void showAMistakeAtTheFirstStart() {
        prepare(3, "");
        startServer(1);

        awaitScreen(startServer(2), "troubleshooting.md", "doctor");
    }

    private void launchInThreeZones() {
        for (int number = 1; number <= 3; number++) {
            String fields = "id=%s,address=%s,zone=eu-central-1%c,tag:Role=consul"
                    .formatted(instance(number), subnet.address(number), "abc".charAt(number - 1));
            cluster.ec2().command("launch", fields);
        }
    }

    private void awaitScreen(LocalAgent agent, String page, String words) {
        Screen screen = Screen.of(page, "consul-launcher " + words);
        var output = new AtomicReference<>("");
        LocalCluster.until(() -> page + " differs from\n" + output, () -> {
            output.set(onTerminal(agent, words));
            return screen.matches(output.get());
        });
    }

    /// With the image's directories.
    private static String onTerminal(LocalAgent agent, String words) {
        return RealTerminal.launcher(COLUMNS, words)
                .with(agent.environment())
                .with("NO_COLOR", "1")
                .run()
                .stdout()
                .replace(agent.data().toString(), "/consul/data")
                .replace(Command.LAUNCHER.toString(), "/opt/consul-launcher");
    }
}
