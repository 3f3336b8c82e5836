package consul.launcher.operator.aws;

import consul.launcher.common.settings.Settings;
import consul.launcher.common.settings.SnapshotSettings.Location.Bucket;
import consul.launcher.operator.aws.AwsFailure.AwsException;
import consul.launcher.operator.aws.AwsHttp.Content;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import okio.Buffer;
import okio.ByteString;
import okio.ForwardingSource;
import okio.HashingSource;
import okio.Okio;
import okio.Source;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.core.sync.ResponseTransformer;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.DeleteObjectRequest;
import software.amazon.awssdk.services.s3.model.EncodingType;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Object;

/// The objects below one prefix of an S3 bucket. Files are copied through a small buffer. The first call loads the
/// AWS SDK. Thread-safe.
public final class S3Bucket {

    private static final String KMS = "aws:kms";

    /// A million objects in S3's pages of 1,000. A server that lists without end is given up on there.
    private static final int MAX_PAGES = 1000;

    /// @param name the object's key without the prefix
    public record Entry(String name, long size) {}

    private final Bucket bucket;
    private final OnDemand<S3Api> api;

    public S3Bucket(Bucket bucket, Settings settings) {
        this.bucket = bucket;
        this.api = new OnDemand<>(() -> new S3Api(bucket, settings));
    }

    /// Lists the objects whose keys have no slash behind the prefix, one page at a time.
    ///
    /// @param visitor returns whether to go on
    public void list(Predicate<Entry> visitor) throws AwsException {
        api.get().call("ListBucket", Content.DOCUMENT, s3 -> visitAll(s3, visitor));
    }

    /// Returns whether the visitor has seen all.
    private boolean visitAll(S3Client s3, Predicate<Entry> visitor) {
        ListObjectsV2Request request = ListObjectsV2Request.builder()
                .bucket(bucket.name())
                .prefix(bucket.prefix())
                .delimiter("/")
                .encodingType(EncodingType.URL)
                .build();
        Iterator<ListObjectsV2Response> pages =
                s3.listObjectsV2Paginator(request).iterator();
        for (int read = 0; pages.hasNext(); read++) {
            if (read == MAX_PAGES) {
                throw SdkClientException.create("no end after " + MAX_PAGES + " pages of objects");
            }
            if (!pages.next().contents().stream().map(this::entry).allMatch(visitor)) {
                return false;
            }
        }
        return true;
    }

    private Entry entry(S3Object object) {
        if (object.size() == null || object.key() == null || !object.key().startsWith(bucket.prefix())) {
            throw SdkClientException.create("an object has no size, or no key with the prefix");
        }
        return new Entry(object.key().substring(bucket.prefix().length()), object.size());
    }

    /// Uploads a file in one request. S3 keeps it only if it is complete.
    ///
    /// @param progress gets the number of bytes sent so far
    /// @throws IOException if the file can't be read
    public void upload(String name, Path file, LongConsumer progress) throws AwsException, IOException {
        PutObjectRequest request = putRequest(name, md5(file));
        ContentStreamProvider content = RequestBody.fromFile(file).contentStreamProvider();
        RequestBody body = RequestBody.fromContentProvider(
                () -> counted(content.newStream(), progress), Files.size(file), "application/octet-stream");
        api.get().call("PutObject", Content.FILE, s3 -> s3.putObject(request, body));
    }

    public void writeText(String name, String text) throws AwsException {
        PutObjectRequest request = putRequest(name, ByteString.encodeUtf8(text).md5());
        api.get().call("PutObject", Content.DOCUMENT, s3 -> s3.putObject(request, RequestBody.fromString(text)));
    }

    /// @param md5 the one checksum that every S3 server verifies, and that a bucket with object lock asks for
    private PutObjectRequest putRequest(String name, ByteString md5) {
        PutObjectRequest.Builder request = PutObjectRequest.builder()
                .bucket(bucket.name())
                .key(bucket.prefix() + name)
                .contentMD5(md5.base64());
        String encryption = bucket.encryption().orElse("");
        if (encryption.startsWith(KMS + ":")) {
            request.serverSideEncryption(KMS).ssekmsKeyId(encryption.substring(KMS.length() + 1));
        } else if (!encryption.isEmpty()) {
            request.serverSideEncryption(encryption);
        }
        return request.build();
    }

    /// @param progress gets the number of bytes received so far
    public void download(String name, Path file, LongConsumer progress) throws AwsException {
        // Writes into the file instead of replacing it, so that it keeps its mode.
        ResponseTransformer<GetObjectResponse, Long> toFile = (_, body) -> {
            try (OutputStream out = Files.newOutputStream(file)) {
                return counted(body, progress).transferTo(out);
            } catch (IOException e) {
                throw RetryableException.create("the download broke off", e);
            }
        };
        api.get().call("GetObject", Content.FILE, s3 -> s3.getObject(getRequest(name), toFile));
    }

    /// Reads a small object; empty if there is none.
    public Optional<String> readText(String name) throws AwsException {
        try {
            var object = api.get().call("GetObject", Content.DOCUMENT, s3 -> s3.getObjectAsBytes(getRequest(name)));
            return Optional.of(new String(object.asByteArray(), StandardCharsets.UTF_8));
        } catch (AwsException e) {
            if (e.hasCode("NoSuchKey")) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private GetObjectRequest getRequest(String name) {
        return GetObjectRequest.builder()
                .bucket(bucket.name())
                .key(bucket.prefix() + name)
                .build();
    }

    public void delete(String name) throws AwsException {
        DeleteObjectRequest request = DeleteObjectRequest.builder()
                .bucket(bucket.name())
                .key(bucket.prefix() + name)
                .build();
        api.get().call("DeleteObject", Content.DOCUMENT, s3 -> s3.deleteObject(request));
    }

    private static ByteString md5(Path file) throws IOException {
        try (HashingSource content = HashingSource.md5(Okio.source(file))) {
            Okio.buffer(content).readAll(Okio.blackhole());
            return content.hash();
        }
    }

    private static InputStream counted(InputStream in, LongConsumer progress) {
        Source counting = new ForwardingSource(Okio.source(in)) {
            private long total;

            @Override
            public long read(Buffer sink, long byteCount) throws IOException {
                long read = super.read(sink, byteCount);
                if (read > 0) {
                    total += read;
                    progress.accept(total);
                }
                return read;
            }
        };
        return Okio.buffer(counting).inputStream();
    }
}
