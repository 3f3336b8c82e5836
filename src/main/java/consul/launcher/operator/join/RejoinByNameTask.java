package consul.launcher.operator.join;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.config.Addresses;
import consul.launcher.common.protocol.Next;
import consul.launcher.operator.task.Step;
import consul.launcher.operator.task.Task;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.DoubleSupplier;

/// The [RejoinTask] of a client without a tag: it repeats Consul's own retry-join. Consul resolves each name anew.
///
/// @param names the host names and addresses of its `-retry-join`
/// @param chance a random number from 0 to 1
public record RejoinByNameTask(ConsulClient agent, List<String> names, DoubleSupplier chance) implements Task {

    @Override
    public Next run(Step step) {
        List<String> inTurn = new ArrayList<>(names);
        Collections.rotate(inTurn, -step.call().earlierCalls());
        // Sorted, so that the same outcome is the same line of the log.
        Set<String> outcomes = new TreeSet<>();
        inTurn.stream().limit(JoinPolicy.MAX_JOINS).forEach(name -> outcomes.add(join(name)));
        step.info(JoinFailure.kind(outcomes), "no server in sight: " + String.join("; ", outcomes));
        return RejoinTask.nextRound(step, chance);
    }

    /// Returns the outcome, for the log.
    private String join(String name) {
        ApiAnswer<String> answer = agent.join(Addresses.bracketed(name));
        return switch (answer) {
            case ApiAnswer.Ok<String> _ -> "joined " + name;
            case ApiAnswer.Denied<String> _ -> "can't join " + name + ": " + answer.describe();
            default -> "can't join " + name + JoinFailure.reason(answer);
        };
    }
}
