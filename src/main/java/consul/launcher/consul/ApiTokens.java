package consul.launcher.consul;

import consul.launcher.settings.ConsulApiSettings;
import consul.launcher.settings.SecuritySettings;
import consul.launcher.settings.Variables;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The launcher's tokens, and which of them a request is sent with.
final class ApiTokens {

    /// In the place of a token.
    static final String NONE = "";

    /// What an agent answers by itself, and allows to its recovery token.
    private static final List<String> LOCAL_PATHS =
            List.of("/v1/agent/self", "/v1/agent/members", "/v1/agent/join/", "/v1/agent/leave");

    private final Optional<String> recovery;
    private final Optional<String> management;
    private final Optional<String> usual;

    private ApiTokens(Optional<String> recovery, Optional<String> management, Optional<String> usual) {
        this.recovery = recovery;
        this.management = management;
        this.usual = usual;
    }

    static ApiTokens of(ConsulApiSettings settings) {
        SecuritySettings security = settings.security();
        if (!security.managesAcls()) {
            return new ApiTokens(Optional.empty(), Optional.empty(), settings.token());
        }
        Optional<String> usual = settings.token().map(SecuritySettings::withHyphens);
        if (usual.isEmpty()) {
            usual = security.read(Variables.CONSUL_ACL_AGENT_TOKEN).value();
        }
        Optional<String> management =
                security.read(Variables.CONSUL_ACL_MANAGEMENT_TOKEN).value();
        return new ApiTokens(security.recoveryToken(), management, usual);
    }

    /// The tokens to try, each after the one before was denied: during a rotation an agent knows only some of them.
    ///
    /// @param isOtherHost such an agent never gets the management token, since the connection may be plain HTTP
    List<String> forRequest(ApiRequest request, boolean isOtherHost) {
        if (request.token().isPresent()) {
            return List.of(request.token().get());
        }
        if (!request.needsToken()) {
            return List.of(NONE);
        }
        List<String> tokens = new ArrayList<>();
        if (LOCAL_PATHS.stream().anyMatch(request.path()::startsWith)) {
            recovery.ifPresent(tokens::add);
        }
        if (!isOtherHost) {
            management.ifPresent(tokens::add);
        }
        tokens.add(usual.orElse(NONE));
        return tokens;
    }
}
