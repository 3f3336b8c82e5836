package consul.launcher.watch.duty;

import consul.launcher.agent.api.AclRule;
import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.HttpRestriction;
import consul.launcher.agent.command.AgentRole;
import consul.launcher.common.log.Docs;
import consul.launcher.common.protocol.Prerequisite;
import consul.launcher.common.protocol.Prerequisite.Observation;
import consul.launcher.common.settings.LeaveMode;
import consul.launcher.common.settings.RecoveryMode;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Problem;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// A feature that uses the agent's API, with the ACL rules that it needs.
public enum ApiFeature {
    LEAVE("leaving at the end of the instance", Prerequisite.RULES_TO_LEAVE),
    LAUNCH_HOOK("completing the launch hook", Prerequisite.RULES_FOR_LAUNCH_HOOK),
    RECOVERY("quorum recovery", Prerequisite.RULES_TO_RECOVER),
    REJOIN("finding lost servers by their tag", Prerequisite.RULES_TO_REJOIN),
    SNAPSHOTS("taking snapshots", Prerequisite.RULES_FOR_SNAPSHOTS);

    /// What to do about a token that lacks rules.
    public static final String REMEDY =
            "set CONSUL_HTTP_TOKEN or CONSUL_HTTP_TOKEN_FILE to a token with the rules in " + Docs.page("secrets.md");

    private final String text;
    private final Prerequisite prerequisite;

    ApiFeature(String text, Prerequisite prerequisite) {
        this.text = text;
        this.prerequisite = prerequisite;
    }

    private Set<AclRule> rules() {
        return switch (this) {
            case LEAVE -> EnumSet.of(AclRule.AGENT_READ, AclRule.AGENT_WRITE, AclRule.OPERATOR_READ);
            case LAUNCH_HOOK -> EnumSet.of(AclRule.AGENT_READ, AclRule.OPERATOR_READ);
            case RECOVERY -> EnumSet.of(AclRule.AGENT_READ, AclRule.NODE_READ);
            case REJOIN -> EnumSet.of(AclRule.AGENT_READ, AclRule.AGENT_WRITE, AclRule.NODE_READ);
            case SNAPSHOTS -> EnumSet.of(AclRule.ACL_WRITE);
        };
    }

    /// The features that are on for an agent.
    public static Set<ApiFeature> of(AgentRole role, Settings settings) {
        Set<ApiFeature> features = EnumSet.noneOf(ApiFeature.class);
        if (role != AgentRole.DEV && settings.agent().tag().isPresent()) {
            features.add(REJOIN);
        }
        if (role != AgentRole.SERVER) {
            return features;
        }
        if (settings.agent().leave() != LeaveMode.NEVER) {
            features.add(LEAVE);
        }
        if (settings.hooks().launch().isPresent()) {
            features.add(LAUNCH_HOOK);
        }
        if (settings.recovery().mode() != RecoveryMode.OFF) {
            features.add(RECOVERY);
        }
        if (settings.environment().has(Variables.CONSUL_SNAPSHOT_URL)) {
            features.add(SNAPSHOTS);
        }
        return features;
    }

    /// All rules that these features need.
    public static Set<AclRule> rules(Collection<ApiFeature> features) {
        Set<AclRule> all = EnumSet.noneOf(AclRule.class);
        features.forEach(feature -> all.addAll(feature.rules()));
        return all;
    }

    /// Whether this feature can work with a token that lacks these rules.
    public Observation observe(Set<AclRule> lacking) {
        if (Collections.disjoint(rules(), lacking)) {
            return prerequisite.holds("the launcher's token has the rules");
        }
        return prerequisite.fails(withoutRules(List.of(this), lacking) + ": " + REMEDY);
    }

    public Observation observeUnknownToken() {
        return prerequisite.fails(withUnknownToken(List.of(this)) + ": " + REMEDY);
    }

    /// Whether this feature can work although the agent takes no write from the launcher.
    public Observation observeForbiddenWrites() {
        return withForbiddenWrites(List.of(this))
                .map(problem -> prerequisite.fails(problem.line()))
                .orElseGet(() -> observe(Set.of()));
    }

    /// Names the features that fail because of `http_config.allow_write_http_from`; empty if all only read.
    public static Optional<Problem> withForbiddenWrites(Collection<ApiFeature> features) {
        List<ApiFeature> writing = features.stream().filter(ApiFeature::writes).toList();
        String what = names(writing) + " can't work: " + HttpRestriction.WRITES.cause();
        return writing.isEmpty() ? Optional.empty() : Optional.of(new Problem(what, HttpRestriction.WRITES.remedy()));
    }

    private boolean writes() {
        return rules().stream().anyMatch(AclRule::isWrite);
    }

    /// Why a request was denied, and what to do.
    public static String withRemedy(ApiAnswer<?> denial) {
        return denial.isTokenDenied() ? denial.describe() + ": " + REMEDY : denial.describe();
    }

    /// A message that says which feature lacks which rules.
    public static String withoutRules(Collection<ApiFeature> features, Set<AclRule> lacking) {
        List<String> needs = new ArrayList<>();
        for (ApiFeature feature : features) {
            List<String> missing = feature.rules().stream()
                    .filter(lacking::contains)
                    .map(AclRule::text)
                    .toList();
            if (!missing.isEmpty()) {
                needs.add(feature.text + " needs " + String.join(", ", missing));
            }
        }
        return "the launcher's token lacks rules: " + String.join("; ", needs);
    }

    /// A message that names the features that fail because Consul doesn't know the token.
    public static String withUnknownToken(Collection<ApiFeature> features) {
        return "Consul doesn't know the launcher's token: " + names(features) + " can't work";
    }

    private static String names(Collection<ApiFeature> features) {
        return features.stream().map(feature -> feature.text).collect(Collectors.joining(", "));
    }
}
