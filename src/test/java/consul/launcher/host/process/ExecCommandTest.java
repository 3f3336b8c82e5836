package consul.launcher.host.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ExecCommandTest {

    @Test
    void leavesTheUsersArgumentsToTheStarter() {
        ExecCommand execution = new ExecCommand(
                List.of("su-exec", "100:1000", "consul", "agent"), List.of("x", "y"), List.of(), Map.of());
        assertEquals("""
                shift 1
                exec 'su-exec' '100:1000' 'consul' 'agent' "$@"
                """, execution.script(3));
    }

    @Test
    void quotesEverythingThatAShellWouldExpand() {
        ExecCommand execution = new ExecCommand(
                List.of("a'b", "$(id)", "\"\\`", "n\nl", ""), List.of(), List.of(), Map.of("HOME", "/a b"));
        assertEquals(
                "export HOME='/a b'\nshift 0\nexec 'a'\\''b' '$(id)' '\"\\`' 'n\nl' '' \"$@\"\n", execution.script(0));
    }
}
