package consul.launcher.agent.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.common.variable.Origin;
import consul.launcher.common.variable.Sourced;
import consul.launcher.host.metadata.Identity;
import consul.launcher.host.metadata.NetworkMode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// [Draft] says how a launch is written here. WHO and META stand for the flags with the instance's name and address,
/// and with its node metadata; QUORUM stands for autopilot's `min_quorum` of three servers.
class AgentCommandBuilderTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            # clients
            agent                                            | CLIENT | WHO -client=0.0.0.0 META
            CONSUL_SERVER=true agent -server=false           | CLIENT | WHO -client=0.0.0.0 META
            CONSUL_UI=true agent                             | CLIENT | -ui WHO -client=0.0.0.0 META
            TAG_KEY=role TAG_VALUE=consul agent | CLIENT | WHO -retry-join provider=aws tag_key=role tag_value=consul service=ec2 addr_type=private_v4 region=eu-west-1 -client=0.0.0.0 META
            TAG_KEY=a TAG_VALUE=b CONSUL_RETRY_JOIN=c agent | CLIENT | WHO -retry-join provider=aws tag_key=a tag_value=b service=ec2 addr_type=private_v4 region=eu-west-1 -retry-join c -client=0.0.0.0 META
            AWS_REGION=us-east-1 TAG_KEY=a TAG_VALUE=b agent | CLIENT | WHO -retry-join provider=aws tag_key=a tag_value=b service=ec2 addr_type=private_v4 region=us-east-1 -client=0.0.0.0 META
            agent -client 127.0.0.1                          | CLIENT | WHO META
            agent -bind 10.0.0.9                             | CLIENT | -node=i-1 -client=0.0.0.0 META
            # servers
            CONSUL_SERVER=true BOOTSTRAP_EXPECT=3 agent | SERVER | -server -ui -bootstrap-expect=3 QUORUM WHO -client=0.0.0.0 META
            CONSUL_SERVER=1 CONSUL_UI=false BOOTSTRAP_EXPECT=3 agent | SERVER | -server -bootstrap-expect=3 QUORUM WHO -client=0.0.0.0 META
            BOOTSTRAP_EXPECT=3 agent -server                 | SERVER | -ui -bootstrap-expect=3 QUORUM WHO -client=0.0.0.0 META
            BOOTSTRAP_EXPECT=3 agent --server=T              | SERVER | -ui -bootstrap-expect=3 QUORUM WHO -client=0.0.0.0 META
            agent -server -bootstrap-expect=3                | SERVER | -ui QUORUM WHO -client=0.0.0.0 META
            agent -server -bootstrap-expect 3 -ui            | SERVER | QUORUM WHO -client=0.0.0.0 META
            agent -server -retry-join first                  | SERVER | -ui WHO -retry-interval=2s -client=0.0.0.0 META
            agent -server -bootstrap                         | SERVER | -ui WHO -client=0.0.0.0 META
            agent -server -bootstrap-expect=0                | SERVER | -ui WHO -client=0.0.0.0 META
            CONSUL_SERVER=true BOOTSTRAP_EXPECT=5 agent -bootstrap-expect=3 | SERVER | -server -ui QUORUM WHO -client=0.0.0.0 META
            BOOTSTRAP_EXPECT=2 agent -server                 | SERVER | -ui -bootstrap-expect=2 WHO -client=0.0.0.0 META
            # the user's own
            BOOTSTRAP_EXPECT=3 agent -server -hcl=autopilot{min_quorum=0} | SERVER | -ui -bootstrap-expect=3 WHO -client=0.0.0.0 META
            agent -node x                                    | CLIENT | -advertise=10.0.0.5 -client=0.0.0.0 META
            agent -node -server                              | CLIENT | -advertise=10.0.0.5 -client=0.0.0.0 META
            agent -node-meta availability-zone:x             | CLIENT | WHO -client=0.0.0.0 -node-meta=instance-id:i-1
            agent -node-meta=instance-id -node-meta other:x | CLIENT | WHO -client=0.0.0.0 -node-meta=availability-zone:eu-west-1a
            # the flags in CONSUL_BIND and CONSUL_CLIENT
            CONSUL_CLIENT=-client=127.0.0.1 agent            | CLIENT | -client=127.0.0.1 WHO META
            CONSUL_BIND='-bind=10.0.0.9 -advertise=x' CONSUL_CLIENT='-client=x -node=y' agent | CLIENT | -bind=10.0.0.9 -advertise=x -client=x -node=y META
            CONSUL_BIND=-bind=a CONSUL_CLIENT=-client=b agent -dev | DEV    | -bind=a -client=b
            # the network
            network=HOST agent                               | CLIENT | WHO META
            network=AWSVPC agent                             | CLIENT | WHO -client=0.0.0.0 META
            card=10.0.0.5 agent                              | CLIENT | WHO META
            card=10.0.0.5 agent -node=x -advertise=10.0.0.5  | CLIENT | META
            card=10.0.0.5 network=AWSVPC agent               | CLIENT | WHO -client=0.0.0.0 META
            card=10.0.0.5 BOOTSTRAP_EXPECT=3 agent -server   | SERVER | -ui -bootstrap-expect=3 QUORUM WHO -client=0.0.0.0 META
            network=HOST BOOTSTRAP_EXPECT=3 agent -server    | SERVER | -ui -bootstrap-expect=3 QUORUM WHO -client=0.0.0.0 META
            agent -bind=127.0.0.1                            | CLIENT | -node=i-1 -client=0.0.0.0 META
            here=172.17.0.2 agent -bind=172.17.0.2           | CLIENT | WHO -client=0.0.0.0 META
            here=10.7.0.2 beside=10.7.0.2 agent -bind=10.7.0.2 | CLIENT | -node=i-1 -client=0.0.0.0 META
            here=10.7.0.2 beside=eth0 agent -bind={{GetInterfaceIP`eth0`}} | CLIENT | -node=i-1 -client=0.0.0.0 META
            TAG_KEY=a TAG_VALUE=b agent -bind=fd00::5 | CLIENT | -node=i-1 -retry-join provider=aws tag_key=a tag_value=b service=ec2 addr_type=public_v6 region=eu-west-1 -client=0.0.0.0 META
            TAG_KEY=a TAG_VALUE=b agent -advertise=fd00::5 | CLIENT | -node=i-1 -retry-join provider=aws tag_key=a tag_value=b service=ec2 addr_type=public_v6 region=eu-west-1 -client=0.0.0.0 META
            TAG_KEY=a TAG_VALUE=b agent -advertise={{x"::"}} | CLIENT | -node=i-1 -retry-join provider=aws tag_key=a tag_value=b service=ec2 addr_type=private_v4 region=eu-west-1 -client=0.0.0.0 META
            # development and help
            agent -dev                                       | DEV    | ^^
            CONSUL_SERVER=x BOOTSTRAP_EXPECT=y TAG_KEY=z CONSUL_RETRY_JOIN=a;b agent --dev=true -node x | DEV | ^^
            CONSUL_SERVER=maybe agent -help                  |        | ^^
            TAG_KEY=x agent -node --help                     |        | ^^
            BOOTSTRAP_EXPECT=3 agent -server -dev=false      | SERVER | -ui -bootstrap-expect=3 QUORUM WHO -client=0.0.0.0 META
            """)
    void derivesWhatIsMissing(String line, AgentRole role, String derived) {
        Draft draft = Draft.of(line);

        assertEquals(List.of(), draft.problems());
        assertEquals(role, draft.definition().role().orElse(null));
        assertEquals(
                derived.replace("QUORUM", "-hcl=autopilot{min_quorum=3}")
                        .replace("WHO", "-node=i-1 -advertise=10.0.0.5")
                        .replace("META", "-node-meta=availability-zone:eu-west-1a -node-meta=instance-id:i-1"),
                draft.derived());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            CONSUL_SERVER=true agent | CONSUL_SERVER=true makes this agent a server, but neither how many servers to expect nor whom to join is set: set BOOTSTRAP_EXPECT to how many servers the cluster has, 3 or 5, or name servers to join by TAG_KEY and TAG_VALUE or by CONSUL_RETRY_JOIN
            agent -bootstrap-expect=3 | the argument -bootstrap-expect is set, but this agent is a client: remove it, or make this a server by CONSUL_SERVER=true or -server
            agent -bootstrap | the argument -bootstrap is set, but this agent is a client: remove it, or make this a server by CONSUL_SERVER=true or -server
            CONSUL_SERVER=true BOOTSTRAP_EXPECT=0 agent | BOOTSTRAP_EXPECT is '0', which is no number of servers: set it to how many servers the cluster has, 3 or 5
            BOOTSTRAP_EXPECT=three agent -server -bootstrap=false | BOOTSTRAP_EXPECT is 'three', which is no number of servers: set it to how many servers the cluster has, 3 or 5
            agent -server -bootstrap-expect=three | the argument -bootstrap-expect is 'three', which is no number of servers: give how many servers the cluster has, 3 or 5
            agent -server -bootstrap-expect=-1 | the argument -bootstrap-expect is '-1', which is no number of servers: give how many servers the cluster has, 3 or 5
            agent -server -bootstrap -bootstrap-expect=3 | the argument -bootstrap and the argument -bootstrap-expect contradict each other: keep the second; Consul takes only one
            CONSUL_SERVER=yes agent                      | CONSUL_SERVER is 'yes': set it to true or false
            agent -server=yes                            | the argument -server is 'yes': give true or false
            agent -dev=maybe                             | the argument -dev is 'maybe': give true or false
            TAG_KEY=a agent | TAG_KEY is set without TAG_VALUE: set both to the tag that the cluster's instances share, or none; until then no tag is joined
            agent -ui -node                              | the argument -node has no value: write flags as -name=value
            agent ---node=x | the argument '---node=…' is no flag that Consul can read: write flags as -name=value
            CONSUL_BIND=-bind agent | CONSUL_BIND: the argument -bind has no value: write flags as -name=value
            CONSUL_BIND=-bind=::1 CONSUL_CLIENT='-client=::1 -node' agent -dev | CONSUL_CLIENT: the argument -node has no value: write flags as -name=value
            agent -config-format=yaml                    | -config-format is 'yaml': give hcl or json
            """)
    void saysWhatIsWrongAndTheWayOut(String line, String problem) {
        assertEquals(List.of(problem), Draft.of(line).problems());
    }

    @Test
    void findsAllProblemsAtOnce() {
        String line = "CONSUL_UI=maybe BOOTSTRAP_EXPECT=x TAG_KEY=a CONSUL_RETRY_JOIN=a;b agent -server -dev=? -node";

        assertEquals(
                6,
                Draft.of(line).problems().size(),
                () -> String.join("\n", Draft.of(line).problems()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            agent                                                | [NODE_NAME,ADDRESS,NODE_META,NETWORK_MODE]
            agent -node x                                        | [ADDRESS,NODE_META,NETWORK_MODE]
            agent -advertise x                                   | [NODE_NAME,NODE_META,NETWORK_MODE]
            agent -client x                                      | [NODE_NAME,ADDRESS,NODE_META]
            BOOTSTRAP_EXPECT=3 agent -server                     | [NODE_NAME,ADDRESS,NODE_META]
            TAG_KEY=a TAG_VALUE=b agent -client x                | [NODE_NAME,ADDRESS,REGION,NODE_META]
            TAG_KEY=a TAG_VALUE=b agent -client x -retry-join c  | [NODE_NAME,ADDRESS,NODE_META]
            AWS_REGION=us-east-1 TAG_KEY=a TAG_VALUE=b agent -client x | [NODE_NAME,ADDRESS,NODE_META]
            CONSUL_RETRY_JOIN=a agent -client x                  | [NODE_NAME,ADDRESS,NODE_META]
            agent -node x -advertise y                           | []
            TAG_KEY=a TAG_VALUE=b agent -node x -advertise y     | []
            CONSUL_BIND=-advertise=x CONSUL_CLIENT=-node=y agent | []
            agent -dev                                           | []
            agent -help                                          | []
            """)
    void asksOnlyForWhatIsMissing(String line, String wanted) {
        assertEquals(
                wanted,
                new TreeSet<>(Draft.of(line).definition().wanted()).toString().replace(" ", ""));
    }

    @Test
    void saysOfEveryFlagWhereItCameFrom() {
        Draft draft = Draft.of("CONSUL_BIND=-bind=0.0.0.0 CONSUL_SERVER=true BOOTSTRAP_EXPECT=3 TAG_KEY=a TAG_VALUE=b"
                + " CONSUL_RETRY_JOIN=c CONSUL_LEAVE=always data=none agent -log-level debug -ui");

        assertEquals(
                List.of(
                        "-data-dir=D: default: CONSUL_DATA_DIR",
                        "-config-dir=C: default: CONSUL_CONFIG_DIR",
                        "-bind=0.0.0.0: variable CONSUL_BIND",
                        "-server: variable CONSUL_SERVER",
                        "-bootstrap-expect=3: variable BOOTSTRAP_EXPECT",
                        "-hcl=autopilot{min_quorum=3}: default: the expected number of servers",
                        "-node=i-1: metadata EC2 instance-id",
                        "-advertise=10.0.0.5: metadata EC2 local-ipv4",
                        "-retry-join provider=aws tag_key=a tag_value=b service=ec2 addr_type=private_v4 region=eu-west-1:"
                                + " variable TAG_KEY and TAG_VALUE, region by metadata EC2 placement/region",
                        "-retry-join c: variable CONSUL_RETRY_JOIN",
                        "-client=0.0.0.0: default: every interface of the container",
                        "-node-meta=availability-zone:eu-west-1a: metadata EC2 placement/availability-zone",
                        "-node-meta=instance-id:i-1: metadata EC2 instance-id",
                        "-hcl=leave_on_terminate=true: variable CONSUL_LEAVE",
                        "-log-level debug: argument",
                        "-ui: argument"),
                draft.flags().stream()
                        .map(flag -> String.join(" ", flag.words()) + ": "
                                + flag.origin().describe())
                        .toList());
        assertEquals(
                "variable CONSUL_UI",
                Draft.of("CONSUL_UI=true agent").flags().get(2).origin().describe());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            aws:autoscaling:groupName | aws:autoscaling:groupName
            a/b-c_d.e+f@g*'é          | a/b-c_d.e+f@g*'é
            my role                   | "my role"
            a=b                       | "a=b"
            a"b\\c                    | "a\\"b\\\\c"
            ^a\u00a0b^                 | "a\u00a0b"
            """)
    void quotesInATagWhatGoDiscoverWouldSplit(String tag, String quoted) {
        List<String> words = Draft.words(Draft.of("AWS_REGION=eu-west-1")
                .set("TAG_KEY", tag)
                .set("TAG_VALUE", "a b")
                .flags());

        assertTrue(
                words.contains("provider=aws tag_key=" + quoted
                        + " tag_value=\"a b\" service=ec2 addr_type=private_v4 region=eu-west-1"),
                words::toString);
    }

    @Test
    void joinsEveryEntryButItself() {
        Draft draft = Draft.of("agent")
                .set(
                        "CONSUL_RETRY_JOIN",
                        "10.0.0.4 10.0.0.5 10.0.0.5:8301 10.0.0.5:9301 fd00::1 \"provider=aws tag_key=a tag_value='b c'\"");

        assertEquals(
                List.of(
                        "-retry-join 10.0.0.5 not passed: it is this agent's own address",
                        "-retry-join 10.0.0.5:8301 not passed: it is this agent's own address"),
                draft.notes());
        assertEquals(
                List.of("10.0.0.4", "10.0.0.5:9301", "[fd00::1]", "provider=aws tag_key=a tag_value='b c'"),
                draft.flags().stream()
                        .filter(flag -> flag.words().getFirst().equals("-retry-join"))
                        .map(flag -> flag.words().getLast())
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CONSUL_RETRY_JOIN=10.0.0.8 agent -advertise 10.0.0.8",
                "CONSUL_RETRY_JOIN=10.0.0.8 agent -bind=10.0.0.8",
                "CONSUL_RETRY_JOIN=10.0.0.8 CONSUL_BIND=-bind=10.0.0.8 agent",
                "CONSUL_RETRY_JOIN=[fd00::8]:8301 agent -advertise fd00:0::8",
                "CONSUL_RETRY_JOIN=10.0.0.8:9999 agent -advertise 10.0.0.8 -serf-lan-port 9999"
            })
    void knowsItselfByGivenAddressesToo(String line) {
        assertFalse(Draft.of(line).derived().contains("-retry-join"));
    }

    /// Killed and started again without its data, it would be another node of the same name.
    @Test
    void keepsTheNodeIdOfAClientWithoutData() {
        String derived = Draft.of("data=none agent").derived();

        assertTrue(derived.contains("-node=i-1 -node-id=11111111-1111-1111-1111-111111111111 -advertise"), derived);
        assertEquals("01234567-89ab-cdef-0012-3456789abcde", NodeFlags.nodeId("i-0123456789abcdef0"));
        assertEquals("158d1c80-83dd-49d6-b527-399fd6414f5c", NodeFlags.nodeId("158d1c8083dd49d6b527399fd6414f5c"));
    }

    /// A server that lost its data must not vote as the one that had it.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "BOOTSTRAP_EXPECT=3 agent -server",
                "agent -node=x",
                "agent -node-id=01234567-89ab-cdef-0012-3456789abcde",
                "agent -disable-host-node-id=false",
                "agent -hcl=disable_host_node_id=false",
                "agent '-hcl=node_id=\"01234567-89ab-cdef-0012-3456789abcde\"'",
            })
    void derivesNoNodeIdForAServerNorWhereTheUserSaysWhoTheNodeIs(String line) {
        assertFalse(Draft.of("data=none " + line).derived().contains("-node-id"));
    }

    @Test
    void passesNothingThatIsNotKnown() {
        Draft draft = Draft.of("TAG_KEY=a TAG_VALUE=b agent");
        ConfiguredAgent definition = draft.definition();

        assertEquals(
                List.of(
                        "-data-dir=D",
                        "-config-dir=C",
                        "-retry-join",
                        "provider=aws tag_key=a tag_value=b service=ec2 addr_type=private_v4",
                        "-client=0.0.0.0"),
                Draft.words(draft.complete(definition, Identity.unknown())));
        assertEquals(
                List.of("the -retry-join by tag names no region: Consul asks the metadata service for it"),
                draft.diagnostics().notes());
    }

    @Test
    void passesAnIpv6AddressAsConsulTakesItAndLooksForOthersOfItsKind() {
        Identity identity = new Identity(
                Optional.empty(),
                Optional.of(new Sourced<>("2001:db8::1", Origin.metadata("EC2 ipv6"))),
                Optional.empty(),
                Map.of(),
                NetworkMode.UNKNOWN);
        Draft draft = Draft.of("TAG_KEY=a TAG_VALUE=b agent");
        List<String> words = Draft.words(draft.complete(draft.definition(), identity));

        assertTrue(words.contains("-advertise=2001:db8::1"), words::toString);
        assertTrue(
                words.contains("provider=aws tag_key=a tag_value=b service=ec2 addr_type=public_v6"), words::toString);
    }

    /// Flags of a newer Consul, and what takes the reason for a warning away.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "agent -xds-port=1",
                "agent -log-levels-of-a-newer-consul=x",
                "agent -dc=a",
                "agent -h",
                "agent -help",
                "agent -locality x",
                "here=172.17.0.2 BOOTSTRAP_EXPECT=3 agent -server -advertise=10.0.0.7",
                "ECS_CONTAINER_METADATA_URI_V4=x here=172.17.0.2 BOOTSTRAP_EXPECT=3 agent -server",
                "CONSUL_RETRY_JOIN=c here=10.0.0.5,10.0.1.5 BOOTSTRAP_EXPECT=3 TAG_KEY=a TAG_VALUE=b agent -server -bind=10.0.1.5",
                "here=10.0.0.5,10.0.1.5 TAG_KEY=a TAG_VALUE=b agent -bind=10.0.1.5",
                "CONSUL_RETRY_JOIN=c network=AWSVPC BOOTSTRAP_EXPECT=3 TAG_KEY=a TAG_VALUE=b agent -server",
                "network=BRIDGE ECS_CONTAINER_METADATA_URI_V4=x agent",
            })
    void warnsOfNothingElse(String line) {
        assertEquals(List.of(), Draft.of(line).warnings());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            BOOTSTRAP_EXPECT=3 agent | BOOTSTRAP_EXPECT is set, but this agent is a client: remove it, or make this a server by CONSUL_SERVER=true or -server
            CONSUL_SERVER=true BOOTSTRAP_EXPECT=3 agent -server=0 | BOOTSTRAP_EXPECT is set, but this agent is a client by the argument -server: remove it, or make this a server there
            CONSUL_SERVER=true BOOTSTRAP_EXPECT=2 agent | 2 servers survive no more failures than 1: use an odd number
            agent -server -bootstrap-expect 4 | 4 servers survive no more failures than 3: use an odd number
            CONSUL_CLIENT='-client=a b' agent | word 2 of CONSUL_CLIENT is not a flag, so Consul refuses it, and reads no flag after it; put quotes around a value with spaces: -client='a b'
            agent -client=x true | word 2 after agent is not a flag, so Consul refuses it, and reads no flag after it; switches are written as -server=true
            # servers that only join
            agent -server -retry-join first | how many servers to expect isn't set, so this server only joins a cluster and never forms one; set BOOTSTRAP_EXPECT to how many servers the cluster has, 3 or 5, if it is to form one
            agent -server -join first | how many servers to expect isn't set, so this server only joins a cluster and never forms one; set BOOTSTRAP_EXPECT to how many servers the cluster has, 3 or 5, if it is to form one
            TAG_KEY=a TAG_VALUE=b agent -server | how many servers to expect isn't set, so this server only joins a cluster and never forms one; set BOOTSTRAP_EXPECT to how many servers the cluster has, 3 or 5, if it is to form one
            CONSUL_SERVER=true CONSUL_RETRY_JOIN=first agent | how many servers to expect isn't set, so this server only joins a cluster and never forms one; set BOOTSTRAP_EXPECT to how many servers the cluster has, 3 or 5, if it is to form one
            CONSUL_SERVER=true CONSUL_RETRY_JOIN=first agent -server -bootstrap=false | how many servers to expect isn't set, so this server only joins a cluster and never forms one; set BOOTSTRAP_EXPECT to how many servers the cluster has, 3 or 5, if it is to form one
            CONSUL_SERVER=true agent -server | neither how many servers to expect nor whom to join is set, so this server never forms a cluster and waits until another agent joins it; set BOOTSTRAP_EXPECT to how many servers the cluster has, 3 or 5, if it is to form one
            # an instance with two interfaces; a container on a bridge outside of ECS
            here=10.0.0.5,10.0.1.5 BOOTSTRAP_EXPECT=3 TAG_KEY=a TAG_VALUE=b agent -server -bind=10.0.1.5 | TAG_KEY and TAG_VALUE lead other agents to 10.0.0.5, the instance's first address, where this server doesn't listen (the argument -bind): bind to that address, or list the servers' addresses in CONSUL_RETRY_JOIN
            here=127.0.0.1,172.17.0.2 BOOTSTRAP_EXPECT=3 agent -server | the instance's address 10.0.0.5 is on no network interface here, as in a container on a bridge: that works for only one agent per instance, with its ports published; use host networking (--network host), or give each agent its own -node= and -advertise=; in an overlay network, set CONSUL_METADATA=none
            here=10.7.0.2 beside=10.7.0.2 agent -bind={{GetPrivateIP}} | the instance's address 10.0.0.5 is on no network interface here, as in a container on a bridge: that works for only one agent per instance, with its ports published; use host networking (--network host), or give each agent its own -node= and -advertise=; in an overlay network, set CONSUL_METADATA=none
            here=10.7.0.2 beside=10.7.0.2 agent -bind=10.7.0.2 | the instance's address 10.0.0.5 is on no network interface here, as in an overlay network, but a new agent is named after its instance: that works for only one agent per instance; set CONSUL_METADATA=none, or give each agent its own -node=
            network=AWSVPC BOOTSTRAP_EXPECT=3 TAG_KEY=a TAG_VALUE=b agent -server | in awsvpc mode a server has an address of its own, but TAG_KEY and TAG_VALUE lead other agents to its instance's address: use host mode, or put a DNS name of the servers in CONSUL_RETRY_JOIN
            ECS_CONTAINER_METADATA_URI_V4=x agent | -client=0.0.0.0, though whether this task uses host networking isn't known; give -client=127.0.0.1 if it does
            # mistakes in arguments
            agent -client=x -sever | -sever is not a Consul flag that the launcher knows: did you mean -server?
            agent -dev -retryjoin=x | -retryjoin is not a Consul flag that the launcher knows: did you mean -retry-join?
            CONSUL_SERVER=true CONSUL_RETRY_JOIN=x BOOTSTRAP_EXPECT=3 agent --bootsrap-expect=3 | -bootsrap-expect is not a Consul flag that the launcher knows: did you mean -bootstrap-expect?
            agent -client=x -node= -advertise=y | the argument -node is empty, so Consul takes its host name; remove it and -node is derived
            agent -client=x -bind=eth0 | the argument -bind is not an IP address, so Consul refuses it: for the address of a network interface, set CONSUL_BIND_INTERFACE to its name
            agent -client=x -bind=10.0.0.9:8301 | the argument -bind is not an IP address, so Consul refuses it: for the address of a network interface, set CONSUL_BIND_INTERFACE to its name
            agent -client=x -advertise= | the argument -advertise is empty, so Consul takes its bind address; remove it and -advertise is derived
            """)
    void warnsOfWhatIsHardlyMeant(String line, String warning) {
        assertEquals(List.of(), Draft.of(line).problems());
        assertEquals(List.of(warning), Draft.of(line).warnings());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            CONSUL_SERVER=true BOOTSTRAP_EXPECT=1 agent | a cluster of one server starts without any other, and loses its data with it
            agent -server -bootstrap-expect=0 | a server with bootstrap_expect 0 never bootstraps a cluster, it only joins one
            CONSUL_SERVER=true BOOTSTRAP_EXPECT=5 agent -bootstrap-expect 3 | BOOTSTRAP_EXPECT has no effect: the argument -bootstrap-expect overrides it
            CONSUL_SERVER=true BOOTSTRAP_EXPECT=5 agent -bootstrap | BOOTSTRAP_EXPECT has no effect: the argument -bootstrap overrides it
            CONSUL_SERVER=false BOOTSTRAP_EXPECT=3 agent -server | CONSUL_SERVER=false has no effect: the argument -server says otherwise
            CONSUL_UI=true agent -ui=false              | CONSUL_UI has no effect: the argument -ui overrides it
            agent -node x                               | -node from metadata not passed: the argument -node overrides it
            agent --advertise=x                         | -advertise from metadata not passed: the argument -advertise overrides it
            TAG_KEY=a TAG_VALUE=b agent -retry-join c | -retry-join by TAG_KEY and TAG_VALUE not passed: the argument -retry-join overrides it
            CONSUL_RETRY_JOIN=a agent -retry-join c | -retry-join by CONSUL_RETRY_JOIN not passed: the argument -retry-join overrides it
            agent -client x                             | the default -client=0.0.0.0 is not passed: the argument -client overrides it
            network=HOST agent | -client not passed: with host networking a client's API stays on 127.0.0.1
            CONSUL_SERVER=true TAG_KEY=x agent -dev     | with -dev no flag is derived; not used: CONSUL_SERVER, TAG_KEY
            # a variable that loses anyway, of another product or wrong
            CONSUL_SERVER=host.example BOOTSTRAP_EXPECT=3 agent -server | CONSUL_SERVER has no effect: the argument -server overrides it
            CONSUL_SERVER=host.example agent -server=false | CONSUL_SERVER has no effect: the argument -server overrides it
            CONSUL_UI=http://host agent -ui             | CONSUL_UI has no effect: the argument -ui overrides it
            BOOTSTRAP_EXPECT=three agent -server -bootstrap-expect=3 | BOOTSTRAP_EXPECT has no effect: the argument -bootstrap-expect overrides it
            BOOTSTRAP_EXPECT=0 agent -server -bootstrap | BOOTSTRAP_EXPECT has no effect: the argument -bootstrap overrides it
            TAG_VALUE=a agent -retry-join b | -retry-join by TAG_KEY and TAG_VALUE not passed: the argument -retry-join overrides it
            CONSUL_RETRY_JOIN=a;b agent -retry-join b | -retry-join by CONSUL_RETRY_JOIN not passed: the argument -retry-join overrides it
            agent -node-meta instance-id:x | -node-meta=instance-id from metadata not passed: the argument -node-meta overrides it
            """)
    void saysWhoBeatWhom(String line, String note) {
        assertEquals(List.of(), Draft.of(line).problems());
        assertEquals(List.of(note), Draft.of(line).notes());
    }

    @ParameterizedTest
    @CsvSource({
        "true, agent",
        "true, agent -bind=10.0.0.5",
        "false, agent -dev",
        "false, agent -server",
        "false, TAG_KEY=a TAG_VALUE=b agent",
        "false, CONSUL_RETRY_JOIN=a agent",
        "false, agent -join=a",
        "false, CONSUL_LOCAL_CONFIG='{\"retry_join\": [\"a\"]}' agent",
        "false, CONSUL_LOCAL_CONFIG='{\"auto_config\": {\"server_addresses\": [\"a\"]}}' agent",
        "false, agent -config-file=/unreadable.json",
    })
    void knowsAClientWithoutServers(boolean alone, String line) {
        assertEquals(alone, Draft.of(line).definition().isAlone());
    }

    @Test
    void doesNotWarnAnAgentWithItsOwnNameInAnOverlayNetwork() {
        assertEquals(
                List.of(),
                Draft.of("here=10.7.0.2 beside=10.7.0.2 agent -bind=10.7.0.2 -node=web")
                        .warnings());
    }
}
