package consul.launcher.cli;

import consul.launcher.start.context.LaunchException;

/// The answer to `java -jar`, which names the script to run instead. The launcher needs that script for its libraries,
/// its JVM's flags, and to exec a command.
public final class JarMain {

    private JarMain() {}

    public static void main(String[] args) {
        System.err.println("""
                This jar doesn't run by itself. Run the script consul-launcher instead:
                  after 'mvn package':  target/launcher/consul-launcher --help
                  from a release:       consul-launcher --help, in the image or the unpacked .tar.gz""");
        System.exit(LaunchException.USAGE);
    }
}
