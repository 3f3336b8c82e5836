package consul.launcher.watch.dispatch;

import consul.launcher.common.json.Json;
import consul.launcher.common.json.JsonException;
import consul.launcher.common.log.Log;
import consul.launcher.common.log.LoggedFaults;
import consul.launcher.common.protocol.Duty;
import consul.launcher.common.protocol.Message;
import consul.launcher.common.protocol.Message.Call;
import consul.launcher.common.protocol.Message.Reply;
import consul.launcher.common.protocol.Need;
import consul.launcher.common.protocol.Next;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The servers' addresses, which a short-lived operator process gets from EC2. Also works before Consul starts.
public sealed interface ServerSearch {

    /// @param addresses one of each instance, at which it is asked and joined. Of a large fleet only some
    /// @param allAddresses every address of every instance, to compare with one that a server advertises
    record Found(List<String> addresses, List<String> allAddresses, List<String> problems) implements ServerSearch {}

    /// EC2 couldn't be asked, so any number of servers may run.
    record Unanswered(List<String> problems) implements ServerSearch {}

    /// For the caller to log; no later operator repeats them.
    List<String> problems();

    /// Blocks until the operator has answered or failed.
    static ServerSearch run(OperatorCommand command, Log log) {
        try {
            OperatorProcess operator = OperatorProcess.start(command, OperatorLimits.DEFAULT.silence(), log);
            try {
                return ask(operator, log.faults());
            } finally {
                operator.kill();
                operator.awaitEnd();
            }
        } catch (IOException | JsonException e) {
            return new Unanswered(List.of("the operator can't search for servers: " + e.getMessage()));
        }
    }

    private static ServerSearch ask(OperatorProcess operator, LoggedFaults faults) throws IOException, JsonException {
        Need need = new Need(Need.Cause.STARTING, Instant.now());
        operator.expect("list the servers", Duty.FIND_SERVERS.limit());
        operator.send(new Call(Duty.FIND_SERVERS, need, 0, Optional.empty(), Json.newObject()));
        List<String> problems = new ArrayList<>();
        for (Optional<Message> next = operator.receive(); next.isPresent(); next = operator.receive()) {
            if (next.get() instanceof Message.FaultFound found) {
                faults.add(found.topic(), found.fault());
                problems.add(found.line());
            }
            if (next.get() instanceof Reply reply) {
                return resultOf(reply, problems);
            }
        }
        throw new IOException("it " + operator.awaitEnd());
    }

    private static ServerSearch resultOf(Reply reply, List<String> problems) throws JsonException {
        if (!(reply.next() instanceof Next.Done)) {
            return new Unanswered(problems);
        }
        return new Found(
                Json.list(reply.notes(), "addresses", Json::text),
                Json.list(reply.notes(), "allAddresses", Json::text),
                problems);
    }
}
