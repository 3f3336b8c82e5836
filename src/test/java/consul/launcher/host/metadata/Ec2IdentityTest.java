package consul.launcher.host.metadata;

import static consul.launcher.host.metadata.IdentityField.ADDRESS;
import static consul.launcher.host.metadata.IdentityField.NODE_META;
import static consul.launcher.host.metadata.IdentityField.NODE_NAME;
import static consul.launcher.host.metadata.IdentityField.REGION;
import static consul.launcher.host.metadata.MetadataMock.found;
import static consul.launcher.host.metadata.MetadataMock.notFound;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.common.http.HttpException;
import consul.launcher.common.variable.Origin;
import consul.launcher.common.variable.Sourced;
import consul.launcher.host.metadata.IdentityLookup.NotFound;
import consul.launcher.host.metadata.IdentityLookup.Result;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import mockwebserver3.MockResponse;
import mockwebserver3.RecordedRequest;
import mockwebserver3.SocketEffect;
import okhttp3.tls.HandshakeCertificates;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// An instance outside of ECS, or a task told to look at its instance only.
final class Ec2IdentityTest {

    private static final String TOKEN = "PUT /latest/api/token";
    private static final String DOCUMENT = "GET /latest/dynamic/instance-identity/document";
    private static final String VALUE = "GET /latest/meta-data/";
    private static final String TOKEN_HEADER = "X-aws-ec2-metadata-token";
    private static final String PAGE = "<!DOCTYPE html>\n<html><head><title>Sign in</title></head></html>";

    @AutoClose
    private final MetadataMock ec2 = new MetadataMock();

    private final List<Duration> pauses = new ArrayList<>();

    /// In the mode that knows EC2 only; variables come later and win.
    private Result find(Set<IdentityField> wanted, String... variables) {
        List<String> all =
                new ArrayList<>(List.of("CONSUL_METADATA", "ec2", "AWS_EC2_METADATA_SERVICE_ENDPOINT", ec2.url()));
        all.addAll(Arrays.asList(variables));
        return IdentityResolver.resolve(MetadataMock.settings(all.toArray(String[]::new)), wanted, pauses::add);
    }

    private static Optional<Sourced<String>> known(String value, String source) {
        return Optional.of(new Sourced<>(value, Origin.metadata("EC2 " + source)));
    }

    private static void assertFirstRemedy(String expected, NotFound notFound) {
        assertTrue(notFound.remedies().getFirst().contains(expected), notFound.remedies()::toString);
    }

    private String cameBack(String request, String what) {
        return request.replace(" /", " " + ec2.url() + "/") + " came back: " + what;
    }

    // ---- what is asked

    @Test
    void readsEverythingFromTheIdentityDocument() {
        ec2.token().answers(200, MetadataMock.DOCUMENT);

        Identity identity = found(find(EnumSet.complementOf(EnumSet.of(IdentityField.IPV6_ADDRESS))));

        Optional<Sourced<String>> id = known(MetadataMock.INSTANCE, "instanceId");
        assertEquals(id, identity.nodeName());
        assertEquals(known("10.0.1.23", "privateIp"), identity.address());
        assertEquals(known("eu-west-1", "region"), identity.region());
        assertEquals(
                "[availability-zone=eu-west-1a, instance-type=m7g.large, instance-id=i-0123456789abcdef0]",
                identity.nodeMeta().entrySet().stream()
                        .map(entry -> entry.getKey() + "=" + entry.getValue().value())
                        .toList()
                        .toString());
        assertEquals(NetworkMode.UNKNOWN, identity.networkMode());
        assertEquals(List.of(TOKEN, DOCUMENT), ec2.requests());
        assertEquals(List.of(), pauses);
    }

