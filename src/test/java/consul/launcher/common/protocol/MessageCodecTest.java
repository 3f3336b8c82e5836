package consul.launcher.common.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.JsonNode;
import consul.launcher.common.json.Json;
import consul.launcher.common.json.JsonException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

final class MessageCodecTest {

    static List<Message> messages() {
        Instant time = Instant.parse("2026-12-17T12:00:00.123456789Z");
        Need need = new Need(Need.Cause.NO_LEADER, time);
        JsonNode notes = Json.newObject().put("logged", "two\nlines");
        return List.of(
                new Message.Assignment(
                        Map.of("A", "ä \"b\"", "EMPTY", ""),
                        Optional.of("i-1"),
                        Optional.of("eu-west-1"),
                        Optional.of("id"),
                        new Message.ServerSetup(8300, true, true),
                        time),
                new Message.Assignment(
                        Map.of(), Optional.empty(), Optional.empty(), Optional.empty(), Message.ServerSetup.NONE, time),
                new Message.FaultFound("topic", "fault", "it fails", /* isTimeout= */ true),
                new Message.FaultGone("topic", "it works"),
                new Message.Call(Duty.QUORUM, need, 3, Optional.of(time), notes),
                new Message.Call(Duty.REJOIN, need, 0, Optional.empty(), Json.newObject()),
                new Message.Reply(Duty.SNAPSHOT, new Next.After(Duration.ofMillis(-1500)), notes),
                new Message.Reply(Duty.SNAPSHOT, new Next.Done(), notes),
                new Message.Reply(Duty.SNAPSHOT, new Next.Retry(), notes),
                new Message.StopConsul(),
                new Message.StartAsBefore(),
                new Message.StartWithPlan("abc"),
                new Message.RequestServed(),
                new Message.RequestFailed("why"),
                new Message.Heartbeat());
    }

    @ParameterizedTest
    @MethodSource("messages")
    void readsTheOneLineThatItWrites(Message message) throws JsonException {
        String line = MessageCodec.write(message);

        assertEquals(1, line.lines().count());
        assertEquals(message, MessageCodec.read(line));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "Error occurred during initialization of VM",
                "[]",
                "{'type':'Other'}",
                "{'type':'StartWithPlan'}",
                "{'type':'Reply','duty':'OTHER','next':'done','notes':{}}",
                "{'type':'Reply','duty':'QUORUM','next':'soon','notes':{}}",
                "{'type':'Reply','duty':'QUORUM','next':'done'}"
            })
    void refusesWhatIsNoMessage(String line) {
        assertThrows(JsonException.class, () -> MessageCodec.read(line.replace('\'', '"')));
    }
}
