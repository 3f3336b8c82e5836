package consul.launcher.start.advice;

import consul.launcher.common.settings.ApiAddressParser;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Environment;
import java.util.ArrayList;
import java.util.List;

/// Warnings about settings that seem to apply to the launcher, but that it ignores.
final class IgnoredSettings {

    private static final String OWN_JVM_OPTIONS = Variables.CONSUL_LAUNCHER_JVM_OPTIONS.name();
    private static final List<String> JVM_OPTIONS = List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

    private IgnoredSettings() {}

    static List<String> warnings(Environment environment) {
        List<String> warnings = new ArrayList<>();
        for (String name : JVM_OPTIONS) {
            if (wasSetAside(environment, name) && !environment.isSet(OWN_JVM_OPTIONS)) {
                warnings.add(
                        name + " is passed on, but the launcher's own JVM ignores it: put options for that JVM into "
                                + OWN_JVM_OPTIONS + ", or set that variable empty if there are none");
            }
        }
        String address = environment.get(Variables.CONSUL_HTTP_ADDR.name()).orElse("");
        if (!address.equals(ApiAddressParser.withoutUserAndQuery(address))) {
            warnings.add("CONSUL_HTTP_ADDR has a user, a password or a query, which is ignored: give the"
                    + " address alone, and a token in CONSUL_HTTP_TOKEN");
        }
        return warnings;
    }

    /// Whether the user gave the variable a value. The starter script renames it, and puts `=` before the value.
    private static boolean wasSetAside(Environment environment, String name) {
        return environment.get("CONSUL_LAUNCHER_" + name).orElse("").length() > 1;
    }
}
