package consul.launcher.contract;

import static consul.launcher.contract.Scenario.CONSUL;
import static consul.launcher.contract.Scenario.CONSUL_UID;
import static consul.launcher.contract.Scenario.ownerAndMode;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.contract.Scenario.Outcome;
import consul.launcher.testkit.Recorder.Call;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The user that Consul runs as: rules 19 to 23 and 27.
@NeedsRoot
final class PrivilegesProcessIT extends WithScenario {

    /// @param ids `uid:gid`
    private static void assertRunsAs(String ids, String home, Call call) {
        int uid = Integer.parseInt(ids.replaceFirst(":.*", ""));
        int gid = Integer.parseInt(ids.replaceFirst(".*:", ""));
        assertEquals(Collections.nCopies(4, uid), call.uids(), "real, effective, saved and file system uid");
        assertEquals(Collections.nCopies(4, gid), call.gids(), "real, effective, saved and file system gid");
        assertEquals(List.of(gid), call.groups(), "supplementary groups");
        assertEquals(home, call.variable("HOME").orElse("unset"), "HOME");
        assertEquals(0, Long.parseLong(call.field("CapEff"), 16), "effective capabilities");
    }

    /// @param tool the program that changes the user; the real setpriv changes everything itself
    @ParameterizedTest
    @CsvSource({
        "su-exec, supervise, agent -dev",
        "su-exec, exec, members",
        "gosu, supervise, agent -dev",
        "gosu, exec, consul",
        "setpriv, supervise, agent -dev",
        "setpriv, exec, agent -dev",
        "setpriv, exec, version",
    })
    @DisplayName("rules 19 and 22: Consul runs as the user and group consul, by su-exec, else gosu, else setpriv")
    void runsAsConsul(String tool, String mode, String command) {
        if (tool.equals("setpriv")) {
            scenario.withoutProgram("su-exec").withRealProgram(tool);
        } else if (tool.equals("gosu")) {
            scenario.withoutProgram("su-exec").installPrivilegeTool(tool);
        }

        Outcome outcome = scenario.with("CONSUL_LAUNCHER_MODE", mode).runs(command);

        assertRunsAs(CONSUL, "/home/consul", outcome.consul());
        if (!tool.equals("setpriv")) {
            Call call = outcome.calls(tool).getFirst();
            assertEquals(CONSUL, call.arguments().getFirst());
            assertTrue(call.arguments().get(1).endsWith("consul"));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "1500, 1600, 1500:1600, /home/operator",
        "operator, operator, 1500:1600, /home/operator",
        "100, '', 100:1000, /home/consul",
        "'', 1600, 100:1600, /home/consul",
        "4711, 4712, 4711:4712, /",
    })
    @DisplayName("rule 19: CONSUL_UID and CONSUL_GID override, as numbers or names; empty ones don't")
    void runsAsTheGivenUser(String user, String group, String ids, String home) {
        Outcome outcome =
                scenario.with("CONSUL_UID", user).with("CONSUL_GID", group).run("agent", "-dev");

        assertRunsAs(ids, home, outcome.consul());
        assertEquals(ids + " 755", ownerAndMode(scenario.data()), "the directories are theirs");
    }

