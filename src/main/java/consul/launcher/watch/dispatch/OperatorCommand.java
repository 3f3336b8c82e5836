package consul.launcher.watch.dispatch;

import consul.launcher.common.protocol.Message;
import consul.launcher.host.process.Session;
import java.util.List;

/// How an operator is started. It inherits the launcher's user and environment, and so its credentials.
public record OperatorCommand(List<String> words, Session session, Message.Assignment assignment) {

    public static final String LOG_JSON = "-log-json";

    /// `consul-launcher operate`, by the starter script of this installation.
    ///
    /// @param hasRoom false for a memory limit under which the starter script must give the operator a smaller JVM
    public static OperatorCommand of(Session session, Message.Assignment assignment, boolean hasRoom) {
        // The starter script passes its own path, because a wrapper may have changed the PATH.
        String starter = System.getProperty("consul.launcher.starter", "consul-launcher");
        List<String> words = hasRoom ? List.of(starter, "operate") : List.of(starter, "operate", "-small");
        return new OperatorCommand(words, session, assignment);
    }
}
