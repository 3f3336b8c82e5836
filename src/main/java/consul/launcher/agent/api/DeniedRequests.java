package consul.launcher.agent.api;

import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The rule for all polls whose token lacks a permission. Consul logs each denied request as an error, so such a
/// request isn't sent again while the agent says that the permission is still missing. That question is asked in the
/// request's place, so a repaired token works at once. Safe for several threads.
///
/// Consul logs any use of a token that it doesn't know, so a poll has to slow down for that by itself.
final class DeniedRequests {

    private static final String UNKNOWN_TOKEN = "ACL not found";
    private static final Pattern NOT_ALLOWED = Pattern.compile("\"Allow\": ?false");

    private static final Pattern KEY_READ = Pattern.compile("/v1/kv/([^?]+)\\?raw.*");

    private record Denial(Permission permission, String token) {}

    private final Optional<String> node;
    private final Set<Denial> denials = ConcurrentHashMap.newKeySet();
    private volatile boolean isQuestionForbidden;

    /// @param node the agent's node name, if it is known
    DeniedRequests(Optional<String> node) {
        this.node = node;
    }

    void note(ApiRequest request, String token, ApiAnswer<?> answer) {
        switch (answer) {
            case ApiAnswer.Denied<?> _ -> denialOf(request, token).ifPresent(denials::add);
            case Ok<?> _ when !denials.isEmpty() -> denialOf(request, token).ifPresent(denials::remove);
            case Ok<?> _, Failed<?> _ -> {}
        }
    }

    /// Whether the request was denied before, and the agent confirms that it would be denied again.
    boolean isStillDenied(ApiRequest request, String token, AgentTransport agent) {
        if (denials.isEmpty() || isQuestionForbidden) {
            return false;
        }
        Optional<Denial> earlier = denialOf(request, token).filter(denials::contains);
        if (earlier.isEmpty()) {
            return false;
        }
        ApiRequest question = Permission.question(List.of(earlier.get().permission()))
                .withToken(token)
                .accepting(403);
        // The question is a POST, which `http_config` may forbid. Consul logs that too.
        return switch (agent.text(question)) {
            case Ok(String body) -> {
                isQuestionForbidden = HttpRestriction.in(body).isPresent();
                yield body.contains(UNKNOWN_TOKEN) || NOT_ALLOWED.matcher(body).find();
            }
            case Failed<?> failure -> {
                isQuestionForbidden = failure.isForbiddenOnSocket();
                yield failure.errorText()
                        .filter(text -> text.contains(UNKNOWN_TOKEN))
                        .isPresent();
            }
        };
    }

    private Optional<Denial> denialOf(ApiRequest request, String token) {
        return permissionFor(request).map(permission -> new Denial(permission, token));
    }

    /// Exactly what Consul checks. Empty for a request that no poll repeats, or that Consul filters instead of denying.
    private Optional<Permission> permissionFor(ApiRequest request) {
        if (request.needs(AclRule.OPERATOR_READ)) {
            return Optional.of(AclRule.OPERATOR_READ.on(""));
        }
        if (request.path().equals(ConsulClient.SELF.path())) {
            return node.map(AclRule.AGENT_READ::on);
        }
        Matcher key = KEY_READ.matcher(request.path());
        if (key.matches()) {
            return Optional.of(new Permission("key", "read", key.group(1)));
        }
        if (request.method().equals("PUT")
                && request.rule().orElse(null)
                        instanceof RequiredRule.Named(String resource, String name, String access)
                && resource.equals("service")) {
            return Optional.of(new Permission(resource, access, name));
        }
        return Optional.empty();
    }
}
