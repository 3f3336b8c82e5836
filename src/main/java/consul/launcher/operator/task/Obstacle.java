package consul.launcher.operator.task;

import java.util.Optional;

/// Why a policy can't act, and what the user can do about it. `{}` stands for the subjects of the decision.
public interface Obstacle {

    String what();

    /// Empty if the obstacle passes by itself.
    Optional<String> nextStep();
}
