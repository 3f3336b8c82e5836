package consul.launcher.operator.task;

/// Why a policy can't act, and what the user can do about it. `{}` stands for the subjects of the decision.
public interface Obstacle {

    String what();

    /// An empty string if the obstacle passes by itself.
    String nextStep();
}
