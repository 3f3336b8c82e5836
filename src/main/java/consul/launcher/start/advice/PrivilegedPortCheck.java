package consul.launcher.start.advice;

import consul.launcher.agent.command.Diagnostics;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.host.container.Privileges;
import consul.launcher.start.context.LauncherContext;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Warns of ports such as 53 that Consul's user may not listen on. This is only a warning, because an image may have
/// given the capability to Consul's binary itself.
record PrivilegedPortCheck(LauncherContext context, Privileges user, Diagnostics diagnostics) {

    private static final int FIRST_UNPRIVILEGED_BY_DEFAULT = 1024;

    void run(ExplicitSettings explicit) {
        for (String name : ExplicitSettings.PORTS) {
            int port = explicit.port(name, -1);
            if (isPrivileged(port) && !consulHasCapability()) {
                diagnostics.warn("the " + name + " port " + port + " is privileged, so Consul won't start unless"
                        + " its binary has the capability NET_BIND_SERVICE: " + remedy()
                        + ", or use a port above 1023");
            }
        }
    }

    private boolean isPrivileged(int port) {
        return port > 0 && port < FIRST_UNPRIVILEGED_BY_DEFAULT && port < firstUnprivileged();
    }

    /// Docker sets it to 0 in a container that has a network of its own.
    private int firstUnprivileged() {
        Path setting = context.proc().resolve("sys/net/ipv4/ip_unprivileged_port_start");
        // The kernel answers only the first read of this file, so that read needs a buffer.
        try (BufferedReader reader = Files.newBufferedReader(setting)) {
            return Integer.parseInt(reader.readLine());
        } catch (IOException | NumberFormatException e) {
            return FIRST_UNPRIVILEGED_BY_DEFAULT;
        }
    }

    private boolean consulHasCapability() {
        if (user instanceof Privileges.Dropped consul && consul.uid() != 0) {
            return context.settings().container().allowsPrivilegedPorts();
        }
        return user instanceof Privileges.Running || launcherHasCapability();
    }

    private boolean launcherHasCapability() {
        return context.credentials().canBindPrivilegedPorts();
    }

    private String remedy() {
        String variable = "set CONSUL_ALLOW_PRIVILEGED_PORTS=1";
        return launcherHasCapability() ? variable : "start the container as root with that capability and " + variable;
    }
}
