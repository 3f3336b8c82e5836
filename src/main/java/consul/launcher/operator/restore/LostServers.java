package consul.launcher.operator.restore;

import consul.launcher.common.text.InstanceId;
import consul.launcher.operator.evidence.RecoveryFacts;
import consul.launcher.operator.store.StoreOwner.Server;
import java.time.Duration;
import java.util.Set;

/// The servers whose [RestoreNote]s no longer count. A note outlives its server, and would otherwise block every later
/// restore. Pure.
///
/// @param asked the instances that EC2 was asked for when the facts were gathered
record LostServers(RecoveryFacts facts, Set<String> asked) {

    /// EC2 may not know an instance just after its launch, and forgets a terminated one after about an hour.
    private static final Duration SURELY_LISTED = Duration.ofMinutes(30);

    boolean include(Server server) {
        return facts.ledger().proof(server.instance()).isPresent() || isForgottenByEc2(server);
    }

    private boolean isForgottenByEc2(Server server) {
        String instance = server.instance();
        boolean wasAsked = InstanceId.isOne(instance) && asked.contains(instance);
        boolean isOld = server.emptySince()
                .filter(since -> since.plus(SURELY_LISTED).isBefore(facts.ec2().at()))
                .isPresent();
        return wasAsked
                && isOld
                && facts.trusted(facts.ec2().byId())
                        .filter(listed -> listed.state(instance).isEmpty())
                        .isPresent();
    }
}
