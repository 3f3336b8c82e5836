package consul.launcher.watch.formation;

import consul.launcher.agent.api.Member;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// [FormationFacts] in the short form of a table's row.
public final class Facts {

    private Facts() {}

    /// @param agents as [#members] takes them; the first is the local agent
    /// @param join one entry, `tag`, or `-` for none
    /// @param more any of `aws`, `led`, `refused`, `no-route`, `ca`, `size=3` and `size=?`
    public static FormationFacts of(String agents, String join, String more) {
        List<Member> members = members(agents);
        List<String> words = List.of(more.split(" ", -1));
        Optional<Integer> size =
                words.contains("size=3") ? Optional.of(3) : Optional.of(0).filter(_ -> !words.contains("size=?"));
        List<String> entries = switch (join) {
            case "-" -> List.of();
            case "tag" -> List.of("provider=aws tag_key=hidden tag_value=consul");
            default -> List.of(join);
        };
        return new FormationFacts(
                members.getFirst(),
                entries,
                size,
                words.contains("ca"),
                words.contains("aws") || join.equals("tag"),
                members.size(),
                members.stream().filter(Member::isServer).toList(),
                words.contains("led"),
                Optional.of("rpc error making call: EOF").filter(_ -> words.contains("refused")),
                words.contains("no-route") ? Map.of("10.0.0.1:8300", "No route to host") : Map.of());
    }

    /// Words such as `s2:expect=3:use_tls:failed`: the server `s2` at 10.0.0.2. A name that begins with `c` is a
    /// client's.
    static List<Member> members(String agents) {
        return Stream.of(agents.split(" ")).map(Facts::member).toList();
    }

    private static Member member(String word) {
        List<String> parts = List.of(word.split(":"));
        String name = parts.getFirst();
        Map<String, String> tags = new HashMap<>(Map.of("dc", "dc1", "port", "8300"));
        tags.put("role", name.startsWith("c") ? "node" : "consul");
        for (String tag : parts.subList(1, parts.size())) {
            String[] pair = tag.split("=", 2);
            tags.put(pair[0], pair.length > 1 ? pair[1] : "1");
        }
        Member.Status status = parts.contains("failed") ? Member.Status.FAILED : Member.Status.ALIVE;
        return new Member(name, "10.0.0." + name.charAt(1), 8301, status, tags);
    }
}
