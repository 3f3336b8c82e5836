package consul.launcher.dispatch;

import com.fasterxml.jackson.databind.JsonNode;
import consul.launcher.config.Log;
import consul.launcher.json.Json;
import consul.launcher.json.JsonException;
import consul.launcher.protocol.Duty;
import consul.launcher.protocol.Message;
import consul.launcher.protocol.Message.Call;
import consul.launcher.protocol.Message.Reply;
import consul.launcher.protocol.Need;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Has an operator list the servers' addresses before Consul starts.
///
/// @param problem why there are none; empty text if EC2 has answered
public record ServerSearch(List<String> addresses, String problem) {

    /// Blocks until the operator has answered or failed.
    public static ServerSearch run(OperatorCommand command, Log log) {
        try {
            OperatorProcess operator = OperatorProcess.start(command, OperatorLimits.DEFAULT.silence(), log);
            try {
                return ask(operator);
            } finally {
                operator.kill();
                operator.awaitEnd();
            }
        } catch (IOException | JsonException e) {
            return new ServerSearch(List.of(), "the operator can't search for servers: " + e.getMessage());
        }
    }

    private static ServerSearch ask(OperatorProcess operator) throws IOException, JsonException {
        Need need = new Need(Need.Cause.STARTING, Instant.now());
        operator.expect("list the servers", Duty.FIND_SERVERS.limit());
        operator.send(new Call(Duty.FIND_SERVERS, need, 0, Optional.empty(), Json.newObject()));
        for (Optional<Message> next = operator.receive(); next.isPresent(); next = operator.receive()) {
            if (next.get() instanceof Reply reply) {
                JsonNode notes = reply.notes();
                return new ServerSearch(Json.list(notes, "addresses", Json::text), Json.text(notes, "problem"));
            }
        }
        throw new IOException("it " + operator.awaitEnd());
    }
}
