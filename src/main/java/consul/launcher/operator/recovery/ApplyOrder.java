package consul.launcher.operator.recovery;

import java.time.Duration;
import java.time.format.DateTimeParseException;

/// The user's order to apply a recovery plan, given by `recovery apply`: the file `launcher/order`.
///
/// @param acceptedLoss the loss that the user accepts beyond `CONSUL_QUORUM_RECOVERY_MAX_LOSS`; zero if only that limit
///     applies
public record ApplyOrder(String hash, Duration acceptedLoss) {

    public static final ApplyOrder NONE = new ApplyOrder("", Duration.ZERO);

    /// A loss that can't be read isn't accepted.
    public static ApplyOrder parse(String text) {
        String[] words = text.split(" ", 2);
        try {
            return new ApplyOrder(words[0], words.length == 2 ? Duration.parse(words[1]) : Duration.ZERO);
        } catch (DateTimeParseException e) {
            return new ApplyOrder(words[0], Duration.ZERO);
        }
    }

    public String text() {
        return acceptedLoss.isZero() ? hash : hash + " " + acceptedLoss;
    }

    boolean allows(RecoveryPlan plan) {
        boolean acceptsLoss = plan.excessLoss().isEmpty() || plan.loss().bound().compareTo(acceptedLoss) <= 0;
        return plan.hash().equals(hash) && acceptsLoss;
    }
}
