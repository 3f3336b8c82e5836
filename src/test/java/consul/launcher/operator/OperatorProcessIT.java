package consul.launcher.operator;

import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.api.Member;
import consul.launcher.common.json.Json;
import consul.launcher.common.protocol.Duty;
import consul.launcher.common.protocol.Message;
import consul.launcher.common.protocol.MessageCodec;
import consul.launcher.common.protocol.Need;
import consul.launcher.start.context.LaunchException;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.FakeAgent;
import consul.launcher.testkit.Running;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The real `consul-launcher operate`.
final class OperatorProcessIT {

    /// Feeds the file `input` to the operator, and keeps the pipe open until that file is deleted.
    private static final String FEED = "{ cat input; while [ -e input ]; do sleep 0.1; done; } | \"$0\" operate";

    @TempDir
    Path home;

    @Test
    void answersACallAndEndsWithItsInput() throws IOException {
        Message assignment = new Message.Assignment(
                Map.of("CONSUL_DATA_DIR", home.toString()),
                Optional.empty(),
                Optional.of("eu-west-1"),
                Optional.empty(),
                Message.ServerSetup.NONE,
                Instant.EPOCH);
        Need need = new Need(Need.Cause.STARTING, Instant.EPOCH);
        // No tag is set, so EC2 isn't asked, and the reply has no list.
        Message call = new Message.Call(Duty.FIND_SERVERS, need, 0, Optional.empty(), Json.newObject());
        Path input =
                Files.write(home.resolve("input"), List.of(MessageCodec.write(assignment), MessageCodec.write(call)));

        try (Running operator = operate(FEED).start()) {
            Eventually.until(
                    operator::toString,
                    () -> operator.stdoutSoFar().contains("\"duty\":\"FIND_SERVERS\",\"next\":\"retry\""));
            Eventually.until(operator::toString, () -> operator.stdoutSoFar().contains("Heartbeat"));
            Files.delete(input);

            operator.await().exits(0);
        }
    }

    /// Without a leader Consul can hold `/v1/agent/self` for 7 s. The ledger gets the instance from that answer.
    @Test
    void hearsAnotherSurvivorThatTakesSecondsToAnswer() throws IOException {
        try (FakeAgent own = FakeAgent.at("a", "127.0.197.1", 0);
                FakeAgent slow = FakeAgent.at("b", "127.0.197.2", own.port())) {
            for (FakeAgent server : List.of(own, slow)) {
                server.configuration = List.of(own.asVoter(), slow.asVoter());
                server.members = List.of(own.as(Member.Status.ALIVE), slow.as(Member.Status.ALIVE));
            }
            slow.meta.put("instance-id", "i-0000000f");
            slow.onAsked = question -> {
                if (question.equals("/v1/agent/self")) {
                    LockSupport.parkNanos(Duration.ofSeconds(4).toNanos());
                }
            };
            Map<String, String> variables = Map.of("CONSUL_DATA_DIR", home.toString(), "CONSUL_HTTP_ADDR", own.url());
            Message assignment = new Message.Assignment(
                    variables,
                    Optional.of(own.name),
                    Optional.of("eu-west-1"),
                    Optional.of(own.id),
                    Message.ServerSetup.NONE,
                    Instant.EPOCH);
            Need need = new Need(Need.Cause.NO_LEADER, Instant.EPOCH);
            Message call = new Message.Call(Duty.QUORUM, need, 0, Optional.empty(), Json.newObject());
            Path input = Files.write(
                    home.resolve("input"), List.of(MessageCodec.write(assignment), MessageCodec.write(call)));
            Path ledger = home.resolve("launcher/ledger");

            try (Running operator = operate(FEED).start()) {
                Eventually.until(
                        operator::toString,
                        () -> Files.exists(ledger) && Files.readString(ledger).contains("i-0000000f"));
                Files.delete(input);
                operator.await().exits(0);
            }
        }
    }

    @Test
    void refusesInputThatIsNotALaunchers() {
        Running.Finished operator = operate("echo hello | \"$0\" operate").run();

        operator.exits(LaunchException.USAGE);
        assertTrue(operator.stderr().contains("takes its input from a launcher"), operator::toString);
    }

    private Command operate(String script) {
        return Command.of("sh", "-c", script, Command.LAUNCHER.resolve("consul-launcher"))
                .in(home)
                .without("CONSUL_", "TAG_")
                .with("JAVA_HOME", System.getProperty("java.home"));
    }
}
