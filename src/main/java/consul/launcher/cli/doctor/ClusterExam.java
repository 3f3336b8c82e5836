package consul.launcher.cli.doctor;

import consul.launcher.agent.api.AclRule;
import consul.launcher.agent.api.AgentSelf;
import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.api.SnapshotService;
import consul.launcher.agent.api.TokenCheck;
import consul.launcher.agent.command.AgentRole;
import consul.launcher.common.protocol.Prerequisite;
import consul.launcher.common.protocol.Prerequisite.Observation;
import consul.launcher.common.settings.SecuritySettings;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.variable.Problem;
import consul.launcher.watch.duty.ApiFeature;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/// Checks what needs a leader: the members, the ACL token, and whether a lost quorum could be recovered.
///
/// @param recoveryBlockers checks what would block a recovery
record ClusterExam(
        ConsulClient agent,
        Supplier<ApiAnswer<Observation>> recoveryBlockers,
        ProtectionExam protections,
        DoctorReport report) {

    void run(AgentRole role, Settings settings) {
        if (role == AgentRole.SERVER) {
            checkMembers();
        }
        boolean lacksToken = false;
        if (settings.security().managesAcls()) {
            lacksToken = reportUnknownTokens();
        }
        Set<ApiFeature> features = ApiFeature.of(role, settings);
        if (!features.isEmpty() && !lacksToken) {
            checkToken(features);
        }
        if (features.contains(ApiFeature.RECOVERY) && settings.recovery().tag().isPresent()) {
            checkRecovery();
        }
        if (settings.snapshot().location().isPresent()) {
            checkLastRound();
        }
    }

    private void checkMembers() {
        switch (agent.members()) {
            case Ok(List<Member> members) ->
                RenamedServers.problems(members).forEach(problem -> report.problem("members", problem));
            case ApiAnswer.Denied<?> _ -> {}
            case Failed<?> failure -> report.unchecked("members", "they can't be listed: " + failure.describe());
        }
    }

    /// Returns whether the cluster lacks a token that the variables set.
    private boolean reportUnknownTokens() {
        ApiAnswer<List<Problem>> answer = new TokenCheck(agent).problems(SecuritySettings.TOKENS);
        if (!(answer instanceof Ok(List<Problem> problems))) {
            report.unchecked("acl", "the tokens can't be checked: " + answer.describe());
            return false;
        }
        protections.add(Prerequisite.TOKENS.holdsWithout(problems, ""));
        return !problems.isEmpty();
    }

    private void checkToken(Set<ApiFeature> features) {
        ApiAnswer<Set<AclRule>> answer = nodeName().then(node -> agent.lacking(ApiFeature.rules(features), node));
        Optional<Problem> forbidden = ApiFeature.withForbiddenWrites(features).filter(_ -> answer.forbidsWrites());
        switch (answer) {
            case Ok(Set<AclRule> lacking) -> reportRules(features, lacking);
            case Failed<?> _
            when forbidden.isPresent() -> {
                features.forEach(feature -> protections.add(feature.observeForbiddenWrites()));
                report.problem("http_config", forbidden.get());
            }
            case Failed<?> failure
            when failure.isTokenDenied() -> {
                features.forEach(feature -> protections.add(feature.observeUnknownToken()));
                report.problem("token", ApiFeature.withUnknownToken(features), ApiFeature.REMEDY);
            }
            case Failed<?> failure -> {
                report.skipped("token", "its ACL rules can't be checked: " + failure.describe());
                // The word "token" would put the state "ok" into the verdict.
                report.nameAsUnchecked("ACL rules");
            }
        }
    }

    /// A token may have its rules only for this node. Empty if the token may not read the name.
    private ApiAnswer<Optional<String>> nodeName() {
        return switch (agent.self()) {
            case Ok(AgentSelf self) -> new Ok<>(Optional.of(self.nodeName()));
            case Failed<?> failure -> failure.isTemporary() ? failure.retyped() : new Ok<>(Optional.empty());
        };
    }

    private void reportRules(Set<ApiFeature> features, Set<AclRule> lacking) {
        features.forEach(feature -> protections.add(feature.observe(lacking)));
        if (lacking.isEmpty()) {
            report.ok("token", "has the ACL rules that the launcher needs, or there are no ACLs");
        } else {
            report.problem("token", ApiFeature.withoutRules(features, lacking), ApiFeature.REMEDY);
        }
    }

    private void checkRecovery() {
        switch (recoveryBlockers.get()) {
            case Ok(Observation seen) -> protections.add(seen);
            case Failed<?> failure -> protections.recoveryIsUnknown(failure.describe());
        }
    }

    private void checkLastRound() {
        switch (new SnapshotService(agent, InstantSource.system()).failure()) {
            case Ok(Optional<String> cause) ->
                cause.map(Prerequisite.SNAPSHOT_ROUND::fails).ifPresent(protections::add);
            case Failed<?> failure
            when failure.isTemporary() ->
                report.unchecked("snapshots", "the leader's last round can't be read: " + failure.describe());
            // The age of the newest snapshot has to do.
            case Failed<?> _ -> {}
        }
    }
}