    @ParameterizedTest
    @ValueSource(strings = {"nobodyknows", "12x", "-1", "4294967295", "1000:1000", "ü"})
    @DisplayName("rule 19: a user or group that doesn't exist is exit code 1 and names it")
    void refusesAnUnknownUser(String value) {
        Outcome outcome = scenario.with("CONSUL_UID", value)
                .with("CONSUL_GID", value)
                .refuses(1, "agent", "-dev")
                .assertTells("CONSUL_UID", value)
                .assertTells("CONSUL_GID", value);

        assertEquals(2, outcome.lines("ERROR").size(), outcome::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"agent", "version"})
    @DisplayName("rule 19: an image without a user consul is exit code 1")
    void refusesWithoutTheUser(String command) {
        scenario.prepared(
                "echo root:x:0:0:root:/root:/bin/sh >" + scenario.home() + "/passwd",
                "echo root:x:0: >" + scenario.home() + "/group");

        scenario.refuses(1, command).assertTells("consul", "CONSUL_UID");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "false"})
    @DisplayName("rule 19: CONSUL_DISABLE_PERM_MGMT set, even empty: no drop, no chown, no setcap")
    void leavesPermissionsAlone(String value) {
        List<String> before = scenario.tree();

        Outcome outcome = scenario.with("CONSUL_DISABLE_PERM_MGMT", value)
                .with("CONSUL_ALLOW_PRIVILEGED_PORTS", "true")
                .with("CONSUL_UID", "nobodyknows")
                .run("agent", "-dev");

        assertEquals(0, outcome.consul().uids().getFirst(), outcome::toString);
        assertEquals("/somewhere", outcome.consul().variable("HOME").orElse(""));
        assertEquals(1, outcome.calls().size(), outcome::toString);
        assertEquals(before, scenario.tree());
    }

    @Test
    @DisplayName("rule 20: a directory of another owner is chowned, through a link too, and nothing in it")
    void chownsTheDirectoriesAlone() throws IOException {
        Path inData = Files.createDirectory(scenario.data().resolve("raft"));
        Path link = Files.createSymbolicLink(scenario.work().resolve("link"), scenario.data());

        scenario.with("CONSUL_DATA_DIR", link.toString()).run("agent", "-dev");

        assertEquals(CONSUL + " 755", ownerAndMode(scenario.data()));
        assertEquals(CONSUL + " 755", ownerAndMode(scenario.config()));
        assertEquals("0:0 755", ownerAndMode(inData));
    }

    @Test
    @DisplayName("rule 20: a directory of the right owner isn't touched, whatever its group")
    void leavesTheRightOwnerAlone() {
        List<String> before = scenario.owned(CONSUL_UID, 4712).tree();

        scenario.run("agent", "-dev");

        assertEquals(before, scenario.tree());
    }

    @Test
    @DisplayName(
            "rule 21: CONSUL_ALLOW_PRIVILEGED_PORTS, even empty: setcap on the real binary, as root, before Consul")
    void allowsPrivilegedPorts() throws IOException {
        Path real = scenario.programs().install(scenario.home().resolve("consul-1.8.7"));
        scenario.withProgram("consul", real).with("CONSUL_ALLOW_PRIVILEGED_PORTS", "");

        Outcome outcome = scenario.run("agent", "-dev");

        assertEquals(
                List.of("setcap", "su-exec"),
                outcome.calls().stream().map(Call::name).limit(2).toList());
        Call setcap = outcome.calls().getFirst();
        assertEquals(List.of("cap_net_bind_service=+ep", real.toString()), setcap.arguments());
        assertEquals(0, setcap.uids().getFirst());

        scenario.programs().forget();
        scenario.run("sh", "-c", ":");
        scenario.without("CONSUL_ALLOW_PRIVILEGED_PORTS").run("version");
        assertEquals(List.of(), scenario.programs().calls("setcap"), "not for another command, and not unasked");
    }

    @Test
    @DisplayName("rule 21: a setcap that fails or doesn't exist ends the start")
    void endsWhenSetcapFails() {
        scenario.with("CONSUL_ALLOW_PRIVILEGED_PORTS", "")
                .programs()
                .does("setcap", "echo 'Failed to set capabilities: sorry' >&2; exit 1\n");

        Outcome outcome = scenario.run("agent", "-dev").exits(1);

        assertEquals(List.of(), outcome.calls("consul"));
        outcome.assertOneError("setcap", "sorry", "CONSUL_ALLOW_PRIVILEGED_PORTS");
        outcome.assertSpeaksPlainly();

        scenario.withoutProgram("setcap")
                .refuses(1, "agent", "-dev")
                .assertTells("setcap", "CONSUL_ALLOW_PRIVILEGED_PORTS");
    }

    @ParameterizedTest
    @CsvSource({"supervise, agent -dev, 1", "exec, agent -dev, 1", "supervise, consul agent -dev, 1", "exec, members, 0"
    })
    @DisplayName("rule 27: root without any such program, as in the UBI variant: Consul as root, with a warning")
    void goesOnAsRootWithoutAnyTool(String mode, String command, int warnings) {
        List<String> before = scenario.tree();
        scenario.withoutProgram("su-exec")
                .withoutProgram("setcap")
                .with("CONSUL_ALLOW_PRIVILEGED_PORTS", "")
                .with("CONSUL_LAUNCHER_MODE", mode);

        Outcome outcome = scenario.runs(command);

        assertEquals(0, outcome.consul().uids().getFirst(), outcome::toString);
        assertEquals("/somewhere", outcome.consul().variable("HOME").orElse(""));
        assertEquals(before, scenario.tree(), "no owner is changed");
        assertEquals(warnings, outcome.lines("WARN").size(), outcome::toString);
        if (warnings > 0) {
            outcome.assertTells("as root", "su-exec", "gosu", "setpriv", "CONSUL_DISABLE_PERM_MGMT");
        }
    }

    @ParameterizedTest
    @CsvSource({"1234, 0", "100, 1000"})
    @DisplayName("rules 23 and 27: who isn't root skips chown, setcap and the drop, and goes on")
    void goesOnWithoutRoot(int uid, int gid) {
        Outcome outcome = scenario.owned(uid, gid)
                .as(uid, gid)
                .with("CONSUL_ALLOW_PRIVILEGED_PORTS", "true")
                .with("CONSUL_UID", "4711")
                .with("CONSUL_LOCAL_CONFIG", "{}")
                .run("agent", "-dev");

        assertEquals(uid, outcome.consul().uids().getFirst());
        assertEquals(gid, outcome.consul().gids().getFirst());
        assertEquals("/somewhere", outcome.consul().variable("HOME").orElse(""));
        assertEquals(1, outcome.calls().size(), outcome::toString);
        assertEquals(uid + ":" + gid + " 640", ownerAndMode(scenario.localConfig()));
    }

    @Test
    @DisplayName("rule 9: a root without the capability CHOWN writes local.json for all to read, as the script does")
    void writesLocalConfigWithoutChown() {
        scenario.owned(CONSUL_UID, 1000)
                .startedBy("setpriv", "--bounding-set=-chown", "--inh-caps=-chown")
                .with("CONSUL_LOCAL_CONFIG", "{}")
                .runs("agent")
                .exits(0);

        assertEquals("0:0 644", ownerAndMode(scenario.localConfig()));
    }

    @Test
    @DisplayName("a root without the capability DAC_OVERRIDE starts Consul on a directory that only Consul may enter")
    void startsOnADirectoryThatItMayNotEnter() throws IOException {
        Files.setPosixFilePermissions(scenario.data(), PosixFilePermissions.fromString("rwx------"));

        scenario.owned(CONSUL_UID, 1000)
                .startedBy(
                        "setpriv",
                        "--bounding-set=-dac_override,-dac_read_search",
                        "--inh-caps=-dac_override,-dac_read_search")
                .runs("agent")
                .exits(0)
                .assertTells("can't be locked", "DAC_OVERRIDE");
    }
}
