package consul.launcher.drill.stage;

import consul.launcher.testkit.IpStack;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// One run of a scenario.
///
/// @param repetition 0 for the first run
/// @param defaults whether Consul elects and the launcher confirms as slowly as they do by default
/// @param hooks whether an autoscaling group that replaces servers has lifecycle hooks
/// @param seed of a random history
/// @param otherLauncher that of another revision, for every second server
public record Run(
        Scenario scenario,
        int repetition,
        boolean defaults,
        boolean hooks,
        long seed,
        Network network,
        Optional<Path> otherLauncher) {

    /// The addresses of a run's instances.
    public enum Network {
        SINGLE_STACK,
        /// The servers advertise IPv6, and the clients IPv4.
        DUAL_STACK,
        /// The same, but every second server advertises IPv4.
        HALF_IPV4
    }

    /// With the shortest times, and with hooks.
    public static Run quick(Scenario scenario) {
        return new Run(scenario, 0, false, true, 1, Network.SINGLE_STACK, Optional.empty());
    }

    public Run in(Network other) {
        return new Run(scenario, repetition, defaults, hooks, seed, other, otherLauncher);
    }

    /// Reads what [#words] has written.
    public static Run of(List<String> words) {
        return new Run(
                Scenario.valueOf(words.get(0)),
                Integer.parseInt(words.get(1)),
                Boolean.parseBoolean(words.get(2)),
                Boolean.parseBoolean(words.get(3)),
                Long.parseLong(words.get(4)),
                Network.valueOf(words.get(5)),
                words.stream().skip(6).findFirst().map(Path::of));
    }

    /// As arguments of a command.
    public List<Object> words() {
        return List.of(
                scenario,
                repetition,
                defaults,
                hooks,
                seed,
                network,
                otherLauncher.stream().toList());
    }

    public String label() {
        return repetition == 0 ? scenario.label() : scenario.label() + "." + (repetition + 1);
    }

    public boolean isDualStack() {
        return network != Network.SINGLE_STACK;
    }

    /// Whether each instance needs a network namespace.
    public boolean needsNamespaces() {
        return scenario.cutsNetwork() || isDualStack();
    }

    /// Whether an instance is among every second one. In the next repetition the others are.
    boolean isSecond(int number) {
        return (number + repetition) % 2 == 0;
    }

    IpStack stackOfServer(int number) {
        return switch (network) {
            case SINGLE_STACK -> IpStack.SINGLE;
            case DUAL_STACK -> IpStack.DUAL;
            case HALF_IPV4 -> isSecond(number) ? IpStack.DUAL_AT_IPV4 : IpStack.DUAL;
        };
    }

    /// Clients advertise IPv4, since the drill's applications look up records of the type A.
    IpStack stackOfClient() {
        return isDualStack() ? IpStack.DUAL_AT_IPV4 : IpStack.SINGLE;
    }

    /// The beginning of its addresses, which no other run in its network has.
    String subnet() {
        if (scenario == Scenario.IPV6) {
            return "2001:db8::";
        }
        return "127." + repetition + "." + (100 + List.of(Scenario.values()).indexOf(scenario)) + ".";
    }
}
