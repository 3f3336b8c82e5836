package consul.launcher.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.testkit.Command;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Subnet;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Autopilot keeps as many voters as the cluster is to have.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
final class MinQuorumConsulIT {

    /// What autopilot logs of a failed voter that it keeps, in Consul 1.8 and in later versions.
    private static final Pattern KEPT = Pattern.compile("minimal allowed quorum|less voters than the minimum");

    private static final Pattern REMEDY = Pattern.compile("consul (operator autopilot set-config -min-quorum=[0-9]+)");

    private static final String SETTINGS = "/v1/operator/autopilot/configuration";

    @TempDir
    private Path directory;

    @AutoClose
    @SuppressWarnings("NullAway.Init") // each test forms it on addresses of its own
    private LocalCluster cluster;

    private final Map<String, String> variables = new TreeMap<>();
    private final Subnet subnet = Subnet.reserve();

    @Test
    void electsALeaderWhenASilentServerReturnsAfterAnotherWasLostAndThenReplacesTheLostOne() {
        List<LocalAgent> servers = form(3, "");
        LocalAgent stays = servers.get(0);
        LocalAgent lost = servers.get(1);
        LocalAgent silent = servers.get(2);

        signalConsul(silent, "STOP");
        try {
            LocalCluster.until(
                    "autopilot's decision",
                    () -> stays.peers().size() == 2
                            || KEPT.matcher(stays.log() + lost.log()).find());
            assertEquals(3, stays.voters().size());
            lost.kill();
        } finally {
            signalConsul(silent, "CONT");
        }
        LocalCluster.until(stays::logTail, () -> stays.put("/v1/kv/key", "value") == 200);

        LocalAgent replacement = start(4);
        awaitVoters(stays, List.of(stays, silent, replacement));
    }

    @Test
    void letsTwoOfFiveServersLeaveAndDoctorGivesTheCommandForThree() {
        List<LocalAgent> servers = form(5, "");
        LocalAgent stays = servers.getFirst();
        assertTrue(settings(stays).contains("\"MinQuorum\":5"), settings(stays));

        for (LocalAgent going : servers.subList(3, 5)) {
            cluster.ec2().command("notice", "id=" + going.spec().id() + ",kind=autoscaling");
        }
        awaitVoters(stays, servers.subList(0, 3));

        followDoctor(stays, 3, "problem");
    }

    @Test
    void keepsTheUsersOtherAutopilotSettingsAndDoctorRaisesAnEarlierClustersValue() {
        LocalAgent server = form(3, "\"max_trailing_logs\": 999, ").getFirst();
        assertTrue(settings(server).contains("\"MaxTrailingLogs\":999,\"MinQuorum\":3"), settings(server));

        runConsul(server, "operator autopilot set-config -min-quorum=0");

        followDoctor(server, 3, "warning");
    }

    @Test
    void hasStatusGiveTheCommandIfThreeServersKeepTheValueOfFive() {
        LocalAgent server = form(3, "").getFirst();
        runConsul(server, "operator autopilot set-config -min-quorum=5");

        String said = LocalCluster.value(
                () -> "a finding in " + cluster.ask(server, "status"),
                () -> Optional.of(cluster.ask(server, "status").stdout()).filter(REMEDY.asPredicate()));
        Matcher remedy = REMEDY.matcher(said);
        assertTrue(remedy.find(), said);

        runConsul(server, remedy.group(1));
        assertFalse(cluster.ask(server, "status").stdout().contains("min_quorum"));
    }

    /// Runs the command that `doctor` gives a server of a cluster of this size.
    private void followDoctor(LocalAgent server, int size, String level) {
        String doctor = "BOOTSTRAP_EXPECT=" + size + " consul-launcher doctor agent";
        String said = LocalCluster.value(
                () -> "a finding in " + cluster.shell(server, doctor),
                () -> Optional.of(cluster.shell(server, doctor).stdout()).filter(REMEDY.asPredicate()));
        assertTrue(said.contains("autopilot   " + level), said);
        Matcher remedy = REMEDY.matcher(said);
        assertTrue(remedy.find(), said);

        runConsul(server, remedy.group(1));

        assertTrue(settings(server).contains("\"MinQuorum\":" + size), settings(server));
        assertFalse(cluster.shell(server, doctor).stdout().contains("set-config"));
    }

    private void runConsul(LocalAgent server, String words) {
        cluster.shell(server, "consul " + words).exits(0);
    }

    /// @param autopilot members of that block of Consul's configuration, each with a comma behind it
    private List<LocalAgent> form(int size, String autopilot) {
        cluster = LocalCluster.ofBuiltLauncher(
                directory,
                IntStream.rangeClosed(1, size).mapToObj(this::address).toList());
        variables.put("CONSUL_LOCAL_CONFIG", """
                {"performance": {"raft_multiplier": 2}, "retry_interval": "1s", "log_level": "debug",
                 "autopilot": {%s"server_stabilization_time": "1s"}}""".formatted(autopilot));
        List<LocalAgent> servers =
                IntStream.rangeClosed(1, size).mapToObj(this::start).toList();
        cluster.awaitFormed();
        awaitVoters(servers.getFirst(), servers);
        return servers;
    }

    private LocalAgent start(int number) {
        variables.put("CONSUL_HTTP_ADDR", address(number) + ":8500");
        return cluster.start(LocalAgent.Spec.server("i-0b40000000000000" + number, address(number)), variables);
    }

    private String address(int number) {
        return subnet.address(number);
    }

    private static String settings(LocalAgent server) {
        return LocalCluster.value(server::logTail, () -> server.get(SETTINGS));
    }

    private static void awaitVoters(LocalAgent asked, List<LocalAgent> voters) {
        List<String> expected =
                voters.stream().map(voter -> voter.spec().address() + ":8300").toList();
        LocalCluster.until(
                () -> "the voters " + expected + ", not " + asked.voters(),
                () -> asked.voters().stream().sorted().toList().equals(expected));
    }

    private static void signalConsul(LocalAgent server, String signal) {
        long pid = server.processes("consul").getFirst().pid();
        Command.of("sh", "-c", "kill -" + signal + " " + pid).run().exits(0);
    }
}
