package consul.launcher.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.contract.Needs;
import consul.launcher.testkit.Laptop;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The promise that what starts with the official script or 0.12.0 starts with the launcher: each set-up
/// takes a write without a person. [DropInSetup] explains the columns.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
@Needs(Needs.NAMESPACES)
final class DropInConsulIT {
    /// The servers' addresses in an overlay network, whose interface doesn't have the default route.
    private static final String OVERLAY = " && ip link add eth1 type veth peer name far1 && ip link set far1 up"
            + " && ip link set eth1 up && for n in 1 2 3; do ip addr add 10.7.0.$n/24 dev eth1; done";

    private static final String ON_INSTANCE = " && mkdir -p /sys/class/dmi/id"
            + " && echo Amazon EC2 >/sys/class/dmi/id/sys_vendor && ip route add local 169.254.169.254 dev lo";

    @TempDir
    static Path names;

    private static String resolveNames = "";

    @TempDir
    Path directory;

    @BeforeAll
    static void createNames() throws IOException {
        resolveNames = new Ec2Names(names).create("127.0.0.1");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '\t', quoteCharacter = '`', textBlock = """
            LAPTOP      | NONE         | SILENT  | 1 | NOTHING      | agent -server -bootstrap-expect=1
            LAPTOP      | NONE         | SILENT  | 3 | NOTHING      | agent -server -bootstrap-expect=3 -node="$NAME" $JOIN_ADDRESSES
            DATA_CENTER | NONE         | SILENT  | 1 | NOTHING      | agent -server -bootstrap-expect=1
            CI_RUNNER   | V2_HOP_LIMIT | SILENT  | 1 | NOTHING      | agent -server -bootstrap-expect=1
            POD         | V2_HOP_LIMIT | DENIED  | 1 | NOTHING      | agent -server -bootstrap-expect=1
            POD         | V2           | DENIED  | 3 | NOTHING      | agent -server -bootstrap-expect=3 -advertise="$ADDRESS" $JOIN_ADDRESSES
            DOCKER      | V1           | DENIED  | 1 | NO_VOLUME    | agent -server -bootstrap
            DOCKER      | HOP_LIMIT    | DENIED  | 3 | JOIN_BY_HAND | agent -server -bootstrap-expect=3
            SWARM       | V2           | DENIED  | 3 | NOTHING      | CONSUL_BIND=10.7.0.${ADDRESS##*.} agent -server -bootstrap-expect=3 -retry-join=10.7.0.{1,2,3}
            BRIDGE      | HOP_LIMIT    | ALLOWED | 3 | NOTHING      | agent -server -bootstrap-expect=3 -retry-join "$BY_TAG"
            BRIDGE      | HOP_LIMIT    | ALLOWED | 1 | NOTHING      | agent -server -bootstrap-expect=1 -retry-join "$BY_TAG" -node="$NAME" -advertise="$ADDRESS"
            BRIDGE      | V2           | SILENT  | 1 | NOTHING      | agent -server -bootstrap-expect=1 -retry-join "$BY_TAG"
            HOST        | V2           | DENIED  | 1 | NOTHING      | BOOTSTRAP_EXPECT=1 TAG_KEY=Role TAG_VALUE=consul agent -server
            HOST        | V2           | ALLOWED | 1 | NO_VOLUME    | BOOTSTRAP_EXPECT=1 TAG_KEY=Role TAG_VALUE=consul CONSUL_SERVER=true agent
            HOST        | V1           | DENIED  | 3 | NOTHING      | BOOTSTRAP_EXPECT=3 TAG_KEY=Role TAG_VALUE=consul agent -server $JOIN_ADDRESSES
            HOST        | V2           | ALLOWED | 3 | CLIENT       | BOOTSTRAP_EXPECT=3 TAG_KEY=Role TAG_VALUE=consul agent -server
            HOST        | V2           | ALLOWED | 3 | NOTHING      | BOOTSTRAP_EXPECT=3 TAG_KEY=team TAG_VALUE=consul agent -server -retry-join "$BY_TAG"
            HOST        | V1           | ALLOWED | 1 | NO_AGENT     | CONSUL_LAUNCHER_MODE=exec agent -server -bootstrap-expect=1 -retry-join "$BY_TAG"
            AWSVPC      | HOP_LIMIT    | SILENT  | 3 | NOTHING      | BOOTSTRAP_EXPECT=3 CONSUL_RETRY_JOIN="$ADDRESSES" agent -server
            AWSVPC      | V2           | DENIED  | 3 | ONE_INSTANCE | agent -server -bootstrap-expect=3 $JOIN_ADDRESSES
            AWSVPC      | NONE         | DENIED  | 1 | NO_VOLUME    | agent -server -bootstrap-expect=1
            FARGATE     | NONE         | DENIED  | 1 | DUAL_STACK   | agent -server -bootstrap-expect=1 -bind=::
            FARGATE     | NONE         | DENIED  | 1 | NO_VOLUME    | BOOTSTRAP_EXPECT=1 CONSUL_SERVER=true agent
            """)
    void takesAWrite(String row) {
        String machine = switch (DropInSetup.Place.valueOf(row.substring(0, row.indexOf(' ')))) {
            case LAPTOP -> Laptop.SETUP;
            case SWARM -> Laptop.SETUP + OVERLAY;
            case DATA_CENTER -> Laptop.SETUP + " && mkdir -p /sys/class/net/eth0/device";
            case CI_RUNNER, POD -> Laptop.SETUP + ON_INSTANCE;
            case DOCKER, HOST, BRIDGE, AWSVPC, FARGATE -> resolveNames;
        };

        List<String> printed = OwnNetwork.run(machine, DropInSetup.class, row, names, directory);

        assertEquals(List.of(DropInSetup.VALUE), printed);
    }

    @Tag("nightly")
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '\t', quoteCharacter = '`', textBlock = """
            HOST        | V2           | ALLOWED | 3 | NO_AGENT     | BOOTSTRAP_EXPECT=3 TAG_KEY=Role TAG_VALUE=consul agent -server
            HOST        | V2           | ALLOWED | 3 | TLS_CLIENT   | BOOTSTRAP_EXPECT=3 TAG_KEY=Role TAG_VALUE=consul agent -server
            BRIDGE      | V1           | ALLOWED | 1 | NO_AGENT     | agent -server -bootstrap-expect=1 -retry-join "$BY_TAG"
            BRIDGE      | V2           | ALLOWED | 3 | NO_VOLUME    | agent -server -bootstrap-expect=3 -retry-join "$BY_TAG"
            DOCKER      | V2           | SILENT  | 3 | NOTHING      | BOOTSTRAP_EXPECT=3 TAG_KEY=Role TAG_VALUE=consul agent -server $JOIN_ADDRESSES
            """)
    void takesAWriteAfterABoundedWait(String row) {
        takesAWrite(row);
    }
}
