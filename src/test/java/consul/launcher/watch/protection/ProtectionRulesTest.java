package consul.launcher.watch.protection;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.agent.command.AgentRole;
import consul.launcher.agent.command.Discovery;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.common.protocol.Prerequisite;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.variable.Environment;
import consul.launcher.watch.protection.ProtectionSetup.Start;
import consul.launcher.watch.protection.ProtectionState.Kind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The states of the protections of a running agent. A protection that fails must never be shown as on.
final class ProtectionRulesTest {

    private final Map<String, String> variables = new HashMap<>();

    private AgentRole role = AgentRole.SERVER;
    private Start start = Start.SUPERVISED;
    private Optional<ExplicitSettings> configuration = Optional.of(ExplicitSettings.of(List.of()));
    private Observations observed = Observations.NONE;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            EC2_INSTANCE          | [RECOVERY, RESTORE, HOOKS]
            SEARCH_BY_TAG         | [REJOIN, RECOVERY, RESTORE]
            SERVERS_ANSWER        | [RECOVERY]
            LIFECYCLE_HOOKS       | [HOOKS]
            SNAPSHOT_ROUND        | [SNAPSHOTS]
            TOKENS                | [ACLS]
            RULES_TO_LEAVE        | [HOOKS]
            RULES_FOR_LAUNCH_HOOK | [HOOKS]
            RULES_TO_RECOVER      | [RECOVERY]
            RULES_TO_REJOIN       | [REJOIN]
            RULES_FOR_SNAPSHOTS   | [SNAPSHOTS]
            """)
    void reportsEachProtectionThatDependsOnAFailedPrerequisite(Prerequisite prerequisite, String affected) {
        askForAllOfTheLaunchersProtections();
        configure("acl{enabled=true}");

        observed = observed.with(prerequisite.holds(""));
        assertEquals(List.of(), protections().notWorking());

        observed = observed.with(prerequisite.fails("a fault"));
        assertEquals(affected, protections().notWorking().toString());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            EXEC    | [RECOVERY, SNAPSHOTS, RESTORE, HOOKS, ALARMS]
            FOREIGN | [REJOIN, RECOVERY, SNAPSHOTS, RESTORE, HOOKS, ALARMS]
            """)
    void reportsEachProtectionThatNeedsALauncherIfNoneRuns(Start without, String affected) {
        askForAllOfTheLaunchersProtections();
        start = without;

        assertEquals(affected, protections().notWorking().toString());
    }

    @Test
    void reportsEachProtectionThatNeedsEc2IfItsEndpointIsWrong() {
        askForAllOfTheLaunchersProtections();
        variables.put("AWS_ENDPOINT_URL_EC2", "ftp://wrong");

        assertEquals(
                "[REJOIN, RECOVERY, RESTORE, HOOKS]", protections().notWorking().toString());
    }

    @Test
    void reportsThatAClosedApiPreventsRecoveryAndRestoreUnlessThereIsOnlyOneServer() {
        askForAllOfTheLaunchersProtections();
        configure("enable_script_checks=true");
        assertEquals(
                List.of(Protection.RECOVERY, Protection.RESTORE), protections().notWorking());

        variables.put("BOOTSTRAP_EXPECT", "1");
        assertEquals(List.of(), protections().notWorking());
    }

    @ParameterizedTest
    @CsvSource({"CLIENT, SUPERVISED", "SERVER, EXEC"})
    void judgesSnapshotsThatOthersTakeByTheirStore(AgentRole own, Start how) {
        variables.put("CONSUL_SNAPSHOT_URL", "file:///snapshots");
        role = own;
        start = how;

        observed = observed.with(Prerequisite.SNAPSHOT_ROUND.holds("a recent one"));
        assertEquals(Kind.ON, kindOf(Protection.SNAPSHOTS));

        observed = observed.with(Prerequisite.SNAPSHOT_ROUND.fails("an old one"));
        assertEquals(Kind.NOT_WORKING, kindOf(Protection.SNAPSHOTS));
    }

    @Test
    void reportsTokensThatNobodyCreatesInExecModeUnlessTheClusterHasThem() {
        configure("acl{enabled=true}");
        start = Start.EXEC;
        variables.put("CONSUL_ACL_MANAGEMENT_TOKEN", "11111111-1111-1111-1111-111111111111");
        assertEquals(Kind.ON, kindOf(Protection.ACLS));

        variables.put("CONSUL_ACL_AGENT_TOKEN", "22222222-2222-2222-2222-222222222222");
        assertEquals(Kind.NOT_WORKING, kindOf(Protection.ACLS));

        observed = observed.with(Prerequisite.TOKENS.holds(""));
        assertEquals(Kind.ON, kindOf(Protection.ACLS));
    }

    @Test
    void reportsTlsAsOnIfOutgoingConnectionsAreVerified() {
        variables.put("CONSUL_TLS_CA", "an authority");
        configure("ca_file=\"ca.pem\" verify_outgoing=true");

        assertEquals(Kind.ON, kindOf(Protection.TLS));
    }

    @Test
    void reportsTlsThatTheConfigurationTurnsOffUnlessTheVariablesAskForThat() {
        configure("ca_file=\"ca.pem\" cert_file=\"cert.pem\" verify_outgoing=false");
        assertEquals(Kind.ON, kindOf(Protection.TLS));

        variables.put("CONSUL_TLS_CA", "an authority");
        assertEquals(Kind.NOT_WORKING, kindOf(Protection.TLS));

        variables.put("CONSUL_TLS_VERIFY", "none");
        assertEquals(Kind.ON, kindOf(Protection.TLS));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            SERVER | SUPERVISED | encrypt="a2V5"            | ON
            SERVER | SUPERVISED | encrypt=""                | NOT_WORKING
            SERVER | SUPERVISED | ui=true                   | NOT_WORKING
            SERVER | FOREIGN    | ui=true                   | NOT_WORKING
            DEV    | SUPERVISED | ui=true                   | OFF
            CLIENT | SUPERVISED | auto_config{enabled=true} | UNKNOWN
            SERVER | SUPERVISED | unreadable{               | UNKNOWN
            """)
    void judgesTheGossipKeyByWhatConsulReadsAndNotByTheVariable(AgentRole own, Start how, String hcl, Kind expected) {
        variables.put("CONSUL_ENCRYPT", "a2V5");
        role = own;
        start = how;
        configure(hcl);

        assertEquals(expected, kindOf(Protection.GOSSIP_KEY));
    }

    @Test
    void restoresWithoutTheRecoveryButNotOnAServerThatOnlyJoins() {
        askForAllOfTheLaunchersProtections();
        variables.put("CONSUL_QUORUM_RECOVERY", "off");
        assertEquals(Kind.ON, kindOf(Protection.RESTORE));

        variables.remove("BOOTSTRAP_EXPECT");
        assertEquals(Kind.NOT_WORKING, kindOf(Protection.RESTORE));

        configure("bootstrap=true");
        assertEquals(Kind.ON, kindOf(Protection.RESTORE));
    }

    private void askForAllOfTheLaunchersProtections() {
        variables.putAll(Map.of(
                "BOOTSTRAP_EXPECT", "3",
                "TAG_KEY", "Role",
                "TAG_VALUE", "consul",
                "CONSUL_QUORUM_RECOVERY", "auto",
                "CONSUL_SNAPSHOT_URL", "file:///snapshots",
                "CONSUL_SNAPSHOT_RESTORE", "auto",
                "CONSUL_LAUNCH_HOOK", "in",
                "CONSUL_TERMINATION_HOOK", "out",
                "CONSUL_STATUS_LOG", "true"));
    }

    private void configure(String hcl) {
        configuration = Optional.of(ExplicitSettings.of(List.of("-hcl", hcl)));
    }

    private Kind kindOf(Protection protection) {
        return protections().of(protection).kind();
    }

    private Protections protections() {
        Settings settings = Settings.read(new Environment(variables));
        var agent = new ProtectionSetup(
                settings, role, start, configuration, Discovery.NONE, /* hasKeyring= */ false, Optional.empty());
        return ProtectionRules.decide(agent, observed);
    }
}
