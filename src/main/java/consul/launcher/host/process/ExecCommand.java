package consul.launcher.host.process;

import consul.launcher.common.log.ShellWords;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// A command line: the launcher's words, then the user's arguments, which are passed on unchanged.
///
/// @param leading the launcher's words: the tool that changes the user, the program, its derived flags
/// @param tail the last of the user's arguments
/// @param trailing the launcher's flags that must follow the user's
/// @param environment variables to set on top of the launcher's own
public record ExecCommand(
        List<String> leading, List<String> tail, List<String> trailing, Map<String, String> environment) {

    public ExecCommand {
        leading = List.copyOf(leading);
        tail = List.copyOf(tail);
        trailing = List.copyOf(trailing);
        environment = Map.copyOf(environment);
    }

    /// The whole command.
    public List<String> words() {
        return Stream.of(leading, tail, trailing).flatMap(List::stream).toList();
    }

    /// With further words at its end.
    public ExecCommand followedBy(List<String> more) {
        List<String> longer = new ArrayList<>(trailing);
        longer.addAll(more);
        return new ExecCommand(leading, tail, longer, environment);
    }

    /// With further variables.
    public ExecCommand with(Map<String, String> more) {
        Map<String, String> all = new HashMap<>(environment);
        all.putAll(more);
        return new ExecCommand(leading, tail, trailing, all);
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
        script.append("\"$@\"");
        trailing.forEach(word -> script.append(" " + ShellWords.quoted(word)));
        return script + "\n";
    }
}
