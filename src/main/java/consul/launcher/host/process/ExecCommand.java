package consul.launcher.host.process;

import consul.launcher.common.log.ShellWords;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A command line: the launcher's words, then the user's arguments, which are passed on unchanged.
///
/// @param leading the launcher's words: the tool that changes the user, the program, its derived flags
/// @param tail the last of the user's arguments
/// @param environment variables to set on top of the launcher's own
public record ExecCommand(List<String> leading, List<String> tail, Map<String, String> environment) {

    public ExecCommand {
        leading = List.copyOf(leading);
        tail = List.copyOf(tail);
        environment = Map.copyOf(environment);
    }

    /// The whole command.
    public List<String> words() {
        List<String> words = new ArrayList<>(leading);
        words.addAll(tail);
        return words;
    }

    /// With further words at its end. Only for a supervised command, which needs no [#script].
    public ExecCommand followedBy(List<String> more) {
        List<String> longer = new ArrayList<>(tail);
        longer.addAll(more);
        return new ExecCommand(leading, longer, environment);
    }

    /// With further variables.
    public ExecCommand with(Map<String, String> more) {
        Map<String, String> all = new HashMap<>(environment);
        all.putAll(more);
        return new ExecCommand(leading, tail, all);
    }

    /// The shell code by which the starter script becomes the command. The script refers to the starter's own `$@`
    /// for the user's arguments, so any byte is safe in them.
    ///
    /// @param given how many arguments the starter has; the last of them are the tail
    public String script(int given) {
        StringBuilder script = new StringBuilder();
        environment.forEach((name, value) -> script.append("export " + name + "=" + ShellWords.quoted(value) + "\n"));
        script.append("shift " + (given - tail.size()) + "\n");
        script.append("exec ");
        for (String word : leading) {
            script.append(ShellWords.quoted(word) + " ");
        }
        script.append("\"$@\"\n");
        return script.toString();
    }
}
