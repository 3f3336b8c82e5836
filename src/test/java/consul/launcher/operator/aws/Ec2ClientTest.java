package consul.launcher.operator.aws;

import static consul.launcher.operator.aws.ScriptedEc2.error;
import static consul.launcher.operator.aws.ScriptedEc2.instance;
import static consul.launcher.operator.aws.ScriptedEc2.page;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.common.settings.Settings;
import consul.launcher.common.variable.Environment;
import consul.launcher.mockec2.Ec2Mock;
import consul.launcher.mockec2.Options;
import consul.launcher.operator.aws.AwsFailure.AwsException;
import consul.launcher.operator.aws.AwsFailure.Kind;
import consul.launcher.testkit.MockServers;
import java.io.ByteArrayInputStream;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import mockwebserver3.RecordedRequest;
import mockwebserver3.SocketEffect;
import okhttp3.tls.HandshakeCertificates;
import okhttp3.tls.HeldCertificate;
import okio.Buffer;
import okio.ByteString;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.http.auth.spi.signer.HttpSigner;
import software.amazon.awssdk.retries.api.BackoffStrategy;

/// The timeout ends a test whose subject has lost its own limit.
@Timeout(60)
final class Ec2ClientTest {

    private static final Duration LONG = Duration.ofMinutes(10);
    private static final CredentialSource CREDENTIALS = new CredentialSource("the test", () -> ScriptedEc2.CREDENTIALS);
    private static final MockResponse SILENCE = new MockResponse.Builder()
            .onResponseStart(SocketEffect.Stall.INSTANCE)
            .build();

    @AutoClose
    private final ScriptedEc2 ec2 = new ScriptedEc2();

    private final Ec2Client client = ec2.client();

    private static List<String> ids(DescribeInstancesResult result) {
        return assertInstanceOf(DescribeInstancesResult.Instances.class, result, result::toString).all().stream()
                .map(Ec2Instance::id)
                .toList();
    }

    private AwsFailure failure(Kind kind) {
        return failure(kind, client.byIds(List.of("i-1"), LONG));
    }

    private static AwsFailure failure(Kind kind, DescribeInstancesResult result) {
        AwsFailure failure = assertInstanceOf(AwsFailure.class, result);
        assertEquals(kind, failure.kind(), failure::message);
        return failure;
    }

    @Test
    void describesInstancesById() {
        ec2.answers(page("", instance("i-1", "running"), instance("i-2", "terminated")));

        assertEquals(List.of("i-1", "i-2"), ids(client.byIds(List.of("i-1", "i-2", "i-1"), LONG)));
        assertEquals("Action=DescribeInstances&Version=2016-11-15&InstanceId.1=i-1&InstanceId.2=i-2", ec2.form());
    }

    @Test
    void leavesOutInstancesThatEc2DoesNotKnow() {
        ec2.answers(400, error("InvalidInstanceID.NotFound", "The instance IDs 'i-0b, i-0a' do not exist"));
        ec2.answers(page("", instance("i-0", "running")));
        ec2.answers(400, error("InvalidInstanceID.NotFound", "The instance ID 'i-0a' does not exist"));

        assertEquals(List.of("i-0"), ids(client.byIds(List.of("i-0", "i-0a", "i-0b"), LONG)));
        ec2.request();
        assertTrue(ec2.form().endsWith("&InstanceId.1=i-0"));
        // The API would describe every instance of the account if it were asked for none.
        assertEquals(List.of(), ids(client.byIds(List.of("i-0a"), LONG)));
        assertEquals(3, ec2.server.getRequestCount());
    }

    @Test
    void endsWhereEc2DoesNotKnowAnIdThatNobodyAskedFor() {
        ec2.answers(400, error("InvalidInstanceID.NotFound", "The instance ID 'i-9' does not exist"));

        failure(Kind.NOT_FOUND);
    }

