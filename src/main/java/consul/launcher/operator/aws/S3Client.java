package consul.launcher.operator.aws;

import consul.launcher.config.AwsRegion;
import consul.launcher.config.Ec2ApiSettings;
import consul.launcher.config.Environment;
import consul.launcher.config.SnapshotSettings.Location.Bucket;
import consul.launcher.http.HttpResponse;
import consul.launcher.operator.aws.AwsClient.Exchange;
import consul.launcher.operator.aws.AwsClient.Signable;
import consul.launcher.operator.aws.AwsFailure.AwsException;
import consul.launcher.operator.aws.AwsFailure.Kind;
import java.io.IOException;
import java.net.URI;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;
import javax.xml.stream.XMLStreamException;
import okio.ByteString;
import okio.HashingSource;
import okio.Okio;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;

/// Client of one S3 bucket, whose region it finds by itself. Objects are copied from and to files through a small
/// buffer. The AWS SDK signs the requests, okhttp sends them. Not for several threads.
///
/// The SDK's own client would make the image 5 MB larger, and be a second way to find endpoints, proxies and
/// credentials. <https://docs.aws.amazon.com/AmazonS3/latest/API/API_Operations_Amazon_Simple_Storage_Service.html>
public final class S3Client {

    private static final String ENCRYPTION = "x-amz-server-side-encryption";
    private static final String KMS = "aws:kms";
    private static final SdkHttpMethod GET = SdkHttpMethod.GET;

    /// The region whose endpoint knows where every bucket is.
    private static final String FIRST_REGION = "us-east-1";

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /// How long a transfer may stand still. S3 answers an upload when it has stored it.
    private static final Duration LONGEST_PAUSE = Duration.ofMinutes(2);

    private static final Duration LONGEST_TRANSFER = Duration.ofHours(1);

    private static final Pattern REGION = Pattern.compile("<Region>([a-z0-9-]+)</Region>");

    public record S3Object(String name, long size) {}

    private final Bucket place;
    private final Ec2ApiSettings settings;
    private final Ec2Credentials credentials;
    private AwsClient api;

    /// Where a response said that the bucket is; empty if none did.
    private Optional<String> bucketRegion = Optional.empty();

    /// @param region where the bucket probably is
    public S3Client(Bucket place, Ec2ApiSettings settings, Optional<String> region, Environment environment) {
        this.place = place;
        this.settings = settings;
        this.credentials = Ec2Credentials.from(environment);
        this.api = client(region.orElse(FIRST_REGION));
    }

    /// All objects whose keys begin with the place's prefix and have no slash behind it.
    public List<S3Object> list() throws AwsException {
        List<S3Object> all = new ArrayList<>();
        Map<String, String> query = new HashMap<>(
                Map.of("list-type", "2", "delimiter", "/", "encoding-type", "url", "prefix", place.prefix()));
        String next;
        do {
            String xml =
                    send("ListBucket", GET, "", to -> query.forEach(to::putRawQueryParameter), "", AwsClient::exchange);
            try {
                next = readPage(xml, all);
            } catch (XMLStreamException | NumberFormatException e) {
                throw api.service().unexpected(String.valueOf(e.getMessage()));
            }
            query.put("continuation-token", next);
        } while (!next.isEmpty());
        return all;
    }

    /// Adds the objects of a page; returns what the next one is asked by, empty behind the last.
    private String readPage(String xml, List<S3Object> all) throws XMLStreamException {
        Map<String, String> texts = new HashMap<>();
        AwsXml.read(xml, (path, text) -> {
            texts.put(path, text);
            if (path.equals("/ListBucketResult/Contents")) {
                String key = URLDecoder.decode(texts.getOrDefault(path + "/Key", ""), StandardCharsets.UTF_8);
                all.add(new S3Object(
                        key.substring(place.prefix().length()),
                        Long.parseLong(texts.getOrDefault(path + "/Size", ""))));
            }
        });
        if (!texts.containsKey("/ListBucketResult")) {
            throw new XMLStreamException("it is no ListBucketResult");
        }
        return texts.getOrDefault("/ListBucketResult/NextContinuationToken", "");
    }

    /// Uploads a file in one request. S3 keeps it only if it is complete.
    ///
    /// @throws IOException if the file can't be read
    public void put(String name, Path file, LongConsumer progress) throws AwsException, IOException {
        try (HashingSource content = HashingSource.md5(Okio.source(file))) {
            Okio.buffer(content).readAll(Okio.blackhole());
            put(name, content.hash(), "", (http, request, _) -> http.upload(request, file, LONGEST_PAUSE, progress));
        }
    }

