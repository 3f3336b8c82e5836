package consul.launcher.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.start.plan.LaunchPlan;
import consul.launcher.watch.protection.Protection;
import consul.launcher.watch.protection.ProtectionState;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What the settings alone say of a server's protections.
final class ProtectionsPlanTest {

    @TempDir
    private Path home;

    /// `TAG` and `STORE` stand for right values of the tag and the snapshots' URL.
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            GOSSIP_KEY | CONSUL_UI=true                                   | off: CONSUL_ENCRYPT is not set
            GOSSIP_KEY | CONSUL_LOCAL_CONFIG={"encrypt":"a2V5"}           | on:
            GOSSIP_KEY | CONSUL_LOCAL_CONFIG={"encrypt":"a2V5","encrypt_verify_outgoing":false} | off: encrypt_verify_outgoing in
            ACLS       | CONSUL_ACL_POLICY=allow                          | on: the default policy is allow
            ACLS       | CONSUL_LOCAL_CONFIG={"acl":{"enabled":true,"default_policy":"deny"}} | on: the default policy is deny
            ACLS       | CONSUL_ACL_POLICY=deny CONSUL_LOCAL_CONFIG={"acl":{"enabled":false}} | not working: acl.enabled in
            TLS        | CONSUL_LOCAL_CONFIG={"ca_file":"ca.pem"}         | off: Consul has an authority, but no certificate
            TLS        | CONSUL_LOCAL_CONFIG={"ca_file":"ca.pem","cert_file":"cert.pem"} | on: it is offered, but not required
            TLS        | CONSUL_LOCAL_CONFIG={"ca_file":"ca.pem","verify_outgoing":true} | on: RPC
            REJOIN     | TAG                                              | on: by the tag Role=consul
            REJOIN     | TAG_KEY=Role                                     | not working: TAG_KEY is set without TAG_VALUE
            REJOIN     | TAG AWS_ENDPOINT_URL_EC2=ftp://x                 | not working: AWS_ENDPOINT_URL_EC2
            REJOIN     | CONSUL_SERVER=false CONSUL_RETRY_JOIN=consul.internal | on: by the addresses
            RECOVERY   | TAG                                              | on: advise
            RECOVERY   | TAG CONSUL_QUORUM_RECOVERY=off                   | off: CONSUL_QUORUM_RECOVERY=off
            RECOVERY   | CONSUL_UI=true                                   | off: it can't work without TAG_KEY
            RECOVERY   | CONSUL_QUORUM_RECOVERY=advise                    | not working: it can't work without TAG_KEY
            RECOVERY   | TAG CONSUL_LAUNCHER_MODE=exec                    | off: with CONSUL_LAUNCHER_MODE=exec
            RECOVERY   | TAG CONSUL_QUORUM_RECOVERY=automatic             | not working: CONSUL_QUORUM_RECOVERY is
            RECOVERY   | TAG CONSUL_QUORUM_RECOVERY=auto CONSUL_QUORUM_RECOVERY_MAX_LOSS=some | not working: CONSUL_QUORUM_RECOVERY_MAX_LOSS
            RECOVERY   | TAG CONSUL_LOCAL_CONFIG={"enable_script_checks":true} | not working: other servers can't ask this one
            RECOVERY   | CONSUL_SERVER=false CONSUL_QUORUM_RECOVERY=auto  | off: it is for servers
            SNAPSHOTS  | STORE                                            | on: into file:///s
            SNAPSHOTS  | STORE CONSUL_SNAPSHOT_RETAIN=many                | on:
            SNAPSHOTS  | CONSUL_SNAPSHOT_URL=s3://s3://bucket/consul      | not working: CONSUL_SNAPSHOT_URL
            SNAPSHOTS  | STORE CONSUL_SNAPSHOT_INTERVAL=often             | not working: CONSUL_SNAPSHOT_INTERVAL
            SNAPSHOTS  | CONSUL_SNAPSHOT_URL=s3://bucket AWS_ENDPOINT_URL_S3=ftp://x | not working: AWS_ENDPOINT_URL_S3
            SNAPSHOTS  | CONSUL_SNAPSHOT_INTERVAL=1h                      | not working: CONSUL_SNAPSHOT_URL is not set
            SNAPSHOTS  | STORE CONSUL_SERVER=false CONSUL_LAUNCHER_MODE=exec | off: it is for servers
            RESTORE    | TAG STORE                                        | on: auto
            RESTORE    | STORE                                            | off: it can't work without TAG_KEY
            RESTORE    | STORE CONSUL_SNAPSHOT_RESTORE=auto               | not working: it can't work without TAG_KEY
            RESTORE    | STORE CONSUL_SNAPSHOT_RESTORE=advise             | not working: it can't work without TAG_KEY
            RESTORE    | TAG STORE CONSUL_SNAPSHOT_RESTORE=advise         | on: advise
            RESTORE    | TAG STORE CONSUL_SNAPSHOT_OVERWRITE=true         | on: auto
            RESTORE    | CONSUL_SNAPSHOT_RESTORE=off                      | off: CONSUL_SNAPSHOT_RESTORE=off
            RESTORE    | CONSUL_SNAPSHOT_RESTORE=auto                     | not working: CONSUL_SNAPSHOT_URL is not set
            RESTORE    | TAG STORE CONSUL_SNAPSHOT_RESTORE=yes            | not working: CONSUL_SNAPSHOT_RESTORE
            HOOKS      | CONSUL_LAUNCH_HOOK=in CONSUL_TERMINATION_HOOK=out | on: launch hook in, termination hook out
            HOOKS      | CONSUL_LAUNCH_HOOK=in CONSUL_LEAVE=never         | on: launch hook in
            HOOKS      | CONSUL_TERMINATION_HOOK=out CONSUL_LEAVE=never   | not working: with CONSUL_LEAVE=never
            HOOKS      | CONSUL_TERMINATION_HOOK=out CONSUL_LEAVE=soon    | not working: CONSUL_LEAVE is
            HOOKS      | CONSUL_LAUNCH_HOOK=${hook}                       | not working: CONSUL_LAUNCH_HOOK
            ALARMS     | CONSUL_UI=true                                   | off: CONSUL_STATUS_LOG is not set
            """)
    void saysWhetherAProtectionWorksAndWarnsOnceIfItDoesNot(Protection protection, String variables, String beginning) {
        LaunchPlan plan = plan(variables);

        ProtectionState state = plan.protections().orElseThrow().of(protection);

        assertTrue(state.line().startsWith(beginning), state::line);
        List<String> warnings = plan.warnings().stream()
                .filter(warning -> warning.startsWith(protection.label() + " not ") || warning.equals(state.text()))
                .toList();
        assertEquals(state.isNotWorking() ? List.of(protection.label() + " " + state.line()) : List.of(), warnings);
    }

    @Test
    void doesNotSayThatAclsDenyWhereTheUsersConfigurationTurnsThemOff() {
        List<String> warnings = plan("CONSUL_ACL_POLICY=deny CONSUL_LOCAL_CONFIG={\"acl\":{\"enabled\":false}}")
                .warnings();

        assertFalse(String.join("", warnings).contains("deny by default"), warnings::toString);
    }

    @Test
    void warnsOfHooksOnAClient() {
        List<String> warnings =
                plan("CONSUL_SERVER=false CONSUL_LAUNCH_HOOK=in").warnings();

        assertTrue(
                String.join("", warnings).contains("lifecycle hooks are completed for servers only"),
                warnings::toString);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            CONSUL_UI=true                                    | true
            CONSUL_LEAVE=always                               | false
            CONSUL_LOCAL_CONFIG={"leave_on_terminate":true}   | false
            CONSUL_SERVER=false                               | false
            """)
    void warnsOfAServerOnFargateThatDoesNotLeave(String variables, boolean warns) {
        List<String> warnings =
                plan("AWS_EXECUTION_ENV=AWS_ECS_FARGATE " + variables).warnings();

        assertEquals(warns, String.join("", warnings).contains("set CONSUL_LEAVE=always"), warnings::toString);
    }

    private LaunchPlan plan(String text) {
        Map<String, String> variables = new TreeMap<>(Map.of("CONSUL_SERVER", "true", "BOOTSTRAP_EXPECT", "3"));
        String complete = text.replaceFirst("^TAG\\b(?!_)", "TAG_KEY=Role TAG_VALUE=consul")
                .replaceFirst("\\bSTORE\\b", "CONSUL_SNAPSHOT_URL=file:///s");
        for (String assignment : complete.split(" ")) {
            String[] pair = assignment.split("=", 2);
            variables.put(pair[0], pair[1]);
        }
        return PlannedAgent.of(home, variables).result().orThrow();
    }
}
