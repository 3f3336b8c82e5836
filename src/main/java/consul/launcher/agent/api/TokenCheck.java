package consul.launcher.agent.api;

import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.common.log.Docs;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Problem;
import consul.launcher.common.variable.Variable;
import java.util.List;
import java.util.Optional;

/// Finds the variables whose ACL tokens don't exist in the cluster. A secondary datacenter asks its primary, which
/// creates the tokens. The secondary's copies may be missing or outdated, for example if the replication token is
/// unknown.
public final class TokenCheck {

    /// The replication token comes first, since no other token is replicated without it.
    private static final List<Variable<String>> OF_SECONDARY = List.of(
            Variables.CONSUL_ACL_REPLICATION_TOKEN,
            Variables.CONSUL_ACL_MANAGEMENT_TOKEN,
            Variables.CONSUL_ACL_AGENT_TOKEN,
            Variables.CONSUL_ACL_DEFAULT_TOKEN);

    private final ConsulClient agent;
    private final AclClient acl;

    /// Cached after the first answer, since it can't change while Consul runs.
    private ApiAnswer<Optional<String>> remotePrimary = new ApiAnswer.Unreachable<>("not asked", false);

    public TokenCheck(ConsulClient agent) {
        this.agent = agent;
        this.acl = new AclClient(agent);
    }

    /// The list is empty if ACLs are off.
    ///
    /// @param variables those to check; a secondary datacenter checks all tokens
    public ApiAnswer<List<Problem>> problems(List<Variable<String>> variables) {
        if (remotePrimary instanceof Failed) {
            remotePrimary = new DatacenterClient(agent).remotePrimary();
        }
        return switch (remotePrimary) {
            case Ok(Optional<String> primary) ->
                primary.map(this::problemsOfSecondary).orElseGet(() -> problemsInCluster(variables));
            // An unknown token may be the cause of the denial, and that must be found.
            case ApiAnswer.Denied<?> _ -> problemsInCluster(variables);
            case Failed<?> failure -> failure.retyped();
        };
    }

    private ApiAnswer<List<Problem>> problemsInCluster(List<Variable<String>> variables) {
        return acl.unknown(variables)
                .map(unknown ->
                        unknown.stream().map(TokenCheck::unknownToCluster).toList());
    }

    private ApiAnswer<List<Problem>> problemsOfSecondary(String primary) {
        ApiAnswer<List<Variable<String>>> answer = acl.unknownToPrimary(OF_SECONDARY, primary);
        if (answer.isRefusedWith(500) || answer.isRpcTimeout()) {
            return new ApiAnswer.Ok<>(List.of(unreachable(primary, answer.describe())));
        }
        return answer.map(unknown ->
                unknown.stream().map(token -> unknownToPrimary(token, primary)).toList());
    }

    private static Problem unknownToCluster(Variable<?> token) {
        return token.problem(
                "holds a token that the cluster doesn't know",
                "the leader creates it if it has the same value and a CONSUL_ACL_MANAGEMENT_TOKEN, so check the servers");
    }

    private static Problem unknownToPrimary(Variable<?> token, String primary) {
        return token.problem(
                "holds a token that the primary datacenter " + primary + " doesn't know",
                "a secondary datacenter creates no token, so set one of " + primary + "; see "
                        + Docs.page("datacenters.md"));
    }

    private static Problem unreachable(String primary, String why) {
        return new Problem(
                "the primary datacenter " + primary + " can't be asked (" + why
                        + "), so only tokens that are replicated or cached work",
                "check its servers, retry_join_wan, and the ports 8300 and 8302 between the datacenters. If there is no"
                        + " such datacenter, correct primary_datacenter");
    }
}
