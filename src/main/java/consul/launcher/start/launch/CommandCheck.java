package consul.launcher.start.launch;

import consul.launcher.common.variable.Environment;
import consul.launcher.host.container.Executables;
import consul.launcher.start.context.LaunchException;
import consul.launcher.start.context.Product;
import consul.launcher.start.plan.LaunchPlan;

/// Checks that a planned command can be executed here, before anything is changed for it.
final class CommandCheck {

    private CommandCheck() {}

    /// Arguments must reach Consul unchanged, and Java can't pass bytes that are not UTF-8 to a child.
    static void requireUtf8Arguments(LaunchPlan plan) {
        for (String word : plan.invocation().execution().tail()) {
            if (!isUtf8(word)) {
                throw new LaunchException(
                        LaunchException.USAGE,
                        "an argument is not valid UTF-8: correct it, or set CONSUL_LAUNCHER_MODE=exec,"
                                + " which passes any byte on");
            }
        }
    }

    /// Fails with a shell's exit code if there is no such program. A name that isn't valid UTF-8 is left for the shell
    /// to check.
    static void requireProgram(LaunchPlan plan, Environment environment) {
        String program = plan.invocation().program().getFirst();
        if (!isUtf8(program) || Executables.find(environment, program).isPresent()) {
            return;
        }
        if (Executables.exists(environment, program)) {
            throw new LaunchException(
                    LaunchException.NOT_EXECUTABLE,
                    "'" + program + "' is not an executable file: correct the command, or its mode in the image");
        }
        String where = program.contains("/") ? "" : " on the PATH";
        throw new LaunchException(
                LaunchException.NOT_FOUND, "'" + program + "' is not found" + where + ": " + remedy(program));
    }

    private static String remedy(String program) {
        if (Product.isCommand(program)) {
            return "the launcher's command is consul-launcher " + program;
        }
        if (program.indexOf(' ') > 0) {
            return "give each word as an argument of its own, such as \"agent\", \"-server\"";
        }
        return "correct the command, or install the program in the image";
    }

    private static boolean isUtf8(String word) {
        return word.indexOf(Environment.UNREADABLE) < 0;
    }
}