    @Test
    void sendsTheSessionTokenWithEveryRead() {
        ec2.token().answers(404, "").answers(200, MetadataMock.INSTANCE);
        ec2.answers(200, "10.0.1.23").answers(200, "eu-west-1");

        found(find(Set.of(NODE_NAME, ADDRESS, REGION)));

        List<RecordedRequest> requests = ec2.recorded();
        assertEquals(5, requests.size());
        assertEquals("21600", requests.getFirst().getHeaders().get(TOKEN_HEADER + "-ttl-seconds"));
        for (RecordedRequest request : requests.subList(1, 5)) {
            assertEquals(MetadataMock.TOKEN, request.getHeaders().get(TOKEN_HEADER), request.getTarget());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "NODE_NAME, instance-id, i-0123456789abcdef0, an instance id",
        "ADDRESS, local-ipv4, 10.0.1.23, an IPv4 address",
        "REGION, placement/region, eu-west-1, a region"
    })
    void asksForASingleValueByItsOwnPath(IdentityField wanted, String name, String value, String expected) {
        ec2.token().answers(200, value + "\n");

        Identity identity = found(find(Set.of(wanted)));

        Optional<Sourced<String>> none = Optional.empty();
        assertEquals(wanted == NODE_NAME ? known(value, name) : none, identity.nodeName());
        assertEquals(wanted == ADDRESS ? known(value, name) : none, identity.address());
        assertEquals(wanted == REGION ? known(value, name) : none, identity.region());
        assertEquals(Map.of(), identity.nodeMeta());
        assertEquals(List.of(TOKEN, VALUE + name), ec2.requests());

        for (String body : List.of(PAGE, "", "i-0123456789abcdef0 10.0.1.23")) {
            ec2.token().answers(200, body);
            String last = notFound(find(Set.of(wanted))).attempts().getLast();
            assertTrue(last.startsWith(cameBack(VALUE + name, "200, but ")), last);
            assertTrue(last.contains(" is not " + expected), last);
        }
    }

    @ParameterizedTest
    @CsvSource({"NODE_NAME, ADDRESS", "ADDRESS, REGION", "NODE_NAME, NODE_META", "REGION, NODE_META"})
    void asksForSeveralValuesByTheDocument(IdentityField one, IdentityField other) {
        ec2.token()
                .answers(
                        200,
                        MetadataMock.DOCUMENT
                                .replace("eu-west-1a", "us-west-2-lax-1a")
                                .replace("\"eu-west-1\"", "\"us-west-2\""));

        Identity identity = found(find(Set.of(one, other)));

        assertEquals(one == NODE_NAME, identity.nodeName().isPresent());
        assertEquals(one == ADDRESS || other == ADDRESS, identity.address().isPresent());
        assertEquals("us-west-2", identity.region().orElseThrow().value(), "also if it isn't wanted");
        assertEquals(other == NODE_META, !identity.nodeMeta().isEmpty());
        assertEquals(List.of(TOKEN, DOCUMENT), ec2.requests());
    }

    @ParameterizedTest
    @CsvSource({
        "'', x, x, ''",
        "NODE_META, x, x, ''",
        "NETWORK_MODE, x, x, ''",
        "NODE_NAME, CONSUL_METADATA, none, ''",
        "REGION, AWS_DEFAULT_REGION, us-east-1, us-east-1",
    })
    void makesNoRequestWithoutNeed(String wanted, String variable, String value, String region) {
        Set<IdentityField> fields = wanted.isEmpty() ? Set.of() : Set.of(IdentityField.valueOf(wanted));

        Identity identity = found(find(fields, variable, value));

        assertEquals(region, identity.region().map(Sourced::value).orElse(""));
        assertEquals(Optional.empty(), identity.nodeName());
        assertEquals(List.of(), ec2.requests());
    }

    @Test
    void asksNobodyIfEc2MetadataIsDisabled() {
        NotFound notFound = notFound(find(Set.of(NODE_NAME), "AWS_EC2_METADATA_DISABLED", "true"));

        assertEquals(List.of("EC2 metadata not asked: AWS_EC2_METADATA_DISABLED=true"), notFound.attempts());
        assertEquals(
                List.of("remove AWS_EC2_METADATA_DISABLED", "set CONSUL_METADATA=none and give -node= yourself"),
                notFound.remedies());
        assertEquals(List.of(), ec2.requests());
    }

    // ---- session tokens

    @ParameterizedTest
    @ValueSource(ints = {403, 404, 405})
    void readsWithoutATokenWhereTheTokenPathDoesNotExist(int status) {
        ec2.answers(status, "").answers(200, MetadataMock.INSTANCE).answers(status, "");

        found(find(Set.of(NODE_NAME)));
        assertNull(ec2.recorded().get(1).getHeaders().get(TOKEN_HEADER));

        assertFirstRemedy(
                "AWS_EC2_METADATA_V1_DISABLED=true",
                notFound(find(Set.of(NODE_NAME), "AWS_EC2_METADATA_V1_DISABLED", "true")));
        assertEquals(3, ec2.server.getRequestCount());
    }

