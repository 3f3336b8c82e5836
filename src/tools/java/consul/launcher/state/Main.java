package consul.launcher.state;

import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.RealConsul;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The program behind `bin/lib/record-state`.
public final class Main {

    private Main() {}

    /// @param args `consul-launcher`, Consul, and a work directory, which gets the result as `state`
    public static void main(String[] args) throws IOException {
        Path work = Path.of(args[2]).toAbsolutePath();
        var copies = new StateCopies(work);
        var consul = new RealConsul(copies.wrapConsul(Path.of(args[1]).toAbsolutePath()));
        Path directory = Files.createDirectory(work.resolve("cluster"));
        try (var cluster = new LocalCluster(Path.of(args[0]), consul, directory, ClusterLife.FIRST_ADDRESSES)) {
            var life = new ClusterLife(cluster, copies, System.out);
            Runtime.getRuntime().addShutdownHook(new Thread(life::killServers));
            life.play();
        }
    }
}
