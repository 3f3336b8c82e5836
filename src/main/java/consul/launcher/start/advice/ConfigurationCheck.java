package consul.launcher.start.advice;

import consul.launcher.agent.command.Diagnostics;
import consul.launcher.agent.config.Addresses;
import consul.launcher.agent.config.ConsulOption;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.agent.config.ExplicitSettings.Setting;
import consul.launcher.common.variable.Problem;
import java.util.Optional;

/// Finds configuration that doesn't have the effect that its author expects.
record ConfigurationCheck(ExplicitSettings explicit, Diagnostics diagnostics) {

    /// Warns of files that Consul ignores, and of files and addresses that it refuses.
    void run() {
        explicit.ofFiles().invalidJson().values().forEach(diagnostics::warnOfRefusal);
        checkBindAddress();
        for (String file : explicit.ofFiles().misnamed()) {
            diagnostics.warn(
                    file
                            + " is not read by Consul, since its name doesn't end in .json or .hcl: rename it if it is configuration");
        }
        explicit.find(ConsulOption.CLIENT).ifPresent(this::warnOfCommas);
        explicit.find("addresses.http").ifPresent(this::warnOfCommas);
        explicit.find("addresses.https").ifPresent(this::warnOfCommas);
        explicit.find("addresses.dns").ifPresent(this::warnOfCommas);
    }

    private void warnOfCommas(Setting addresses) {
        String text = addresses.value();
        if (text.contains(",") && !text.contains("{{") && !text.contains("unix://")) {
            warnOfWrongValue(
                    new Problem(addresses.by() + " has a comma, so Consul refuses it", "put spaces between addresses"));
        }
    }

    private void checkBindAddress() {
        Optional<Setting> bind = explicit.find(ConsulOption.BIND);
        if (bind.isPresent() && !Addresses.canBeBound(bind.get().value())) {
            warnOfWrongValue(new Problem(
                    bind.get().by() + " is not an IP address, so Consul refuses it",
                    "for the address of a network interface, set CONSUL_BIND_INTERFACE to its name"));
        }
    }

    /// Consul's refusal is certain only if no unread file can override the value.
    private void warnOfWrongValue(Problem problem) {
        if (explicit.unreadable().isEmpty()) {
            diagnostics.warnOfRefusal(problem);
        } else {
            diagnostics.warn(problem.line());
        }
    }
}
