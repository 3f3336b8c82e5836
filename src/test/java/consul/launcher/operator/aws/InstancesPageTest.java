package consul.launcher.operator.aws;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.operator.aws.Ec2Instance.Launches;
import consul.launcher.testkit.MockServers;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import javax.xml.stream.XMLStreamException;
import mockwebserver3.MockWebServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The timeout ends a test whose subject has lost its own limit.
@Timeout(60)
final class InstancesPageTest {

    private static final String MAY = "2026-05-01T12:00:00.000Z";
    private static final String JUNE = "2026-06-01T12:00:00.000Z";
    private static final String JULY = "2026-07-01T12:00:00.000Z";
    private static final String AUGUST = "2026-08-01T12:00:00.000Z";

    /// With what EC2 sends besides, where names repeat on other levels.
    private static final String WHOLE = """
            <?xml version="1.0" encoding="UTF-8"?>
            <DescribeInstancesResponse xmlns="http://ec2.amazonaws.com/doc/2016-11-15/">
                <requestId>8f7724cf-496f-496e-8fe3-example</requestId>
                <nextToken>abc+/=&amp;</nextToken>
                <reservationSet>
                    <item>
                        <reservationId>r-1234567890abcdef0</reservationId>
                        <groupSet><item><groupId>sg-1</groupId><groupName>a</groupName></item></groupSet>
                        <instancesSet>
                            <item>
                                <instanceId>i-1234567890abcdef0</instanceId>
                                <instanceState><code>16</code><name>running</name></instanceState>
                                <blockDeviceMapping><item><ebs><status>attached</status></ebs></item></blockDeviceMapping>
                                <privateIpAddress>10.0.0.12</privateIpAddress>
                                <tagSet>
                                    <item><key>Name</key><value>consul</value></item>
                                    <item><key>aws:autoscaling:groupName</key><value>servers</value></item>
                                    <item><key>Role</key><value>server</value></item>
                                </tagSet>
                                <networkInterfaceSet>
                                    <item><privateIpAddress>10.0.0.99</privateIpAddress></item>
                                </networkInterfaceSet>
                            </item>
                            <item>
                                <instanceId>i-2</instanceId>
                                <instanceState><code>48</code><name>terminated</name></instanceState>
                                <reason>User initiated</reason>
                            </item>
                        </instancesSet>
                        <requesterId>AIDA</requesterId>
                    </item>
                    <item><instancesSet><item>
                        <instanceId>i-3</instanceId>
                        <instanceState><name>pending</name></instanceState>
                        <networkInterfaceSet><item><ipv6AddressesSet>
                            <item><ipv6Address>2001:db8::1</ipv6Address></item>
                            <item><ipv6Address>2001:db8::2</ipv6Address></item>
                        </ipv6AddressesSet></item></networkInterfaceSet>
                    </item></instancesSet></item>
                </reservationSet>
            </DescribeInstancesResponse>
            """;

    private static InstancesPage page(String xml) throws XMLStreamException {
        return InstancesPage.read(xml);
    }

    private static void assertRefused(String reason, String xml) {
        String message = String.valueOf(
                assertThrows(XMLStreamException.class, () -> page(xml)).getMessage());
        assertTrue(message.contains(reason), message);
    }

    @Test
    void readsEveryInstance() throws XMLStreamException {
        assertEquals(
                new InstancesPage(
                        List.of(
                                new Ec2Instance(
                                        "i-1234567890abcdef0",
                                        Ec2Instance.State.RUNNING,
                                        List.of("10.0.0.12"),
                                        Optional.of("servers"),
                                        Optional.empty()),
                                Ec2Instances.of("i-2", Ec2Instance.State.TERMINATED, Optional.empty()),
                                Ec2Instances.at("i-3", Ec2Instance.State.PENDING, "2001:db8::1", "2001:db8::2")),
                        "abc+/=&"),
                page(WHOLE));
        assertEquals(
                new InstancesPage(List.of(), ""),
                page("<DescribeInstancesResponse><reservationSet/></DescribeInstancesResponse>"));
    }

    @Test
    void givesEachInstanceTheAccountOfItsReservation() throws XMLStreamException {
        String instances = """
                <instancesSet><item><instanceId>i-1</instanceId><instanceState><name>running</name></instanceState>
                <networkInterfaceSet><item><ownerId>999999999999</ownerId></item></networkInterfaceSet>
                </item></instancesSet>""";

        InstancesPage page = page("""
                <DescribeInstancesResponse><reservationSet>
                <item><ownerId>111122223333</ownerId>%1$s</item>
                <item>%1$s</item>
                <item>%1$s<ownerId>444455556666</ownerId></item>
                <item><ownerId>no account</ownerId>%1$s</item>
                </reservationSet></DescribeInstancesResponse>""".formatted(instances));

        assertEquals(
                List.of("111122223333", "none", "444455556666", "none"),
                page.instances().stream()
                        .map(each -> each.account().orElse("none"))
                        .toList());
    }

    @ParameterizedTest
    @CsvSource({
        "shutting-down, SHUTTING_DOWN",
        "terminated, TERMINATED",
        "stopping, STOPPING",
        "stopped, STOPPED",
        "Terminated, UNKNOWN",
        "hibernated, UNKNOWN"
    })
    void knowsEveryState(String text, Ec2Instance.State state) throws XMLStreamException {
        assertEquals(
                state,
                page(ScriptedEc2.page("", ScriptedEc2.instance("i-1", text)))
                        .instances()
                        .getFirst()
                        .state());
    }

