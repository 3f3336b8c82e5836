package consul.launcher.operator.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.common.settings.Settings;
import consul.launcher.common.variable.Environment;
import consul.launcher.operator.archive.SnapshotArchive;
import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.testkit.ScriptedServer;
import consul.launcher.testkit.SnapshotFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import mockwebserver3.MockResponse;
import mockwebserver3.RecordedRequest;
import mockwebserver3.SocketEffect;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What S3 answers, and what becomes of it. Signatures are checked by a server of somebody else's, in
/// [S3SnapshotStoreProcessIT].
final class S3SnapshotStoreTest {

    private static final String FIRST = "20261217T110000Z_dc1_9_1.21.0_0123456789abcdef.snap";
    private static final String SECOND = "20261217T120000Z_dc1_10_1.21.0_0123456789abcdef.snap";

    @TempDir
    private Path home;

    @AutoClose
    private final ScriptedServer server = new ScriptedServer();

    private SnapshotStore store(String url) throws SnapshotException {
        Map<String, String> variables = Map.of(
                "CONSUL_SNAPSHOT_URL",
                url,
                "AWS_ENDPOINT_URL_S3",
                server.url(),
                "AWS_ACCESS_KEY_ID",
                "AKID",
                "AWS_SECRET_ACCESS_KEY",
                "PW");
        return SnapshotStore.open(Settings.read(new Environment(variables)), (_, _) -> {});
    }

    private static String error(String code, String message) {
        return "<?xml version=\"1.0\"?><Error><Code>" + code + "</Code><Message>" + message
                + "</Message><RequestId>R1</RequestId></Error>";
    }

    private static String page(String next, String... keys) {
        StringBuilder page = new StringBuilder("<ListBucketResult xmlns=\"http://s3.amazonaws.com/doc/2006-03-01/\">");
        page.append("<EncodingType>url</EncodingType>");
        for (String key : keys) {
            page.append("<Contents><Key>").append(key).append("</Key><Size>7</Size></Contents>");
        }
        return page + (next.isEmpty() ? "" : "<NextContinuationToken>" + next + "</NextContinuationToken>")
                + "</ListBucketResult>";
    }

    private static String message(Executable operation) {
        return assertThrows(SnapshotException.class, operation).getMessage();
    }

    @Test
    void listsEveryPageTheNewestFirst() throws Exception {
        server.answers(200, page("a+b=", "a/b%2Bc/" + FIRST, "a/b%2Bc/cluster"));
        server.answers(200, page("", "a/b%2Bc/" + SECOND));

        SnapshotStore store = store("s3://bucket/a/b+c/");
        assertEquals(
                List.of(SECOND, FIRST),
                store.list().stream().map(each -> each.name().toString()).toList());
        assertEquals(
                Optional.empty(), Optional.ofNullable(server.request().getUrl().queryParameter("continuation-token")));
        RecordedRequest second = server.request();
        assertEquals("a+b=", second.getUrl().queryParameter("continuation-token"));
        assertEquals("a/b+c/", second.getUrl().queryParameter("prefix"));
        assertEquals("/bucket", second.getUrl().encodedPath());
    }

    @Test
    void refusesAListWithoutAnEnd() throws Exception {
        for (int number = 0; number < 1100; number++) {
            server.answers(200, page("after-" + number));
        }

        String message = message(store("s3://bucket")::list);
        assertTrue(message.contains("no end after 1000 pages"), message);
        assertEquals(1000, server.count());
    }

    /// The SDK's tree of such a document is larger than the launcher's heap.
    @ParameterizedTest
    @CsvSource({"200, ListBucketResult", "403, Error"})
    void refusesADocumentOfTinyElements(int status, String root) throws Exception {
        server.answers(status, "<" + root + ">" + "<a/>".repeat(1_000_000) + "</" + root + ">");

        String message = message(store("s3://bucket")::list);
        assertTrue(message.contains("more than 50000 XML tags"), message);
        assertEquals(1, server.count());
    }

    @Test
    void givesTwoDenialsOneKindAlthoughTheirRequestIdsDiffer() throws Exception {
        SnapshotStore store = store("s3://bucket");
        String denial = "<Error><Code>AccessDenied</Code><RequestId>%s</RequestId></Error>";

        server.answers(403, denial.formatted("FIRST"));
        SnapshotException first = assertThrows(SnapshotException.class, store::list);
        server.answers(403, denial.formatted("SECOND"));
        SnapshotException second = assertThrows(SnapshotException.class, store::list);

        assertNotEquals(first.getMessage(), second.getMessage());
        assertEquals(first.kind(), second.kind());
    }

    @Test
    void refusesADocumentOfTinyAttributes() throws Exception {
        server.answers(200, "<ListBucketResult>" + "<a b='' c='' d=''/>".repeat(20_000) + "</ListBucketResult>");

        String message = message(store("s3://bucket")::list);
        assertTrue(message.contains("more than 50000 XML tags and attributes"), message);
    }

    /// The first question goes to a region that may be the wrong one.
    @ParameterizedTest
    @CsvSource({"301,PermanentRedirect", "307,TemporaryRedirect", "400,AuthorizationHeaderMalformed"})
    void findsTheBucketsRegion(int status, String code) throws Exception {
        server.answers(new MockResponse.Builder()
                .code(status)
                .setHeader("x-amz-bucket-region", "eu-central-1")
                .body(error(code, "elsewhere")));
        server.answers(200, page(""));
        server.answers(200, page(""));

        SnapshotStore store = store("s3://bucket");
        assertEquals(List.of(), store.list());
        assertEquals(List.of(), store.list());
        assertTrue(authorization().contains("/us-east-1/s3/aws4_request"));
        assertTrue(authorization().contains("/eu-central-1/s3/aws4_request"));
        assertTrue(authorization().contains("/eu-central-1/s3/aws4_request"), "remembered");
    }