    @ParameterizedTest
    @ValueSource(ints = {201, 301, 302, 400, 401, 410, 418})
    void takesNoOtherStatusForVersion1(int status) {
        ec2.answers(new MockResponse.Builder().code(status).addHeader("Location", ec2.url() + "/elsewhere"));

        assertEquals(
                List.of(cameBack(TOKEN, Integer.toString(status))),
                notFound(find(Set.of(NODE_NAME))).attempts());
        assertEquals(List.of(TOKEN), ec2.requests());
    }

    @Test
    void saysHowToTurnEc2MetadataOn() {
        ec2.answers(403, "").answers(403, "");

        NotFound notFound = notFound(find(Set.of(NODE_NAME)));

        assertEquals(List.of(cameBack(TOKEN, "403"), cameBack(VALUE + "instance-id", "403")), notFound.attempts());
        assertFirstRemedy("--http-endpoint enabled", notFound);
    }

    @Test
    void getsANewTokenOnceIfTheFirstIsRefused() {
        ec2.token().answers(401, "").answers(200, "second").answers(200, MetadataMock.INSTANCE);
        found(find(Set.of(NODE_NAME)));
        assertEquals("second", ec2.recorded().get(3).getHeaders().get(TOKEN_HEADER));

        ec2.token().answers(401, "").token().answers(401, "");
        assertFirstRemedy("the service requires a session token", notFound(find(Set.of(NODE_NAME))));
        assertEquals(8, ec2.server.getRequestCount());
    }

    @ParameterizedTest
    @CsvSource({
        "'', an empty body",
        "'  \n ', an empty body",
        "'" + PAGE + "', '\"<!DOCTYPE html> <html><head><title>Sign in</title></head></h…\"'"
    })
    void takesNoPageAndNothingForAToken(String body, String shown) {
        ec2.answers(200, body);

        NotFound notFound = notFound(find(Set.of(NODE_NAME)));

        assertEquals(List.of(cameBack(TOKEN, "200, but " + shown + " is not a session token")), notFound.attempts());
        assertFirstRemedy("something other than EC2's metadata service", notFound);
    }

    // ---- the document

    @ParameterizedTest
    @ValueSource(strings = {"", PAGE, "{\"instanceId\":\"i-0123456789abcdef0\"", "[]", "null"})
    void takesNoPageAndNothingForADocument(String body) {
        ec2.token().answers(200, body).answers(404, "");

        List<String> attempts = notFound(find(Set.of(NODE_NAME, REGION))).attempts();

        assertTrue(attempts.get(1).endsWith(" is not an instance-identity document"), attempts::toString);
        assertEquals(cameBack(VALUE + "instance-id", "404"), attempts.getLast());
    }

    @ParameterizedTest
    @CsvSource({
        "i-0123456789abcdef0, localhost, instanceId, instance-id",
        "10.0.1.23, none, privateIp, local-ipv4",
        "eu-west-1\", somewhere\", region, placement/region"
    })
    void asksByItsOwnPathForAValueThatTheDocumentHasWrong(String right, String wrong, String key, String name) {
        ec2.token().answers(200, MetadataMock.DOCUMENT.replace(right, wrong)).answers(200, PAGE);

        List<String> attempts =
                notFound(find(Set.of(NODE_NAME, ADDRESS, REGION))).attempts();

        assertTrue(attempts.get(1).endsWith(" is not a document with a usable " + key), attempts::toString);
        assertEquals(List.of(TOKEN, DOCUMENT, VALUE + name), ec2.requests());
    }

    @Test
    void neverFailsForNodeMetadata() {
        ec2.token().answers(404, "").answers(200, MetadataMock.INSTANCE);
        assertEquals(
                Set.of("instance-id"),
                found(find(Set.of(NODE_NAME, NODE_META))).nodeMeta().keySet());

        ec2.token()
                .answers(200, MetadataMock.DOCUMENT.replace("eu-west-1a", "<a>").replace("m7g.large", "a b"));
        assertEquals(
                Set.of("instance-id"),
                found(find(Set.of(NODE_NAME, NODE_META))).nodeMeta().keySet());
    }

    // ---- IPv6

