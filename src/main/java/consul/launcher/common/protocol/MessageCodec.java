package consul.launcher.common.protocol;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import consul.launcher.common.json.Json;
import consul.launcher.common.json.JsonException;
import consul.launcher.common.protocol.Message.Assignment;
import consul.launcher.common.protocol.Message.Call;
import consul.launcher.common.protocol.Message.FaultFound;
import consul.launcher.common.protocol.Message.FaultGone;
import consul.launcher.common.protocol.Message.Heartbeat;
import consul.launcher.common.protocol.Message.Observed;
import consul.launcher.common.protocol.Message.Reply;
import consul.launcher.common.protocol.Message.RequestFailed;
import consul.launcher.common.protocol.Message.RequestServed;
import consul.launcher.common.protocol.Message.RestartToBootstrap;
import consul.launcher.common.protocol.Message.StartAsBefore;
import consul.launcher.common.protocol.Message.StartWithPlan;
import consul.launcher.common.protocol.Message.StopConsul;
import consul.launcher.common.protocol.Prerequisite.Observation;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// Messages as JSON. Uses Jackson's trees, since its data binding would stay in the launcher's memory.
public final class MessageCodec {

    private MessageCodec() {}

    /// One line, without its end.
    public static String write(Message message) {
        ObjectNode json = Json.newObject().put("type", message.getClass().getSimpleName());
        switch (message) {
            case Assignment assignment -> {
                assignment.variables().forEach(json.putObject("variables")::put);
                assignment.instanceId().ifPresent(value -> json.put("instanceId", value));
                assignment.region().ifPresent(value -> json.put("region", value));
                assignment.nodeId().ifPresent(value -> json.put("nodeId", value));
                json.put("rpcPort", assignment.server().rpcPort());
                json.put("waitsForEarlierCluster", assignment.server().waitsForEarlierCluster());
                json.put("isSecondary", assignment.server().isSecondary());
                json.put("clockOrigin", assignment.clockOrigin().toString());
            }
            case Call call -> {
                json.put("duty", call.duty().name());
                json.put("cause", call.need().cause().name());
                json.put("since", call.need().since().toString());
                json.put("earlierCalls", call.earlierCalls());
                call.logCompleteAt().ifPresent(time -> json.put("logCompleteAt", time.toString()));
                json.set("notes", call.notes());
            }
            case Reply reply -> {
                json.put("duty", reply.duty().name());
                json.put("next", writeNext(reply.next()));
                json.set("notes", reply.notes());
            }
            case FaultFound found -> {
                json.put("topic", found.topic());
                json.put("fault", found.fault());
                json.put("line", found.line());
                json.put("isTimeout", found.isTimeout());
            }
            case FaultGone gone -> {
                json.put("topic", gone.topic());
                json.put("line", gone.line());
            }
            case Observed(Observation observation) -> {
                json.put("prerequisite", observation.prerequisite().name());
                json.put("holds", observation.holds());
                json.put("text", observation.text());
            }
            case StartWithPlan(String hash) -> json.put("hash", hash);
            case RequestFailed(String why) -> json.put("why", why);
            case StopConsul _, StartAsBefore _, RequestServed _, RestartToBootstrap _, Heartbeat _ -> {}
        }
        return json.toString();
    }

    /// @throws JsonException if the line is no message
    public static Message read(String line) throws JsonException {
        try {
            return readMessage(Json.parse(line));
        } catch (IllegalArgumentException | DateTimeException e) {
            throw new JsonException("it has an invalid value: " + e.getMessage());
        }
    }

    private static Message readMessage(JsonNode json) throws JsonException {
        return switch (Json.text(json, "type")) {
            case "Assignment" -> readAssignment(json);
            case "Call" -> readCall(json);
            case "Reply" -> new Reply(readDuty(json), readNext(Json.text(json, "next")), readNotes(json));
            case "FaultFound" ->
                new FaultFound(
                        Json.text(json, "topic"),
                        Json.text(json, "fault"),
                        Json.text(json, "line"),
                        Json.flag(json, "isTimeout"));
            case "FaultGone" -> new FaultGone(Json.text(json, "topic"), Json.text(json, "line"));
            case "Observed" -> new Observed(readObservation(json));
            case "StopConsul" -> new StopConsul();
            case "StartAsBefore" -> new StartAsBefore();
            case "StartWithPlan" -> new StartWithPlan(Json.text(json, "hash"));
            case "RestartToBootstrap" -> new RestartToBootstrap();
            case "RequestServed" -> new RequestServed();
            case "RequestFailed" -> new RequestFailed(Json.text(json, "why"));
            case "Heartbeat" -> new Heartbeat();
            default -> throw new JsonException("its type is unknown");
        };
    }

    private static Assignment readAssignment(JsonNode json) throws JsonException {
        Map<String, String> variables = new HashMap<>();
        json.path("variables").forEachEntry((name, value) -> variables.put(name, value.asText()));
        return new Assignment(
                variables,
                json.optional("instanceId").map(JsonNode::asText),
                json.optional("region").map(JsonNode::asText),
                json.optional("nodeId").map(JsonNode::asText),
                new Message.ServerSetup(
                        (int) Json.number(json, "rpcPort"),
                        Json.flag(json, "waitsForEarlierCluster"),
                        Json.flag(json, "isSecondary")),
                Instant.parse(Json.text(json, "clockOrigin")));
    }

    private static Call readCall(JsonNode json) throws JsonException {
        Need need = new Need(Need.Cause.valueOf(Json.text(json, "cause")), Instant.parse(Json.text(json, "since")));
        Optional<Instant> logCompleteAt = json.optional("logCompleteAt").map(time -> Instant.parse(time.asText()));
        return new Call(readDuty(json), need, json.path("earlierCalls").asInt(), logCompleteAt, readNotes(json));
    }

    private static Observation readObservation(JsonNode json) throws JsonException {
        Prerequisite prerequisite = Prerequisite.valueOf(Json.text(json, "prerequisite"));
        return new Observation(prerequisite, Json.flag(json, "holds"), Json.text(json, "text"));
    }

    private static JsonNode readNotes(JsonNode json) throws JsonException {
        JsonNode notes = json.path("notes");
        if (!notes.isObject()) {
            throw new JsonException("its notes are missing");
        }
        return notes;
    }

    private static Duty readDuty(JsonNode json) throws JsonException {
        return Duty.valueOf(Json.text(json, "duty"));
    }

    private static String writeNext(Next next) {
        return switch (next) {
            case Next.Done _ -> "done";
            case Next.Retry _ -> "retry";
            case Next.After(Duration pause) -> pause.toString();
        };
    }

    private static Next readNext(String text) {
        return switch (text) {
            case "done" -> new Next.Done();
            case "retry" -> new Next.Retry();
            default -> new Next.After(Duration.parse(text));
        };
    }
}
