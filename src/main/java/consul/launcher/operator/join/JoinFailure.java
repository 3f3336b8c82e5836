package consul.launcher.operator.join;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.common.log.ScreenText;
import java.util.Collection;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Consul's reason for a failed join, for the log.
final class JoinFailure {

    private JoinFailure() {}

    /// The end of a sentence; an empty string if Consul has given no reason.
    static String reason(ApiAnswer<String> answer) {
        return answer.errorText()
                .map(text -> " (Consul says \"" + ScreenText.reason(text) + "\")")
                .orElse("");
    }

    /// The same for rounds whose outcomes differ only in words with a digit: addresses, ports and instance ids.
    static String kind(Collection<String> outcomes) {
        return outcomes.stream()
                .map(outcome -> outcome.replaceAll("(?<!\\S)(?=\\S*[0-9])\\S++", ""))
                .collect(Collectors.toCollection(TreeSet::new))
                .toString();
    }
}
