package consul.launcher.common.http;

import java.time.Duration;
import java.util.function.Consumer;
import okhttp3.Request;

/// The debug level's line for one request, with its outcome and time. It never has a header or a body, which may hold
/// a secret.
public final class RequestLog {
    /// One for the process, like a logging library's output. Otherwise every HTTP client would need a log.
    private static volatile Consumer<String> output = _ -> {};

    private final String request;
    private final long start = System.nanoTime();

    /// Starts the clock.
    public RequestLog(String request) {
        this.request = request;
    }

    /// A request's tag of the type `String` names its action, where the URL doesn't.
    static RequestLog of(Request request) {
        String action = request.tag(String.class);
        return new RequestLog(request.method() + " " + request.url() + (action == null ? "" : " " + action));
    }

    /// @param lines must mask the user info and the query of a URL
    public static void writeTo(Consumer<String> lines) {
        output = lines;
    }

    public void cameBack(String outcome) {
        long millis = Duration.ofNanos(System.nanoTime() - start).toMillis();
        output.accept(request + " came back: " + outcome + ", after " + millis + " ms");
    }
}