    private String authorization() {
        return String.valueOf(server.request().getHeaders().get("Authorization"));
    }

    @Test
    void triesAgainAfterWhatPasses() throws Exception {
        server.answers(503, error("SlowDown", "Please reduce your request rate."));
        server.answers(500, error("InternalError", "We encountered an internal error."));
        server.answers(200, page("", FIRST));

        SnapshotStore store = store("s3://bucket");
        assertEquals(1, store.list().size());
    }

    @Test
    void findsTheBucketsRegionInTheBodyOfAnError() throws Exception {
        server.answers(400, "<Error><Code>AuthorizationHeaderMalformed</Code><Region>eu-west-1</Region></Error>");
        server.answers(200, "text");

        assertEquals(Optional.of("text"), store("s3://bucket").readText("cluster"));
        server.request();
        assertTrue(authorization().contains("/eu-west-1/s3/aws4_request"));
    }

    @ParameterizedTest
    @CsvSource({
        "200, ''",
        "200, <html>Sign in</html>",
        "200, <ListBucketResult>",
        "403, <html><br></html>",
        "404, ''",
        "301, ''"
    })
    void takesNoOtherAnswerForAnEmptyBucket(int status, String body) throws Exception {
        server.answers(status, body);

        String message = message(store("s3://bucket")::list);
        assertTrue(message.contains("is not one of the S3 API"), message);
        assertEquals(1, server.count());
    }

    @Test
    void takesNoOtherAnswerForAMissingText() throws Exception {
        server.answers(404, "<html>NoSuchKey</html>");
        server.answers(200, "x".repeat(5 << 20));

        SnapshotStore store = store("s3://bucket");
        assertTrue(message(() -> store.readText("cluster")).contains("is not one of the S3 API (HTTP 404"));
        assertTrue(message(() -> store.readText("cluster")).contains("(more than 4194304 bytes)"));
    }

    @Test
    void downloadsAgainAfterABrokenConnection() throws Exception {
        String content = "x".repeat(5 << 20);
        server.answers(new MockResponse.Builder().body(content).onResponseBody(new SocketEffect.CloseSocket()));
        server.answers(200, content);
        Path file = home.resolve("copy");

        store("s3://bucket").copy(FIRST, file);

        assertEquals(content.length(), Files.size(file));
    }

    @Test
    void saysThatS3CannotBeReached() throws Exception {
        SnapshotStore store = store("s3://bucket");
        server.close();

        String message = message(store::list);
        assertTrue(message.contains("can't be reached (Connection refused, 4 attempts)"), message);
    }

    @Test
    void saysWhichActionIsDenied() throws Exception {
        server.answers(403, error("AccessDenied", "Access Denied"));

        SnapshotStore store = store("s3://bucket/p");
        assertEquals(
                "can't list s3://bucket/p/: the S3 API denies s3:ListBucket (request R1): allow it in the policy of"
                        + " the task role or the instance profile; S3 said: Access Denied",
                message(store::list));
    }

    @Test
    void saysThatThereIsNoSuchBucket() throws Exception {
        server.answers(404, error("NoSuchBucket", "The specified bucket does not exist"));

        SnapshotStore store = store("s3://bucket/p");
        String message = message(() -> store.readText("cluster"));
        assertTrue(message.contains("NoSuchBucket"), message);
        assertTrue(message.endsWith("create the bucket, or correct CONSUL_SNAPSHOT_URL"), message);
    }

    @ParameterizedTest
    @CsvSource(nullValues = "none", textBlock = """
            '',                                   none,    none
            ?sse=AES256,                          AES256,  none
            ?sse=aws:kms,                         aws:kms, none
            ?sse=aws:kms:arn:aws:kms:r:1:key/k-1, aws:kms, arn:aws:kms:r:1:key/k-1
            """)
    void uploadsWithAChecksumAndTheWantedEncryption(String wanted, String encryption, String key) throws Exception {
        Path file = SnapshotFile.write(home.resolve("a.snap"), 9, SnapshotFile.state(2));
        SnapshotArchive archive = SnapshotArchive.read(file);
        server.answers(200, "");

        SnapshotStore store = store("s3://bucket/p" + wanted);
        store.put(SnapshotName.of(archive, Instant.EPOCH, "dc1", "1.8.7"), file);
        RecordedRequest request = server.request();
        assertEquals(file.toFile().length(), request.getBodySize());
        assertEquals(24, String.valueOf(request.getHeaders().get("Content-MD5")).length());
        assertEquals(encryption, request.getHeaders().get("x-amz-server-side-encryption"));
        assertEquals(key, request.getHeaders().get("x-amz-server-side-encryption-aws-kms-key-id"));
    }

    @Test
    void tellsWhatAnUploadMayLack() throws Exception {
        server.answers(403, error("AccessDenied", "Access Denied"));

        SnapshotStore store = store("s3://bucket");
        String message = message(() -> store.writeText("cluster", "x"));
        assertTrue(message.contains("denies s3:PutObject"), message);
        assertTrue(message.endsWith("add ?sse=aws:kms to CONSUL_SNAPSHOT_URL"), message);
    }
}
