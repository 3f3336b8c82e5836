package consul.launcher.operator;

import consul.launcher.agent.data.LockFile;
import consul.launcher.common.protocol.ConsulControl;
import consul.launcher.common.protocol.Message;
import java.io.IOException;

/// Stops and starts Consul by requests to the launcher, which owns Consul's process. The lock is held from before the
/// stop until after the start.
record RemoteConsul(LauncherLink launcher, LockFile lock) implements ConsulControl {

    @Override
    public void stop() throws IOException {
        if (!lock.tryTake()) {
            throw new IOException("another process holds launcher/pause");
        }
        launcher.request(new Message.StopConsul());
    }

    @Override
    public void startAsBefore() throws IOException {
        start(new Message.StartAsBefore());
    }

    @Override
    public void startWithPlan(String hash) throws IOException {
        start(new Message.StartWithPlan(hash));
    }

    @Override
    public void restartToBootstrap() throws IOException {
        launcher.request(new Message.RestartToBootstrap());
    }

    private void start(Message request) throws IOException {
        try {
            launcher.request(request);
        } finally {
            lock.release();
        }
    }
}
