package consul.launcher.agent.api;

import java.util.Optional;
import java.util.stream.Stream;

/// A key of an agent's `http_config` that forbids a request with any token. Consul answers with status 403, as for a
/// missing ACL rule.
public enum HttpRestriction {
    WRITES(
            "Access is restricted",
            "http_config.allow_write_http_from forbids writes from the launcher's address",
            "add that address there, which usually means 127.0.0.0/8"),
    ENDPOINT(
            "Endpoint is blocked",
            "http_config.block_endpoints forbids the request",
            "unblock the path that Consul logs");

    private final String answer;
    private final String cause;
    private final String remedy;

    /// @param answer the beginning of Consul's
    HttpRestriction(String answer, String cause, String remedy) {
        this.answer = answer;
        this.cause = cause;
        this.remedy = remedy;
    }

    /// The restriction that a response's body reports.
    static Optional<HttpRestriction> in(String body) {
        return Stream.of(values()).filter(it -> body.startsWith(it.answer)).findFirst();
    }

    public String cause() {
        return cause;
    }

    public String remedy() {
        return remedy;
    }
}
