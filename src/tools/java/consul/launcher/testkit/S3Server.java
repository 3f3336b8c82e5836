package consul.launcher.testkit;

import static consul.launcher.testkit.Unchecked.io;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// An S3 server that checks signatures, S3Proxy, as a process of its own: <https://github.com/gaul/s3proxy>. Its
/// buckets are directories.
public final class S3Server implements AutoCloseable {

    private static final int PORT = 9000;

    /// The first start may fetch it.
    private static final Duration FETCH = Duration.ofMinutes(5);

    private static final String KEY = "AKIDEXAMPLE";
    private static final String SECRET = "the-secret-of-S3Proxy";

    private final String address;
    private final Running process;

    private S3Server(String address, Running process) {
        this.address = address;
        this.process = process;
    }

    /// Starts a server with one empty bucket. Run from the project's directory.
    ///
    /// @param home an empty directory
    /// @param address on loopback
    public static S3Server start(Path home, String address, String bucket) {
        String classPath = Command.of("bin/lib/fetch/s3proxy")
                .allowingDownloads()
                .run(FETCH)
                .exits(0)
                .stdout();
        Path buckets = home.resolve("buckets");
        Path settings = home.resolve("s3proxy.conf");
        Path logging = home.resolve("logback.xml");
        io(() -> Files.createDirectories(buckets.resolve(bucket)));
        io(() -> Files.writeString(settings, """
                    s3proxy.endpoint=http://%s:%d
                    s3proxy.authorization=aws-v4
                    s3proxy.identity=%s
                    s3proxy.credential=%s
                    jclouds.provider=filesystem
                    jclouds.filesystem.basedir=%s
                    """.formatted(address, PORT, KEY, SECRET, buckets)));
        io(() -> Files.writeString(logging, "<configuration><root level=\"ERROR\"/></configuration>"));
        // It holds an upload in memory to check its signature, and the drill's largest has 75 MB.
        List<String> jvm = List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xms32m", "-Xmx512m");
        Running process = Command.of(
                        Path.of(System.getProperty("java.home"), "bin", "java"),
                        jvm,
                        "-Dlogback.configurationFile=" + logging,
                        List.of("-cp", classPath.strip(), "org.gaul.s3proxy.Main", "--properties", settings))
                .start();
        S3Server server = new S3Server(address, process);
        try {
            Eventually.until(() -> "S3Proxy to listen: " + process, server::listens);
        } catch (AssertionError e) {
            server.close();
            throw e;
        }
        return server;
    }

    private boolean listens() {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address, PORT), 1000);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /// The variables by which the launcher, or any AWS SDK, finds it.
    public Map<String, String> environment() {
        return Map.of(
                "AWS_ENDPOINT_URL_S3", "http://" + address + ":" + PORT,
                "AWS_ACCESS_KEY_ID", KEY,
                "AWS_SECRET_ACCESS_KEY", SECRET);
    }

    @Override
    public void close() {
        process.close();
    }
}
