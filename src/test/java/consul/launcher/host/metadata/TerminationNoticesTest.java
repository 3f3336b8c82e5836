package consul.launcher.host.metadata;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.host.metadata.TerminationNotices.Failed;
import consul.launcher.host.metadata.TerminationNotices.NoNotice;
import consul.launcher.host.metadata.TerminationNotices.Notice;
import java.util.List;
import java.util.stream.Stream;
import mockwebserver3.MockResponse;
import mockwebserver3.RecordedRequest;
import mockwebserver3.SocketEffect;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class TerminationNoticesTest {

    private static final String TOKEN = "PUT /latest/api/token";
    private static final String LIFECYCLE = "GET /latest/meta-data/autoscaling/target-lifecycle-state";
    private static final String SPOT = "GET /latest/meta-data/spot/instance-action";

    @AutoClose
    private final MetadataMock ec2 = new MetadataMock();

    private final TerminationNotices notices = notices(ec2.url());

    private static TerminationNotices notices(String endpoint, String... more) {
        return new TerminationNotices(MetadataMock.settings(
                Stream.concat(Stream.of("AWS_EC2_METADATA_SERVICE_ENDPOINT", endpoint), Stream.of(more))
                        .toArray(String[]::new)));
    }

    private List<String> failedAttempts() {
        return assertInstanceOf(Failed.class, notices.check()).attempts();
    }

    /// The instance comes back from each of these states, or is in none.
    @ParameterizedTest
    @CsvSource({"200, InService", "200, Standby", "200, Warmed:Stopped", "200, Warmed:Hibernated", "404, ''"})
    void seesNoNotice(int status, String state) {
        ec2.token().answers(status, state).answers(404, "");

        assertEquals(new NoNotice(state.equals("InService")), notices.check());
        assertEquals(List.of(TOKEN, LIFECYCLE, SPOT), ec2.requests());
    }

    @ParameterizedTest
    @ValueSource(strings = {"Terminated", "Warmed:Terminated"})
    void seesThatTheGroupTakesTheInstanceOut(String state) {
        ec2.token().answers(200, state);

        assertEquals(
                new Notice(
                        "the autoscaling group takes this instance out (target lifecycle state " + state + ")", true),
                notices.check());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"action":"terminate","time":"2026-11-22T21:19:28Z"} | terminate at 2026-11-22T21:19:28Z | true
            {"action":"stop","time":"soon"}                      | stop                              | true
            {"action":"hibernate"}                               | hibernate                         | false
            """)
    void seesThatSpotCapacityIsTakenBack(String body, String action, boolean isFinal) {
        // Also if the lifecycle state fails.
        ec2.token().answers(500, "").answers(200, body);

        assertEquals(new Notice("the Spot instance is to " + action, isFinal), notices.check());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "<html>Terminated</html>", "{}", "{\"action\":\"dance\"}", "not Terminated"})
    void takesNoOtherTextForANotice(String body) {
        ec2.token().answers(200, body).answers(200, body);

        List<String> attempts = failedAttempts();
        assertTrue(attempts.get(1).endsWith(" is not a lifecycle state"), attempts::toString);
        assertTrue(attempts.get(2).endsWith(" is not an instance action"), attempts::toString);
    }

    /// Without the path a proxy would answer 404, which looks like no notice.
    @Test
    void asksBelowThePathOfTheEndpoint() {
        ec2.token().answers(404, "").answers(404, "");
        TerminationNotices below = notices(ec2.url() + "/imds");
        below.check();
        assertTrue(ec2.requests().stream().allMatch(request -> request.contains(" /imds/latest/")));
    }

    @Test
    void keepsItsTokenFromCheckToCheck() {
        ec2.token().answers(404, "").answers(404, "").answers(404, "").answers(404, "");

        notices.check();
        notices.check();

        List<RecordedRequest> requests = ec2.recorded();
        assertEquals(5, requests.size());
        for (RecordedRequest request : requests.subList(1, 5)) {
            assertEquals(MetadataMock.TOKEN, request.getHeaders().get("X-aws-ec2-metadata-token"));
        }
    }

    @Test
    void goesOnWhereTheServiceClosesAKeptConnection() {
        ec2.token().answers(404, "");
        ec2.answers(new MockResponse.Builder().code(404).onResponseEnd(SocketEffect.ShutdownConnection.INSTANCE));
        ec2.answers(404, "").answers(404, "");

        assertEquals(new NoNotice(false), notices.check());
        assertEquals(new NoNotice(false), notices.check());
    }

    @Test
    void getsATokenIfOneIsDemandedAfterAll() {
        ec2.answers(405, "").answers(404, "").answers(404, "");
        ec2.answers(401, "").token().answers(200, "Terminated");

        assertEquals(new NoNotice(false), notices.check());
        assertInstanceOf(Notice.class, notices.check());
        assertEquals(List.of(TOKEN, LIFECYCLE, SPOT, LIFECYCLE, TOKEN, LIFECYCLE), ec2.requests());
    }

    @Test
    void triesEachRequestOnceAndTellsWhatCameBackInThisCheck() {
        ec2.token().answers(500, "").answers(503, "").answers(500, "").answers(503, "");
        assertEquals(3, failedAttempts().size());
        assertEquals(
                List.of(
                        "GET " + ec2.url() + "/latest/meta-data/autoscaling/target-lifecycle-state came back: 500",
                        "GET " + ec2.url() + "/latest/meta-data/spot/instance-action came back: 503"),
                failedAttempts());

        ec2.answers(200, "Terminated");
        assertInstanceOf(Notice.class, notices.check());
    }

    @Test
    void asksOnlyOnceByEachVersionWhereNothingAnswers() {
        ec2.answers(new MockResponse.Builder().onResponseStart(SocketEffect.Stall.INSTANCE));
        ec2.answers(new MockResponse.Builder().onResponseStart(SocketEffect.Stall.INSTANCE));
        TerminationNotices impatient = notices(ec2.url(), "AWS_METADATA_SERVICE_TIMEOUT", "0.5");
        String silence = " came back: connected, but no answer within 500 ms";
        assertEquals(
                List.of(
                        "PUT " + ec2.url() + "/latest/api/token" + silence,
                        "GET " + ec2.url() + "/latest/meta-data/autoscaling/target-lifecycle-state" + silence),
                assertInstanceOf(Failed.class, impatient.check()).attempts());
    }

    @ParameterizedTest
    @CsvSource({
        "CONSUL_METADATA, none, false",
        "CONSUL_METADATA, ecs, false",
        "CONSUL_METADATA, ec2, true",
        "CONSUL_METADATA, auto, true",
        "AWS_EC2_METADATA_DISABLED, true, false"
    })
    void isPossibleIfTheSettingsAllowIt(String variable, String value, boolean possible) {
        assertEquals(possible, TerminationNotices.isPossible(MetadataMock.settings(variable, value)));
    }
}