    @ParameterizedTest
    @CsvSource({"a b&c=ü, a+b%26c%3D%C3%BC", "a\\b, a%5C%5Cb", "a*b\\?, a*b%5C%3F"})
    void describesInstancesByTheValueOrPatternOfATag(String value, String encoded) {
        ec2.answers(page(""));

        assertEquals(List.of(), ids(ec2.client("consul:role", value).tagged(LONG)));
        assertEquals(
                "Action=DescribeInstances&Version=2016-11-15&MaxResults=100&Filter.1.Name=tag%3Aconsul%3Arole"
                        + "&Filter.1.Value.1=" + encoded,
                ec2.form());
    }

    @Test
    void followsEveryPage() {
        ec2.answers(page("t/1+", instance("i-1", "running")));
        ec2.answers(page("t2"));
        ec2.answers(page("", instance("i-2", "stopped")));

        assertEquals(List.of("i-1", "i-2"), ids(client.tagged(LONG)));
        assertTrue(ec2.form().endsWith("&Filter.1.Value.1=v"));
        assertTrue(ec2.form().endsWith("&Filter.1.Value.1=v&NextToken=t%2F1%2B"));
        assertTrue(ec2.form().endsWith("&Filter.1.Value.1=v&NextToken=t2"));
    }

    @Test
    void tellsTheFirstLaunchOfAnInstanceFromItsStartAfterAStop() {
        try (Ec2Mock mock = Ec2Mock.start(Options.loopback("id=i-0a,address=10.0.0.1,age=86400"))) {
            Ec2Client client = ScriptedEc2.client(URI.create(mock.endpoint("127.0.0.1")), Map.of(), CREDENTIALS);
            Ec2Instance.Launches before = launchesOf(client, "i-0a");

            mock.command("stop", "id=i-0a");
            mock.command("start", "id=i-0a");

            Ec2Instance.Launches after = launchesOf(client, "i-0a");
            assertEquals(before.first(), before.last());
            assertEquals(before.first(), after.first());
            assertEquals(1, Duration.between(after.first(), after.last()).toDays());
        }
    }

    private static Ec2Instance.Launches launchesOf(Ec2Client client, String id) {
        var found = assertInstanceOf(DescribeInstancesResult.Instances.class, client.byIds(List.of(id), LONG));
        return found.all().getFirst().launches().orElseThrow();
    }

    @Test
    void readsFiveThousandInstancesInOneAnswerAndByTheirIds() {
        try (Ec2Mock mock = Ec2Mock.start(Options.loopback())) {
            List<String> all = new ArrayList<>();
            for (int i = 0; i < 5_000; i++) {
                all.add("i-%017d".formatted(i));
                mock.command("launch", "id=" + all.getLast() + ",address=10.0.0.1,tag:k=v");
            }
            Ec2Client client = ScriptedEc2.client(
                    URI.create(mock.endpoint("127.0.0.1")), Map.of("TAG_KEY", "k", "TAG_VALUE", "v"), CREDENTIALS);

            assertEquals(all, ids(client.tagged(LONG)));
            assertEquals(all, ids(client.byIds(all, LONG)));
        }
    }

    @Test
    void failsWhereOnlySomeOfManyIdsAreAnswered() {
        ec2.answers(page("", instance("i-1", "running")));
        ec2.answers(403, error("UnauthorizedOperation", "no"));
        List<String> many = IntStream.range(0, 101).mapToObj(i -> "i-" + i).toList();

        failure(Kind.DENIED, client.byIds(many, LONG));
    }

    @Test
    void failsWhereAPageIsMissing() {
        ec2.answers(page("t1", instance("i-1", "running")));
        ec2.answers(403, error("UnauthorizedOperation", "no"));

        failure(Kind.DENIED);
    }

    @Test
    void endsWherePagesDoNot() {
        for (int page = 0; page < 101; page++) {
            ec2.answers(page("t" + page));
        }

        assertTrue(failure(Kind.INCOMPLETE).message().contains("no end after 100 pages"));
        assertEquals(100, ec2.server.getRequestCount());
    }

