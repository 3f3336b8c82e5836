package consul.launcher.agent.api;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;

/// A request to an agent's API.
///
/// @param path with its query, already encoded
/// @param rule the ACL rule that the request needs, which is shown if it is denied. A request that needs no rule is
///     sent without a token
/// @param timeout empty to use the client's timeout
/// @param acceptedStatus an HTTP status besides 200 that counts as success
/// @param token empty for the launcher's own tokens
record ApiRequest(
        String method,
        String path,
        Optional<RequiredRule> rule,
        String body,
        Optional<Duration> timeout,
        int acceptedStatus,
        Optional<String> token) {

    static ApiRequest get(String path) {
        return of("GET", path);
    }

    static ApiRequest put(String path) {
        return of("PUT", path);
    }

    static ApiRequest post(String path) {
        return of("POST", path);
    }

    static ApiRequest delete(String path) {
        return of("DELETE", path);
    }

    private static ApiRequest of(String method, String path) {
        return new ApiRequest(method, path, Optional.empty(), "", Optional.empty(), 200, Optional.empty());
    }

    /// Encodes a path segment or a query value. A space becomes `%20`, since `+` is a space only in a query.
    static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    ApiRequest needing(RequiredRule needed) {
        return new ApiRequest(method, path, Optional.of(needed), body, timeout, acceptedStatus, token);
    }

    ApiRequest withBody(String text) {
        return new ApiRequest(method, path, rule, text, timeout, acceptedStatus, token);
    }

    ApiRequest within(Duration limit) {
        return new ApiRequest(method, path, rule, body, Optional.of(limit), acceptedStatus, token);
    }

    ApiRequest accepting(int status) {
        return new ApiRequest(method, path, rule, body, timeout, status, token);
    }

    ApiRequest withToken(String secret) {
        return new ApiRequest(method, path, rule, body, timeout, acceptedStatus, Optional.of(secret));
    }

    boolean needsToken() {
        return rule.isPresent();
    }

    boolean needs(AclRule other) {
        return rule.equals(Optional.of(other));
    }

    /// For a denial.
    String ruleText() {
        return rule.map(RequiredRule::text).orElse("none");
    }

    boolean accepts(int status) {
        return status == 200 || status == acceptedStatus;
    }
}
