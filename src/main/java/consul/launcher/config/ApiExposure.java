package consul.launcher.config;

import consul.launcher.text.Booleans;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// Who can reach an agent's HTTP API, and whether ACLs protect it.
public record ApiExposure(ExplicitSettings explicit) {

    private static final List<String> EVERY_INTERFACE = List.of("0.0.0.0", "::", "[::]");

    /// @param derivedClient the address that the API has unless the user sets one
    public boolean listensEverywhere(String derivedClient) {
        String port = explicit.value("-http-port", "ports.http").orElse("");
        if (port.startsWith("-") || port.equals("0")) {
            return false;
        }
        String client = explicit.value(ConsulOption.CLIENT).orElse(derivedClient);
        String addresses = explicit.value("addresses.http").orElse(client);
        return !Collections.disjoint(EVERY_INTERFACE, List.of(addresses.split(" ")));
    }

    /// Why a request needs no token; empty if it needs one, or if that isn't known.
    public Optional<String> missingProtection() {
        // With auto_config the servers send the ACL settings.
        if (!explicit.isComplete() || isOn("auto_config.enabled")) {
            return Optional.empty();
        }
        if (!isOn("acl.enabled") && !explicit.has("acl_datacenter")) {
            return Optional.of("ACLs are off");
        }
        String policy =
                explicit.value("acl.default_policy", "acl_default_policy").orElse("allow");
        return policy.equals("deny") ? Optional.empty() : Optional.of("the ACLs' default_policy is allow");
    }

    private boolean isOn(String key) {
        return Booleans.ofGo(explicit.value(key).orElse("false")).orElse(false);
    }
}