    public void put(String name, String text) throws AwsException {
        put(name, ByteString.encodeUtf8(text).md5(), text, AwsClient::exchange);
    }

    /// @param md5 the one checksum that every S3 server verifies, and that a bucket with object lock asks for
    private void put(String name, ByteString md5, String body, Exchange exchange) throws AwsException {
        Consumer<SdkHttpRequest.Builder> all = request -> {
            request.putHeader("Content-MD5", md5.base64());
            place.encryption().ifPresent(encryption -> {
                request.putHeader(ENCRYPTION, encryption.startsWith(KMS) ? KMS : encryption);
                if (encryption.startsWith(KMS + ":")) {
                    request.putHeader(ENCRYPTION + "-aws-kms-key-id", encryption.substring(KMS.length() + 1));
                }
            });
        };
        send("PutObject", SdkHttpMethod.PUT, place.prefix() + name, all, body, exchange);
    }

    public void get(String name, Path to, LongConsumer progress) throws AwsException {
        send("GetObject", GET, place.prefix() + name, _ -> {}, "", (http, request, _) -> {
            return http.download(request, to, LONGEST_PAUSE, progress);
        });
    }

    /// Reads a small object; empty if there is none.
    public Optional<String> get(String name) throws AwsException {
        try {
            return Optional.of(send("GetObject", GET, place.prefix() + name, _ -> {}, "", AwsClient::exchange));
        } catch (AwsException e) {
            if (e.failure.kind() == Kind.NOT_FOUND && e.failure.message().contains("NoSuchKey")) {
                return Optional.empty();
            }
            throw e;
        }
    }

    public void delete(String name) throws AwsException {
        send("DeleteObject", SdkHttpMethod.DELETE, place.prefix() + name, _ -> {}, "", AwsClient::exchange);
    }

    /// Sends a request, and once more to the bucket's own region, if that is another one.
    private String send(
            String action,
            SdkHttpMethod method,
            String key,
            Consumer<SdkHttpRequest.Builder> more,
            String body,
            Exchange exchange)
            throws AwsException {
        Exchange noticing = (http, request, timeout) -> {
            HttpResponse response = exchange.run(http, request, timeout);
            bucketRegion = response.status() < 300 ? Optional.empty() : regionOf(response);
            return response;
        };
        long deadline = System.nanoTime() + LONGEST_TRANSFER.toNanos();
        try {
            return api.send(action, signable(method, key, more), body, deadline, noticing, text -> text);
        } catch (AwsException e) {
            if (bucketRegion.isEmpty()) {
                throw e;
            }
            api = client(bucketRegion.get());
            return api.send(action, signable(method, key, more), body, deadline, exchange, text -> text);
        }
    }

    /// The bucket's region, if it is another one than that which was asked.
    private Optional<String> regionOf(HttpResponse response) {
        return response.header("x-amz-bucket-region")
                .or(() -> REGION.matcher(response.body()).results().findFirst().map(found -> found.group(1)))
                .filter(region ->
                        AwsRegion.isOne(region) && !region.equals(api.service().region()));
    }

    private AwsClient client(String region) {
        return new AwsClient(
                AwsService.s3(place.endpoint(), settings, region), settings.proxies(), credentials, TIMEOUT);
    }

    /// The body isn't signed, since it would be read once more for that: what is sent has a checksum of its own.
    private Signable signable(SdkHttpMethod method, String key, Consumer<SdkHttpRequest.Builder> more) {
        URI endpoint = api.service().endpoint();
        // Other servers than AWS's may have no name for each bucket, and the certificate fits none with a dot.
        boolean named = place.endpoint().isEmpty() && place.name().indexOf('.') < 0;
        String path = endpoint.getRawPath().replaceFirst("/+$", "") + (named ? "" : "/" + place.name()) + "/"
                + URLEncoder.encode(key, StandardCharsets.UTF_8)
                        .replace("+", "%20")
                        .replace("*", "%2A")
                        .replace("%7E", "~")
                        .replace("%2F", "/");
        SdkHttpRequest.Builder request = SdkHttpRequest.builder()
                .method(method)
                .uri(endpoint)
                .host((named ? place.name() + "." : "") + endpoint.getHost())
                .encodedPath(path);
        more.accept(request);
        return sign -> sign.request(request.build())
                .putProperty(AwsV4HttpSigner.DOUBLE_URL_ENCODE, false)
                .putProperty(AwsV4HttpSigner.NORMALIZE_PATH, false)
                .putProperty(AwsV4HttpSigner.PAYLOAD_SIGNING_ENABLED, false);
    }
}
