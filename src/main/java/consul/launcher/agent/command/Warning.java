package consul.launcher.agent.command;

import consul.launcher.common.variable.Problem;

/// A finding of the planning that doesn't stop the launch. `doctor` treats some kinds differently.
public sealed interface Warning {

    String line();

    /// A setting that works, but is probably not intended.
    record Advice(String line) implements Warning {}

    /// A setting that Consul will refuse. The launch goes on, since Consul is the judge of its configuration.
    record RefusedByConsul(Problem problem) implements Warning {
        @Override
        public String line() {
            return problem.line();
        }
    }

    /// A file that Consul's user can't read.
    record UnreadableFile(String why, String remedy) implements Warning {
        @Override
        public String line() {
            return why + ", so Consul won't start: " + remedy;
        }

        /// For an agent that another entry point has started, perhaps as another user.
        public String lineUnlessLaunched() {
            return why + ", which matters only once the launcher starts this Consul: " + remedy;
        }
    }
}
