package consul.launcher.cluster;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.contract.Needs;
import consul.launcher.mockec2.Ec2Mock;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.Ipv6Aws;
import consul.launcher.testkit.RealConsul;
import consul.launcher.testkit.Running;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which addresses and endpoints the launcher takes by a real kernel's routes. This class's [#main] runs one of its
/// commands in a network namespace, with no variable for an endpoint. The drill's scenario `ipv6` has a whole cluster.
@Needs({"nft", Needs.NAMESPACES})
final class Ipv6ConsulIT {

    private static final String ADDRESS = "2001:db8::11";
    private static final String IPV6 = "ip address add " + ADDRESS + " dev lo nodad";

    /// The namespace delivers every IPv4 address to itself.
    private static final String IPV4 =
            "ip address add 10.0.0.11 dev lo && ip route add local default dev lo src 10.0.0.11";

    /// The same with a link-local address, as in a container behind NAT.
    private static final String LINK_LOCAL_IPV4 =
            "ip address add 169.254.0.11 dev lo && ip route add local default dev lo src 169.254.0.11";

    /// EC2 gives an instance without IPv4 a link-local address too, which leads only to the metadata service.
    private static final String NO_NAT = "ip route add blackhole 192.0.2.0/24 table local";

    private static final String METADATA_MODE = "AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE";

    /// Hides the agents of other tests, which `doctor` would take for its own.
    private static final List<String> OWN_PROCESSES = List.of("unshare", "--pid", "--kill-child", "--mount-proc");

    @TempDir
    Path directory;

    @Test
    void doctorReachesEveryApiWithoutIpv4() {
        String report = run(IPV6, "doctor");

        assertTrue(report.contains("ec2:DescribeInstances is allowed at https://ec2.eu-central-1.api.aws"), report);
        assertTrue(report.contains("on: launch hook launch"), report);
        assertTrue(report.contains("there is none in s3://" + Ipv6Aws.BUCKET), report);
        assertFalse(report.contains("api.aws, which can't be reached"), report);
    }

    @Test
    void aLinkLocalIpv4AddressBehindNatLeadsToTheUsualEndpoint() {
        String report = run(IPV6 + " && " + LINK_LOCAL_IPV4, "doctor");

        assertTrue(report.contains("is allowed at https://ec2.eu-central-1.amazonaws.com"), report);
    }

    @Test
    void aLinkLocalIpv4AddressAloneIsNoWayToTheUsualEndpoint() {
        String report = run(IPV6 + " && " + LINK_LOCAL_IPV4 + " && " + NO_NAT, "doctor");

        assertTrue(report.contains("ec2:DescribeInstances is allowed at https://ec2.eu-central-1.api.aws"), report);
    }

    @Test
    void doctorAsksTheUsualEndpointWithIpv4() {
        String report = run(IPV6 + " && " + IPV4, "doctor");

        assertTrue(report.contains("is allowed at https://ec2.eu-central-1.amazonaws.com"), report);
    }

    @Test
    void consulIsToldToAskTheMetadataServiceByIpv6() {
        String plan = run(IPV6, "plan", "--json");

        assertTrue(plan.contains(METADATA_MODE), plan);
    }

    @Test
    void consulGetsNoVariableWhereIpv4LeadsToTheMetadataService() {
        String plan = run(IPV6 + " && " + LINK_LOCAL_IPV4, "plan", "--json");

        assertTrue(plan.contains("-advertise=" + ADDRESS), plan);
        assertFalse(plan.contains(METADATA_MODE), plan);
    }

    private String run(String network, String... command) {
        return String.join("\n", OwnNetwork.run(network, Ipv6ConsulIT.class, directory, command));
    }

    /// Prints what the launcher says about a server with a tag, hooks and snapshots.
    ///
    /// @param args a directory, and the launcher's words before `agent`
    public static void main(String[] args) throws IOException {
        Path directory = Path.of(args[0]);
        List<String> command = List.of(args).subList(1, args.length);
        var aws = new Ipv6Aws(directory);
        try (Ec2Mock mock = Ec2Mock.start(aws.create())) {
            mock.command("group", "name=servers,launch=launch");
            String tags = "tag:Role=consul,tag:aws:autoscaling:groupName=servers";
            mock.command("launch", "id=i-0123456789abcdef0,caller=*,address=" + ADDRESS + "," + tags);
            Running.Finished said = Command.of(
                            aws.enter(), OWN_PROCESSES, Command.LAUNCHER.resolve("consul-launcher"), command, "agent")
                    .with(variables(directory))
                    .before(RealConsul.find().binary().resolveSibling(""))
                    .run();
            System.out.println(said.stdout() + said.stderr());
        }
    }

    private static Map<String, String> variables(Path directory) throws IOException {
        return Map.of(
                "JAVA_HOME", System.getProperty("java.home"),
                "AWS_METADATA_SERVICE_TIMEOUT", "20",
                "CONSUL_DISABLE_PERM_MGMT", "1",
                "CONSUL_DATA_DIR",
                        Files.createDirectory(directory.resolve("data")).toString(),
                "CONSUL_CONFIG_DIR",
                        Files.createDirectory(directory.resolve("config")).toString(),
                "CONSUL_SERVER", "true",
                "TAG_KEY", "Role",
                "TAG_VALUE", "consul",
                "CONSUL_LAUNCH_HOOK", "launch",
                "CONSUL_SNAPSHOT_URL", "s3://" + Ipv6Aws.BUCKET);
    }
}