    @Test
    void takesTheIpv6AddressOfAnInstanceThatHasNoOtherPath() {
        ec2.token().answers(404, "").answers(200, "2001:db8::12");
        assertEquals(known("2001:db8::12", "ipv6"), found(find(Set.of(ADDRESS))).address());

        ec2.token().answers(404, "").answers(404, "");
        assertEquals(
                List.of(cameBack(TOKEN, "200"), cameBack(VALUE + "local-ipv4", "404"), cameBack(VALUE + "ipv6", "404")),
                notFound(find(Set.of(ADDRESS))).attempts());
    }

    @Test
    void takesTheIpv6AddressOfAnInstanceWhoseDocumentHasNoOther() {
        ec2.token()
                .answers(200, MetadataMock.DOCUMENT.replace("\"10.0.1.23\"", "null"))
                .answers(200, "2001:db8::12");

        assertEquals(
                known("2001:db8::12", "ipv6"),
                found(find(Set.of(NODE_NAME, ADDRESS))).address());
        assertEquals(List.of(TOKEN, DOCUMENT, VALUE + "ipv6"), ec2.requests());
    }

    @Test
    void asksAnEndpointInIpv6() {
        try (MetadataMock six = new MetadataMock("::1")) {
            six.token().answers(200, MetadataMock.INSTANCE);

            found(find(Set.of(NODE_NAME), "AWS_EC2_METADATA_SERVICE_ENDPOINT", six.url()));
        }
    }

    // ---- failures

    @Test
    void triesAgainWhatPasses() {
        ec2.answers(503, "").answers(429, "").token();
        ec2.answers(new MockResponse.Builder()
                .code(200)
                .body(MetadataMock.INSTANCE)
                .onResponseBody(new SocketEffect.CloseSocket()));
        ec2.answers(200, MetadataMock.INSTANCE);

        found(find(Set.of(NODE_NAME)));

        assertEquals(3, pauses.size());
    }

    @Test
    void pausesByChanceUpToTwiceAsLongEachTime() {
        for (int i = 0; i < 7; i++) {
            ec2.answers(500, "internal\nerror");
        }

        NotFound notFound = notFound(find(Set.of(NODE_NAME), "AWS_METADATA_SERVICE_NUM_ATTEMPTS", "7"));

        assertEquals(List.of(cameBack(TOKEN, "500 \"internal error\" (7 times)")), notFound.attempts());
        List<Integer> longest = List.of(100, 200, 400, 800, 1000, 1000);
        assertEquals(longest.size(), pauses.size());
        for (int i = 0; i < longest.size(); i++) {
            long millis = pauses.get(i).toMillis();
            assertTrue(millis >= longest.get(i) / 2 && millis <= longest.get(i), pauses::toString);
        }
    }

    @Test
    void endsWhenTheTotalTimeIsUsedUp() {
        for (int i = 0; i < 50; i++) {
            ec2.answers(429, "");
        }

        NotFound notFound = notFound(find(
                Set.of(NODE_NAME), "AWS_METADATA_SERVICE_TIMEOUT", "0.1", "AWS_METADATA_SERVICE_NUM_ATTEMPTS", "50"));

        assertTrue(pauses.stream().mapToLong(Duration::toMillis).sum() < 10_000, pauses::toString);
        assertEquals(
                cameBack(TOKEN, "not tried again, the time limit of 10 s is reached"),
                notFound.attempts().getLast());
    }

    @Test
    void endsIfItIsInterrupted() {
        ec2.answers(500, "");

        notFound(IdentityResolver.resolve(
                MetadataMock.settings("AWS_EC2_METADATA_SERVICE_ENDPOINT", ec2.url()), Set.of(NODE_NAME), _ -> {
                    throw new InterruptedException();
                }));

        assertTrue(Thread.interrupted());
        assertEquals(List.of(TOKEN), ec2.requests());
    }

    @Test
    void readsByVersion1AndSaysSoIfTheTokenNeverComes() {
        ec2.answers(new MockResponse.Builder().onResponseStart(SocketEffect.Stall.INSTANCE));
        ec2.answers(404, "").answers(200, MetadataMock.INSTANCE).answers(200, "10.0.1.23");

        Identity identity = found(find(Set.of(NODE_NAME, ADDRESS), "AWS_METADATA_SERVICE_TIMEOUT", "2"));

        assertEquals(
                Origin.metadata("EC2 instance-id, by IMDSv1"),
                identity.nodeName().orElseThrow().origin());
        assertEquals(1, Collections.frequency(ec2.requests(), TOKEN));
    }