    @Test
    void readsTheAddressesOfThePrimaryInterfaceAsConsulWritesThem() throws XMLStreamException {
        String xml = """
                <DescribeInstancesResponse><reservationSet><item><instancesSet><item>
                <instanceId>i-1</instanceId><instanceState><name>running</name></instanceState>
                <networkInterfaceSet>
                    <item><attachment><deviceIndex>1</deviceIndex></attachment>
                        <ipv6AddressesSet><item><ipv6Address>2001:db8::99</ipv6Address></item></ipv6AddressesSet></item>
                    <item><ipv6AddressesSet>
                        <item><ipv6Address>2001:DB8:0:0:0:0:0:2</ipv6Address></item>
                        <item><ipv6Address>2001:db8::1</ipv6Address></item>
                    </ipv6AddressesSet><attachment><deviceIndex>0</deviceIndex></attachment></item>
                </networkInterfaceSet>
                <ipv6Address>2001:db8::1</ipv6Address><privateIpAddress>10.0.0.1</privateIpAddress>
                </item></instancesSet></item></reservationSet></DescribeInstancesResponse>""";

        assertEquals(
                List.of("10.0.0.1", "2001:db8::1", "2001:db8::2"),
                page(xml).instances().getFirst().addresses());
    }

    /// An instance with one network interface for each of the `attachTimes`.
    private static String launchedAt(String launchTime, String... attachTimes) {
        String interfaces = Arrays.stream(attachTimes)
                .map(time -> "<item><attachment><attachTime>" + time + "</attachTime></attachment></item>")
                .collect(Collectors.joining());
        return """
                <item><instanceId>i-1</instanceId><instanceState><name>running</name></instanceState>
                <launchTime>%s</launchTime><networkInterfaceSet>%s</networkInterfaceSet>
                <blockDeviceMapping><item><ebs><attachTime>2020-01-01T00:00:00.000Z</attachTime></ebs></item>
                </blockDeviceMapping></item>""".formatted(launchTime, interfaces);
    }

    private static List<Optional<Launches>> launchesOf(String... instances) throws XMLStreamException {
        String xml = "<DescribeInstancesResponse><reservationSet><item><instancesSet>" + String.join("", instances)
                + "</instancesSet></item></reservationSet></DescribeInstancesResponse>";
        return page(xml).instances().stream().map(Ec2Instance::launches).toList();
    }

    private static Optional<Launches> launches(String first, String last) {
        return Optional.of(new Launches(Instant.parse(first), Instant.parse(last)));
    }

    @Test
    void takesTheFirstLaunchFromTheInterfaceThatWasAttachedFirst() throws XMLStreamException {
        assertEquals(List.of(launches(MAY, JULY)), launchesOf(launchedAt(JULY, JUNE, MAY, AUGUST)));
    }

    @Test
    void takesTheLaunchTimeForTheFirstLaunchIfNoInterfaceIsKnownToBeOlder() throws XMLStreamException {
        for (String instance : List.of(launchedAt(JULY), launchedAt(JULY, AUGUST), launchedAt(JULY, "", "May"))) {
            assertEquals(List.of(launches(JULY, JULY)), launchesOf(instance), instance);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "July", "2026-07-01", "2026-13-01T12:00:00.000Z"})
    void readsAnInstanceWithAMalformedLaunchTimeAsOneOfUnknownAge(String launchTime) throws XMLStreamException {
        assertEquals(List.of(Optional.empty()), launchesOf(launchedAt(launchTime, MAY)));
    }

    @Test
    void keepsTheTimesOfEachInstanceApart() throws XMLStreamException {
        assertEquals(
                List.of(launches(MAY, JUNE), launches(JULY, AUGUST)),
                launchesOf(launchedAt(JUNE, MAY), launchedAt(AUGUST, JULY)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"reservations\": []}",
                "<DescribeInstancesResponse></DescribeInstancesResponse>",
                "<html><body>Sign in</body></html>",
                "<Response><Errors/></Response>",
                "<x><DescribeInstancesResponse><reservationSet/></DescribeInstancesResponse></x>"
            })
    void refusesOtherAnswers(String xml) {
        assertThrows(XMLStreamException.class, () -> page(xml));
    }

    @Test
    void refusesAnAnswerThatWasCutOffAnywhere() {
        String whole = ScriptedEc2.page("t", ScriptedEc2.instance("i-1", "running"));
        for (int length = 0; length < whole.length(); length++) {
            String cut = whole.substring(0, length);
            assertThrows(XMLStreamException.class, () -> page(cut), cut);
        }
    }

    @Test
    void refusesAnInstanceWithoutIdOrState() {
        assertRefused("no id", ScriptedEc2.page("", ScriptedEc2.instance(" ", "running")));
        assertRefused("no state", ScriptedEc2.page("", ScriptedEc2.instance("i-1", "")));
    }

    @Test
    void refusesEndlessDepth() {
        assertRefused("depth", "<DescribeInstancesResponse>" + "<a>".repeat(1_000));
    }

    /// Neither fetches them nor expands entities.
    @Test
    void refusesDocumentTypes() throws Exception {
        try (MockWebServer elsewhere = MockServers.start("127.0.0.1")) {
            String url = elsewhere.url("/secret").toString();
            for (String type :
                    List.of("SYSTEM \"" + url + "\"", "[<!ENTITY x SYSTEM \"" + url + "\">]", "[<!ENTITY x 'x'>]")) {
                assertRefused(
                        "document type",
                        "<!DOCTYPE DescribeInstancesResponse " + type + "><DescribeInstancesResponse><reservationSet/>"
                                + "<nextToken>&x;</nextToken></DescribeInstancesResponse>");
            }
            assertEquals(0, elsewhere.getRequestCount());
        }
    }
}
