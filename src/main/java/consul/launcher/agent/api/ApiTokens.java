package consul.launcher.agent.api;

import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.settings.SecuritySettings;
import consul.launcher.common.settings.Variables;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The launcher's tokens, and which of them a request is sent with.
final class ApiTokens {

    /// Stands for a request without a token.
    static final String NONE = "";

    /// The endpoints that an agent answers without a server, and that accept its `agent_recovery` token.
    private static final List<String> LOCAL_PATHS =
            List.of("/v1/agent/self", "/v1/agent/members", "/v1/agent/join/", "/v1/agent/leave", AgentLog.PATH);

    /// An agent's usual `agent_recovery` token, which is derived from the agent token.
    private final Optional<String> recovery;

    /// That of a server with `CONSUL_SERVER_ACCESS=strict`, which is derived from the management token.
    private final Optional<String> strictRecovery;

    private final Optional<String> management;
    private final String regular;
    private final boolean isStrict;

    ApiTokens(ConsulApiSettings settings) {
        SecuritySettings security = settings.security();
        this.recovery = security.managesAcls() ? security.recoveryToken() : Optional.empty();
        this.strictRecovery = security.strictRecoveryToken();
        this.management = security.read(Variables.CONSUL_ACL_MANAGEMENT_TOKEN).value();
        this.regular = regularTokenOf(settings).orElse(NONE);
        this.isStrict = security.isStrict();
    }

    private static Optional<String> regularTokenOf(ConsulApiSettings settings) {
        SecuritySettings security = settings.security();
        if (!security.managesAcls()) {
            return settings.token();
        }
        // Secrets Manager generates 32 hexadecimal digits, which the launcher gives to Consul as a UUID.
        Optional<String> given = settings.token().map(SecuritySettings::withHyphens);
        return given.or(() -> security.read(Variables.CONSUL_ACL_AGENT_TOKEN).value());
    }

    /// The tokens to try, in order, until one is accepted. During a rotation an agent knows only some of them.
    List<String> forRequest(ApiRequest request, RequestRoute route) {
        if (request.token().isPresent()) {
            return List.of(request.token().get());
        }
        if (!request.needsToken()) {
            return List.of(NONE);
        }
        List<String> tokens = new ArrayList<>();
        if (LOCAL_PATHS.stream().anyMatch(request.path()::startsWith)) {
            tokens.addAll(recoveryTokens(route));
        }
        if (maySendManagementToken(request, route)) {
            management.ifPresent(tokens::add);
        }
        tokens.add(regular);
        return List.copyOf(tokens);
    }

    /// Another server may or may not have `CONSUL_SERVER_ACCESS=strict`, so at a verified one both recovery
    /// tokens are tried.
    private List<String> recoveryTokens(RequestRoute route) {
        Stream<Optional<String>> tokens = switch (route) {
            case LOCAL_AGENT -> Stream.of(isStrict ? strictRecovery : recovery);
            case OTHER_HOST, CONFIGURED_HTTPS -> Stream.of(recovery);
            case VERIFIED_SERVER -> Stream.of(strictRecovery, recovery);
        };
        return tokens.flatMap(Optional::stream).toList();
    }

    /// The management token is sent to another server only to change the raft configuration or its leader. Such
    /// requests go only to raft peers.
    private static boolean maySendManagementToken(ApiRequest request, RequestRoute route) {
        return switch (route) {
            case LOCAL_AGENT -> true;
            case OTHER_HOST, CONFIGURED_HTTPS -> false;
            case VERIFIED_SERVER -> request.needs(AclRule.OPERATOR_WRITE);
        };
    }
}