    @Test
    void namesTheHopLimitIfTheTokenNeverComesAndTheInstanceRequiresIt() {
        ec2.answers(new MockResponse.Builder().onResponseStart(SocketEffect.Stall.INSTANCE));
        ec2.answers(401, "");

        NotFound notFound = notFound(
                find(Set.of(NODE_NAME), "AWS_METADATA_SERVICE_TIMEOUT", "1", "AWS_METADATA_SERVICE_NUM_ATTEMPTS", "1"));

        assertFirstRemedy("--http-put-response-hop-limit 2", notFound);
    }

    @Test
    void namesTheHopLimitIfTheTokenNeverComesAndVersion1IsDisabled() {
        ec2.answers(new MockResponse.Builder().onResponseStart(SocketEffect.Stall.INSTANCE));

        NotFound notFound = notFound(find(
                Set.of(NODE_NAME, ADDRESS),
                "AWS_METADATA_SERVICE_TIMEOUT",
                "0.5",
                "AWS_EC2_METADATA_V1_DISABLED",
                "true",
                "AWS_METADATA_SERVICE_NUM_ATTEMPTS",
                "1"));

        assertEquals(List.of(cameBack(TOKEN, "connected, but no answer within 500 ms")), notFound.attempts());
        assertFirstRemedy(
                "aws ec2 modify-instance-metadata-options --instance-id i-… --http-put-response-hop-limit 2", notFound);
        assertEquals(
                "not on EC2: set CONSUL_METADATA=none and give -node=, -advertise= yourself",
                notFound.remedies().getLast());
    }

    @Test
    void refusesAResponseWithoutEnd() {
        ec2.token().answers(200, "i".repeat(64 * 1024 + 1));

        assertEquals(
                cameBack(VALUE + "instance-id", "200, but more than 65536 bytes"),
                notFound(find(Set.of(NODE_NAME))).attempts().getLast());
    }

    @Test
    void triesOnlyOnceMoreWhereNobodyListens() throws IOException {
        try (MetadataMock.Refusing refusing = new MetadataMock.Refusing()) {
            NotFound notFound = notFound(find(
                    Set.of(NODE_NAME, ADDRESS, REGION),
                    "AWS_EC2_METADATA_SERVICE_ENDPOINT",
                    refusing.url(),
                    "AWS_METADATA_SERVICE_NUM_ATTEMPTS",
                    "9"));

            assertEquals(
                    List.of("PUT " + refusing.url() + "/latest/api/token came back: Connection refused (2 times)"),
                    notFound.attempts());
            assertEquals(
                    List.of(
                            "nobody answers at " + refusing.url()
                                    + ": correct or remove AWS_EC2_METADATA_SERVICE_ENDPOINT",
                            "not on EC2: set CONSUL_METADATA=none and give -node=, -advertise=, AWS_REGION yourself"),
                    notFound.remedies().subList(0, 2));
            assertTrue(notFound.remedies().get(2).contains("firewall"), notFound.remedies()::toString);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "IPv4, http://169.254.169.254, AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE=IPv6",
        "IPv6, http://[fd00:ec2::254], --http-protocol-ipv6 enabled"
    })
    void namesTheOtherProtocolWhereTheEndpointIsOutOfReach(String mode, String endpoint, String remedy) {
        MetadataResponse unreachable = MetadataResponse.failed(
                "PUT " + endpoint, new HttpException(HttpException.Kind.NO_CONNECTION, 0, "no connection"));

        List<String> remedies = new MetadataTroubleshooting(
                        MetadataMock.settings("AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE", mode),
                        NetworkMode.UNKNOWN,
                        Set.of(NODE_NAME))
                .ec2(unreachable);

        assertTrue(remedies.getLast().contains(remedy), remedies::toString);
        assertTrue(remedies.get(1).contains("reach " + endpoint + ":"), remedies::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"https", "HTTPS"})
    void speaksTlsIfTheEndpointWantsIt(String scheme) {
        ec2.server.useHttps(new HandshakeCertificates.Builder()
                .heldCertificate(new HeldCertificate.Builder().build())
                .build()
                .sslSocketFactory());

        NotFound notFound = notFound(find(
                Set.of(NODE_NAME),
                "AWS_EC2_METADATA_SERVICE_ENDPOINT",
                ec2.url().replace("http", scheme)));

        assertTrue(notFound.attempts().getLast().contains("certif"), notFound.attempts()::toString);
    }
}
