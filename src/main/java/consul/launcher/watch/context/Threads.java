package consul.launcher.watch.context;

/// Starts daemon threads. An interface, so that tests can imitate the failure when a container's thread limit is
/// reached.
public interface Threads {

    Threads DAEMON = (name, work) -> Thread.ofPlatform().daemon().name(name).start(work);

    void start(String name, Runnable work);
}
