package consul.launcher.operator.acl;

import consul.launcher.agent.api.AclClient;
import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.DatacenterClient;
import consul.launcher.common.log.Log;
import consul.launcher.common.protocol.Need;
import consul.launcher.common.protocol.Next;
import consul.launcher.operator.task.Step;
import consul.launcher.operator.task.Task;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/// Creates the missing tokens and their policies. It never changes a token that exists, or a policy that somebody else
/// manages.
///
/// Consul refuses a second policy with the same name and a second token with the same secret, so two leaders that
/// overlap do no harm: the slower one finds the work done in its next step.
public final class TokenTask implements Task {

    /// A new leader refuses ACL requests for some seconds. So the first attempts follow each other closely, and their
    /// failures aren't logged.
    private static final int QUICK_ATTEMPTS = 20;

    private static final Duration QUICK_PAUSE = Duration.ofMillis(500);

    /// A token can vanish again before the launcher has seen it, and the launcher then reports no new [Need]. So this
    /// is as short as the interval of the launcher's own check.
    private static final Duration RECHECK_PAUSE = Duration.ofSeconds(10);

    /// Policies are compared regularly, since a restore brings back those of its snapshot without an election.
    private static final Duration COMPARISON_INTERVAL = Duration.ofMinutes(5);

    private final ConsulClient agent;
    private final AclClient acl;
    private final Log log;

    public TokenTask(ConsulClient agent, Log log) {
        this.agent = agent;
        this.acl = new AclClient(agent);
        this.log = log;
    }

    @Override
    public Next run(Step step) {
        if (agent.hasAclsOff()) {
            return new Next.Done();
        }
        try {
            return attempt(step.need().cause(), step.call().earlierCalls() == 0 ? QUICK_ATTEMPTS : 1);
        } catch (IOException e) {
            step.warn("tokens", "the ACL tokens can't be created, which is tried again: " + e.getMessage());
            return new Next.Retry();
        }
    }

    private Next attempt(Need.Cause cause, int attempts) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return provideAll(cause);
            } catch (IOException e) {
                if (attempt == attempts) {
                    throw e;
                }
                LockSupport.parkNanos(QUICK_PAUSE.toNanos());
            }
        }
    }

    /// A secondary datacenter writes nothing: Consul would forward each write to the primary, whose leader owns the
    /// policies. The agent is asked, since the launcher may not be able to read all of its configuration.
    private Next provideAll(Need.Cause cause) throws IOException {
        if (value(new DatacenterClient(agent).remotePrimary()).isPresent()) {
            return new Next.Done();
        }
        for (ManagedToken token : ManagedToken.values()) {
            provide(token);
        }
        return new Next.After(cause == Need.Cause.LEADING ? COMPARISON_INTERVAL : RECHECK_PAUSE);
    }

    private void provide(ManagedToken token) throws IOException {
        Optional<String> secret = agent.security().read(token.variable()).value();
        if (secret.isEmpty()) {
            return;
        }
        Optional<AclClient.Entry> policy = value(acl.policies()).stream()
                .filter(entry -> entry.name().equalsIgnoreCase(token.policyName()))
                .findFirst();
        boolean exists = value(acl.unknown(List.of(token.variable()))).isEmpty();
        // A token that exists may use another policy, so it gets none of ours.
        boolean lacksPolicy = policy.isEmpty() && !exists;
        boolean hasOutdatedPolicy = policy.isPresent() && isOutdated(policy.get(), token);
        if (lacksPolicy || hasOutdatedPolicy) {
            writeRules(policy, token);
        }
        if (!exists) {
            create(token, secret.get());
        }
    }

    private boolean isOutdated(AclClient.Entry policy, ManagedToken token) throws IOException {
        return policy.isManaged() && !value(acl.rules(policy)).equals(token.rules(agent.security()));
    }

    private void writeRules(Optional<AclClient.Entry> policy, ManagedToken token) throws IOException {
        String id = value(
                acl.writePolicy(policy.map(AclClient.Entry::id), token.policyName(), token.rules(agent.security())));
        log.info("wrote the ACL policy " + token.policyName() + ", id " + id);
    }

    private void create(ManagedToken token, String secret) throws IOException {
        String accessor = value(acl.createToken(secret, token.policyName()));
        log.info("created the token of " + token.variable() + " with the policy " + token.policyName()
                + ", accessor id " + accessor);
    }

    private static <T> T value(ApiAnswer<T> answer) throws IOException {
        return switch (answer) {
            case Ok(T value) -> value;
            case Failed<T> failure
            when failure.isTokenDenied() ->
                throw new IOException("the cluster doesn't accept CONSUL_ACL_MANAGEMENT_TOKEN as a management token");
            case Failed<T> failure -> throw new IOException(failure.describe());
        };
    }
}