    /// With the session token, and computed anew from nothing but what came over the wire.
    @Test
    void signsWhatItSends() {
        AwsSessionCredentials role = AwsSessionCredentials.create("ASIAEXAMPLE", "secret", "token/+=");
        ec2.answers(page(""));
        Ec2Client client = ScriptedEc2.client(
                ec2.endpoint(),
                Map.of("TAG_KEY", "Name", "TAG_VALUE", "a b*ü"),
                new CredentialSource("a role", () -> role));
        client.tagged(LONG);

        RecordedRequest request = ec2.request();
        ByteString body = request.getBody() == null ? ByteString.EMPTY : request.getBody();
        Instant date = ZonedDateTime.parse(
                        String.valueOf(request.getHeaders().get("X-Amz-Date")),
                        DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmssX"))
                .toInstant();
        String authorization = AwsV4HttpSigner.create()
                .sign(sign -> sign.identity(role)
                        .request(SdkHttpRequest.builder()
                                .method(SdkHttpMethod.POST)
                                .uri(ec2.endpoint())
                                .putHeader("Content-Type", request.getHeaders().values("Content-Type"))
                                .build())
                        .payload(() -> new ByteArrayInputStream(body.toByteArray()))
                        .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "ec2")
                        .putProperty(AwsV4HttpSigner.REGION_NAME, "eu-central-1")
                        .putProperty(HttpSigner.SIGNING_CLOCK, Clock.fixed(date, ZoneOffset.UTC)))
                .request()
                .firstMatchingHeader("Authorization")
                .orElseThrow();
        assertEquals(authorization, request.getHeaders().get("Authorization"));
        assertEquals("token/+=", request.getHeaders().get("X-Amz-Security-Token"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            403 | UnauthorizedOperation       | DENIED       | ec2:DescribeInstances
            503 | RequestLimitExceeded        | THROTTLED    | RequestLimitExceeded
            400 | Throttling                  | THROTTLED    | Throttling
            429 | Anything                    | THROTTLED    | Anything
            503 | Unavailable                 | UNREACHABLE  | http
            400 | InternalFailure             | UNREACHABLE  | http
            502 | Whatever                    | UNREACHABLE  | http
            401 | AuthFailure                 | WRONG_REGION | AuthFailure at http
            403 | SignatureDoesNotMatch       | WRONG_REGION | SignatureDoesNotMatch at http
            400 | RequestExpired              | WRONG_REGION | RequestExpired at http
            400 | InvalidInstanceID.Malformed | INCOMPLETE   | InvalidInstanceID.Malformed
            """)
    void triesAgainOnlyWhatCanPass(int status, String code, Kind kind, String detail) {
        for (int i = 0; i < 8; i++) {
            ec2.answers(status, error(code, "message " + i));
        }

        AwsFailure failure = failure(kind);

        boolean passes = kind == Kind.THROTTLED || kind == Kind.UNREACHABLE;
        assertEquals(passes ? 4 : 1, ec2.server.getRequestCount());
        assertTrue(failure.detail().startsWith(detail), failure.detail());
        assertEquals(failure.detail(), failure(kind).detail(), "the same for the same failure");
    }

    @Test
    void goesOnAfterErrorsThatPass() {
        ec2.answers(503, error("RequestLimitExceeded", "slow down"));
        ec2.answers(502, "<html><body>Bad gateway</body></html>");
        ec2.server.enqueue(new MockResponse.Builder()
                .body(page("", instance("i-1", "running")))
                .onResponseBody(new SocketEffect.CloseSocket())
                .build());
        ec2.answers(page("", instance("i-1", "running")));

        assertEquals(List.of("i-1"), ids(client.byIds(List.of("i-1"), LONG)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            You are not authorized. Encoded authorization failure message: 4GIOHl\
             | this tells why: aws sts decode-authorization-message --encoded-message 4GIOHl
            User x is not authorized to perform it | EC2 said: User x is not authorized to perform it
            """)
    void saysWhatIsDeniedAndHowToAllowIt(String message, String reason) {
        ec2.answers(403, error("UnauthorizedOperation", message));

        assertEquals(
                "the EC2 API denies ec2:DescribeInstances (request req-1): allow it in the policy of the task role or"
                        + " the instance profile; " + reason,
                failure(Kind.DENIED).message());
    }

    @ParameterizedTest
    @CsvSource({
        "PT10M, this clock is \\d+ s behind EC2's",
        "PT-10M, this clock is \\d+ s ahead of EC2's",
        "PT2M, check that the region is right"
    })
    void saysThatTheClockIsWrong(Duration skew, String remedy) {
        ZonedDateTime theirs = ZonedDateTime.now(ZoneOffset.UTC).plus(skew);
        ec2.server.enqueue(new MockResponse.Builder()
                .code(403)
                .setHeader("Date", DateTimeFormatter.RFC_1123_DATE_TIME.format(theirs))
                .body(error("SignatureDoesNotMatch", "Signature expired"))
                .build());

        String message = failure(Kind.WRONG_REGION).message();
        assertTrue(message.matches(".* for region eu-central-1 .*" + remedy + ".*"), message);
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 302, 403, 404})
    void refusesAnHtmlPage(int status) {
        ec2.answers(status, "<html><body>Please sign in<br></body></html>");

        String message = failure(Kind.INCOMPLETE).message();
        assertTrue(message.contains("(HTTP " + status + ", text/html: "), message);
        assertEquals(1, ec2.server.getRequestCount());
    }

    @Test
    void refusesAnAnswerWithoutEnd() {
        Buffer body = new Buffer();
        while (body.size() <= AwsHttp.MAX_RESPONSE_BYTES) {
            body.writeUtf8("<DescribeInstancesResponse>");
        }
        ec2.server.enqueue(new MockResponse.Builder().body(body).build());

        assertTrue(failure(Kind.INCOMPLETE).message().contains("more than 4194304 bytes"));
    }

    @Test
    void keepsMessagesToOneLine() {
        ec2.answers(400, error("Odd", "a\nb" + "x".repeat(10_000)));

        String message = failure(Kind.INCOMPLETE).message();
        assertTrue(message.contains("a bx") && message.length() < 600, message);
    }

    @Test
    void givesEachAttemptItsTime() {
        ec2.server.enqueue(SILENCE);
        ec2.answers(page("", instance("i-1", "running")));

        Ec2Client client = ScriptedEc2.client(
                ec2.endpoint(), Map.of(), CREDENTIALS, Duration.ofSeconds(1), BackoffStrategy.retryImmediately());
        assertEquals(List.of("i-1"), ids(client.byIds(List.of("i-1"), LONG)));
    }

    @Test
    void endsWithinTheTimeOfItsCaller() {
        for (int i = 0; i < 4; i++) {
            ec2.server.enqueue(SILENCE);
        }

        failure(Kind.UNREACHABLE, client.byIds(List.of("i-1"), Duration.ofMillis(200)));
    }

    @Test
    void blamesTheNumberOfInstancesIfTheirPagesUseUpTheTime() {
        for (int i = 0; i < 50; i++) {
            ec2.answers(new MockResponse.Builder()
                    .body(page("t" + i, instance("i-" + i, "running")))
                    .headersDelay(100, TimeUnit.MILLISECONDS));
        }

        String message =
                failure(Kind.UNREACHABLE, client.tagged(Duration.ofSeconds(4))).message();

        assertTrue(message.contains("needs more than 4 s to list the instances"), message);
        assertFalse(message.contains("route"), message);
    }

    @Test
    void blamesTheRouteIfEc2FallsSilentAfterAPage() {
        ec2.answers(page("t1", instance("i-1", "running")));
        ec2.server.enqueue(SILENCE);

        String message =
                failure(Kind.UNREACHABLE, client.tagged(Duration.ofSeconds(4))).message();

        assertTrue(message.contains("route"), message);
    }

    @Test
    void givesEc2ItsTimeWhereCredentialsTookAllOfIt() {
        Duration limit = Duration.ofSeconds(2);
        CredentialSource slow = new CredentialSource("a slow source", () -> {
            LockSupport.parkNanos(limit.toNanos());
            return ScriptedEc2.CREDENTIALS;
        });
        ec2.server.enqueue(new MockResponse.Builder()
                .body(page("", instance("i-1", "running")))
                .headersDelay(100, TimeUnit.MILLISECONDS)
                .build());

        Ec2Client client = ScriptedEc2.client(ec2.endpoint(), Map.of(), slow);
        assertEquals(List.of("i-1"), ids(client.byIds(List.of("i-1"), limit)));
    }

    @Test
    void makesNoPauseThatWouldPassTheDeadline() {
        ec2.answers(503, error("Unavailable", "no"));

        Ec2Client client = ScriptedEc2.client(
                ec2.endpoint(), Map.of(), CREDENTIALS, LONG, BackoffStrategy.fixedDelayWithoutJitter(LONG));
        AwsFailure failure = failure(Kind.UNREACHABLE, client.byIds(List.of("i-1"), Duration.ofMinutes(5)));
        assertTrue(failure.message().contains("Unavailable: no, 1 attempt)"), failure.message());
    }

    @Test
    void trustsNoForeignCertificate() throws Exception {
        HeldCertificate foreign = new HeldCertificate.Builder()
                .addSubjectAlternativeName("localhost")
                .build();
        try (MockWebServer server = MockServers.create()) {
            server.useHttps(new HandshakeCertificates.Builder()
                    .heldCertificate(foreign)
                    .build()
                    .sslSocketFactory());
            server.start();
            Ec2Client client = ScriptedEc2.client(server.url("/").uri(), Map.of(), CREDENTIALS);
            String message = failure(Kind.UNREACHABLE, client.byIds(List.of("i-1"), LONG))
                    .message();
            assertTrue(message.contains("certificat") && message.contains("4 attempts"), message);
            assertTrue(message.endsWith("name its PEM file in AWS_CA_BUNDLE"), message);
        }
    }

    @Test
    void saysWhereCredentialsAreMissing() {
        CredentialSource none = new CredentialSource("the task role", () -> {
            throw new IllegalStateException("HTTP 404");
        });
        Ec2Client client = ScriptedEc2.client(ec2.endpoint(), Map.of(), none);
        assertEquals(
                new AwsFailure(
                        Kind.DENIED,
                        "no credentials from the task role",
                        "no credentials for the EC2 API from the task role (HTTP 404): give the task a task role, or"
                                + " the instance an instance profile"),
                client.byIds(List.of("i-1"), LONG));
        assertEquals(0, ec2.server.getRequestCount());
    }

    @ParameterizedTest
    @CsvSource({
        "eu-central-1, false, false, https://ec2.eu-central-1.amazonaws.com",
        "cn-north-1, false, false, https://ec2.cn-north-1.amazonaws.com.cn",
        "xx-new-1, false, false, https://ec2.xx-new-1.amazonaws.com",
        "us-east-1, true, false, https://ec2-fips.us-east-1.amazonaws.com",
        "us-east-1, false, true, https://ec2.us-east-1.api.aws",
        "us-east-1, true, true, https://ec2-fips.us-east-1.api.aws",
        "us-gov-west-1, true, false, https://ec2.us-gov-west-1.amazonaws.com",
        "cn-north-1, false, true, https://ec2.cn-north-1.api.amazonwebservices.com.cn"
    })
    void knowsTheEndpointsOfARegion(String region, String fips, String dualStack, URI endpoint) throws AwsException {
        assertEquals(
                endpoint,
                endpoint(region, Map.of("AWS_USE_FIPS_ENDPOINT", fips, "AWS_USE_DUALSTACK_ENDPOINT", dualStack)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"RegionOne", "local", "eu-west-1"})
    void takesAnyRegionAtAnEndpointOfTheUsersOwn(String region) throws AwsException {
        Map<String, String> own = Map.of("AWS_ENDPOINT_URL_EC2", "http://ec2.local", "AWS_USE_FIPS_ENDPOINT", "true");

        assertEquals(URI.create("http://ec2.local"), endpoint(region, own));
        assertThrows(IllegalArgumentException.class, () -> endpoint("evil.example/", own));
        assertThrows(IllegalArgumentException.class, () -> endpoint("evil.example/", Map.of()));
    }

    private static URI endpoint(String region, Map<String, String> variables) throws AwsException {
        return AwsService.ec2(Settings.read(new Environment(variables)).ec2Api(), region, EndpointChoiceTest.WITH_IPV4)
                .endpoint();
    }
}
