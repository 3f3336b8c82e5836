package consul.launcher.common.http;

import consul.launcher.common.http.HttpException.Kind;
import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Proxy;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Objects;
import okhttp3.Call;
import okhttp3.Connection;
import okhttp3.EventListener;
import okhttp3.Response;

/// Records how far one call got, to describe its failure.
final class CallProgress extends EventListener {

    private boolean knowsAddress;
    private boolean beganHandshake;
    private boolean connected;

    /// 0 until the response's headers have arrived.
    private int status;

    @Override
    public void connectStart(Call call, InetSocketAddress address, Proxy proxy) {
        knowsAddress = true;
    }

    @Override
    public void secureConnectStart(Call call) {
        beganHandshake = true;
    }

    @Override
    public void connectionAcquired(Call call, Connection connection) {
        connected = true;
    }

    @Override
    public void responseHeadersEnd(Call call, Response response) {
        status = response.code();
    }

    /// Whether the TCP connection was made.
    boolean hasReachedHost() {
        return beganHandshake || connected;
    }

    HttpException timedOut(Duration timeout) {
        long millis = timeout.toMillis();
        String time = millis % 1000 == 0 ? millis / 1000 + " s" : millis + " ms";
        if (!connected) {
            return new HttpException(Kind.NO_CONNECTION, 0, "no connection within " + time, !knowsAddress);
        }
        if (status == 0) {
            return new HttpException(Kind.SILENT, 0, "connected, but no answer within " + time);
        }
        return new HttpException(Kind.SILENT, status, "the body did not end in time");
    }

    /// Why a call got no response, without quoting what arrived.
    static String describeUnanswered(IOException error) {
        return error instanceof InterruptedIOException
                ? "a timeout"
                : String.valueOf(new CallProgress().failed(error).getMessage());
    }

    HttpException failed(IOException error) {
        Throwable cause = error;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        boolean isPortClosed = cause instanceof ConnectException;
        return new HttpException(connected ? Kind.BROKEN : Kind.REFUSED, status, describe(cause), !isPortClosed);
    }

    /// okhttp's messages about a broken response are replaced, because they quote it and it may hold a secret.
    private String describe(Throwable cause) {
        return switch (cause) {
            case ProtocolException _ when status == 407 -> "HTTP 407, a proxy asks for credentials";
            case EOFException _, ProtocolException _ when status > 0 -> "the body is incomplete or malformed";
            case EOFException _ -> "the connection was closed without an answer";
            case ProtocolException _ -> "not HTTP";
            case UnknownHostException _ -> "unknown host " + cause.getMessage();
            default ->
                Objects.requireNonNullElse(cause.getMessage(), cause.getClass().getSimpleName());
        };
    }
}
