package consul.launcher.host.metadata;

import consul.launcher.common.http.HttpException;
import consul.launcher.common.http.HttpException.Kind;
import java.util.Optional;

/// The outcome of one request to a metadata service.
///
/// @param request method and URL
/// @param status 0 if there was none
/// @param body without white space around it; empty if there was none
/// @param failure why there is no response, or none that can be used
record MetadataResponse(String request, int status, String body, Optional<HttpException> failure) {

    private static final int EXCERPT_LENGTH = 60;

    static MetadataResponse failed(String request, HttpException failure) {
        return new MetadataResponse(request, failure.status(), "", Optional.of(failure));
    }

    boolean isOk() {
        return status == 200 && failure.isEmpty();
    }

    /// Whether not even a status came back.
    boolean isUnanswered() {
        return status == 0;
    }

    /// Whether the connection was accepted, but nothing came back in time.
    boolean isSilent() {
        return isUnanswered() && failure.filter(it -> it.kind() == Kind.SILENT).isPresent();
    }

    /// Whether the status says that the service is overloaded or broken.
    boolean isServerError() {
        return status == 429 || status >= 500;
    }

    /// Whether this is the response to the request for a session token, and not to a read.
    boolean isToken() {
        return request.endsWith(MetadataClient.TOKEN_PATH);
    }

    /// Whether this instance has no such value.
    boolean isNotFound() {
        return status == 404 && !isToken();
    }

    /// The same response, marked as not having the expected content.
    MetadataResponse rejected(String expected) {
        String shown = body.isEmpty() ? "an empty body" : excerpt();
        return new MetadataResponse(
                request,
                status,
                body,
                Optional.of(new HttpException(Kind.BROKEN, status, shown + " is not " + expected)));
    }

    /// One line for the log. Quotes the body only if it is an error or is unexpected, and so never quotes a token.
    String describe() {
        return request + " came back: " + outcome();
    }

    private String outcome() {
        if (failure.isPresent()) {
            String prefix = isUnanswered() ? "" : status + ", but ";
            return prefix + failure.get().getMessage();
        }
        if (status == 200 || body.isEmpty()) {
            return Integer.toString(status);
        }
        return status + " " + excerpt();
    }

    private String excerpt() {
        String start =
                body.substring(0, Math.min(body.length(), EXCERPT_LENGTH)).replaceAll("[^ -~]", " ");
        return "\"" + start + (body.length() > EXCERPT_LENGTH ? "…\"" : "\"");
    }
}
