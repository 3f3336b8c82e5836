package consul.launcher.operator.acl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.common.json.Json;
import consul.launcher.common.log.Log;
import consul.launcher.common.protocol.Duty;
import consul.launcher.common.protocol.Message.Call;
import consul.launcher.common.protocol.Need;
import consul.launcher.common.protocol.Next;
import consul.launcher.operator.task.Step;
import consul.launcher.testkit.FakeAgent;
import consul.launcher.testkit.RecordedLog;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TokenTaskTest {

    @AutoClose
    private final FakeAgent agent = new FakeAgent("1", 1);

    @ParameterizedTest
    @CsvSource({"TOKEN_MISSING, PT10S", "LEADING, PT5M"})
    void looksAgainSoonOnlyWhileTheLauncherMissesAToken(Need.Cause cause, Duration pause) {
        Log log = new RecordedLog().log();
        var call = new Call(Duty.TOKENS, new Need(cause, Instant.EPOCH), 0, Optional.empty(), Json.newObject());

        assertEquals(new Next.After(pause), new TokenTask(agent.open(), log).run(new Step(call, log)));
    }
}
