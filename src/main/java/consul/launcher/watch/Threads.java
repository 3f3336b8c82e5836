package consul.launcher.watch;

/// Starts daemon threads. That fails where a container's limit of threads is reached, which tests imitate.
interface Threads {

    Threads DAEMON = (name, work) -> Thread.ofPlatform().daemon().name(name).start(work);

    void start(String name, Runnable work);
}
