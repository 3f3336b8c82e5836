package consul.launcher.command;

import consul.launcher.command.ExplicitSettings.Setting;
import java.util.List;
import java.util.Optional;

/// Finds configuration that doesn't have the effect that its author expects.
record ConfigurationCheck(ExplicitSettings explicit, Diagnostics diagnostics) {

    /// Warns of files and addresses that Consul won't take.
    void run() {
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
            diagnostics.warn(addresses.by() + " has a comma, so Consul refuses it: put blanks between addresses");
        }
    }

    /// Notes the settings of files that lose to a flag which is passed as in the official script.
    ///
    /// @param flags the directories, and those of `CONSUL_BIND` and `CONSUL_CLIENT`
    void noteOverridden(List<Flag> flags) {
        noteOverridden(flags, "data-dir", "data_dir", "set CONSUL_DATA_DIR to it");
        noteOverridden(flags, "bind", "bind_addr", "unset the variable");
        noteOverridden(flags, "client", "client_addr", "unset the variable");
    }

    private void noteOverridden(List<Flag> flags, String name, String key, String remedy) {
        Setting inFile = explicit.ofFiles().settings().get(key);
        if (inFile == null) {
            return;
        }
        boolean isSetByHcl = !explicit.find(key).equals(Optional.of(inFile));
        if (isSetByHcl || explicit.arguments().last(name).isPresent()) {
            // The user's own argument decides.
            return;
        }
        for (Flag flag : flags.reversed()) {
            Optional<String> passed = AgentArguments.parse(flag.words()).last(name);
            if (passed.isEmpty()) {
                continue;
            }
            if (!passed.get().equals(inFile.value().replaceFirst("/$", ""))) {
                diagnostics.note("%s (%s) is not used, since -%s=%s (%s) beats it; to use it, %s"
                        .formatted(
                                inFile.by(),
                                inFile.value(),
                                name,
                                passed.get(),
                                flag.origin().describe(),
                                remedy));
            }
            return;
        }
    }
}
