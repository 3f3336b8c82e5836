package consul.launcher.operator.restore;

import consul.launcher.agent.api.AclClient;
import consul.launcher.common.settings.SecuritySettings;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Reading;
import consul.launcher.common.variable.Variable;
import consul.launcher.operator.acl.ManagedToken;
import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.operator.archive.SnapshotToken;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Finds the token variables that have changed since a snapshot was taken, as after `terraform destroy` and an `apply`
/// with new secrets. A restore would make their former tokens valid again.
///
/// A variable whose present secret is in the snapshot hasn't changed, whichever older tokens are there beside it: those
/// were valid until the cluster was lost. No token is ever made from `CONSUL_ACL_REPLICATION_TOKEN` or
/// `CONSUL_HTTP_TOKEN`.
public final class FormerTokens {

    /// Consul's descriptions of the token from its configuration, in 1.8.7 and in 1.15.4 to 2.1.1
    /// (`agent/consul/leader.go`). The last is that of `consul acl bootstrap` (`acl_endpoint.go`), whose token a
    /// cluster that already had ACLs puts into the variable.
    private static final Set<String> OF_MANAGEMENT_TOKEN =
            Set.of("Master Token", "Initial Management Token", "Bootstrap Token (Global Management)");

    private FormerTokens() {}

    /// The names of the variables for which the snapshot has a token, but not the present secret; the strongest first.
    /// A variable that is unset isn't among them.
    ///
    /// @param isSecondary whether this is a secondary datacenter. Replication replaces its tokens by the primary's
    /// @throws SnapshotException if a variable is set, but its secret can't be read
    /// @throws consul.launcher.operator.archive.UnknownFormatException if the snapshot's state isn't understood
    public static List<String> changedVariables(Path verified, SecuritySettings security, boolean isSecondary)
            throws IOException {
        if (isSecondary || !security.managesAcls()) {
            return List.of();
        }
        Map<Variable<String>, String> absent = presentSecrets(security);
        Set<Variable<String>> withToken = new HashSet<>();
        SnapshotToken.forEachIn(verified, token -> {
            absent.values().remove(token.secret());
            withToken.addAll(sourcesOf(token));
        });
        return SecuritySettings.TOKENS.stream()
                .filter(variable -> withToken.contains(variable) && absent.containsKey(variable))
                .map(variable -> security.environment().formOf(variable).name())
                .toList();
    }

    private static Map<Variable<String>, String> presentSecrets(SecuritySettings security) throws SnapshotException {
        Map<Variable<String>, String> secrets = new HashMap<>();
        for (Variable<String> variable : SecuritySettings.TOKENS) {
            Reading<String> reading = security.read(variable);
            if (!reading.problems().isEmpty()) {
                throw new SnapshotException("the snapshot's tokens can't be compared with this server's: "
                        + reading.problems().getFirst().line());
            }
            reading.value().ifPresent(secret -> secrets.put(variable, secret));
        }
        return secrets;
    }

    /// The variables from which a token may have been made.
    private static List<Variable<String>> sourcesOf(SnapshotToken token) {
        if (OF_MANAGEMENT_TOKEN.contains(token.description())) {
            return List.of(Variables.CONSUL_ACL_MANAGEMENT_TOKEN);
        }
        List<Variable<String>> sources = new ArrayList<>();
        for (ManagedToken managed : ManagedToken.values()) {
            boolean hasItsPolicy = token.policies().stream().anyMatch(managed.policyName()::equalsIgnoreCase);
            if (hasItsPolicy && token.description().equals(AclClient.DESCRIPTION)) {
                sources.add(managed.variable());
            }
        }
        return List.copyOf(sources);
    }
}
