package consul.launcher.start.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.testkit.Command;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.Running;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A start whose metadata service is silent, and whose `consul version` hangs.
final class VersionPrefetchProcessIT {

    @TempDir
    Path home;

    @AutoClose
    private final ServerSocket metadata;

    VersionPrefetchProcessIT() throws IOException {
        metadata = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    }

    @Test
    void asksForConsulsVersionWithoutWaitingForTheMetadata() throws IOException {
        try (Running _ = startUntilConsulIsCalled()) {
            assertEquals("version", read("argument"));
        }
    }

    @Test
    void leavesNoProcessBehindWhenTheStartIsRefused() throws IOException {
        try (Running launcher = startUntilConsulIsCalled()) {
            long version = Long.parseLong(read("pid"));

            metadata.close();

            launcher.await().exits(69);
            Eventually.until(
                    "the end of consul version", () -> ProcessHandle.of(version).isEmpty());
        }
    }

    private Running startUntilConsulIsCalled() throws IOException {
        Path pid = Files.createFile(home.resolve("pid"));
        Path consul = Files.writeString(home.resolve("consul"), """
                #!/bin/sh
                echo "$1" >"${0%/*}/argument"
                echo $$ >"${0%/*}/pid"
                exec sleep 300
                """);
        assertTrue(consul.toFile().setExecutable(true));
        Running launcher = Command.launcher("run", "agent")
                .before(home)
                .with("AWS_EC2_METADATA_SERVICE_ENDPOINT", "http://127.0.0.1:" + metadata.getLocalPort())
                .with("AWS_METADATA_SERVICE_TIMEOUT", "60")
                .with("CONSUL_METADATA", "ec2")
                .with("CONSUL_DISABLE_PERM_MGMT", "")
                .with("CONSUL_DATA_DIR", home)
                .with("CONSUL_CONFIG_DIR", home)
                .with("CONSUL_RECONNECT_TIMEOUT", "15m")
                // dumb-init would end the launcher's whole process group.
                .with("CONSUL_LAUNCHER_INIT", "none")
                .start();
        Eventually.until("a call of Consul", () -> Files.size(pid) > 0);
        return launcher;
    }

    private String read(String name) throws IOException {
        return Files.readString(home.resolve(name)).strip();
    }
}
