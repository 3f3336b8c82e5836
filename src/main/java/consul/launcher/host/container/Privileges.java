package consul.launcher.host.container;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The user that the command runs as. [UserChoice] decides it.
public sealed interface Privileges {

    /// As the current user.
    ///
    /// @param why the reason, for the launch plan and the log
    /// @param warning present if the user is root although nobody asked for that
    record Kept(String why, Optional<String> warning) implements Privileges {
        public Kept(String why) {
            this(why, Optional.empty());
        }

        @Override
        public String describe() {
            return "the current user (" + why + ")";
        }
    }

    /// As uid:gid, with no other group.
    ///
    /// @param home the uid's home directory
    /// @param prefix the words that go before the command: the tool that changes the user and its arguments
    record Dropped(int uid, int gid, String home, List<String> prefix) implements Privileges {

        @Override
        public String describe() {
            return uid + ":" + gid + " by " + prefix.getFirst();
        }

        public UserIds ids() {
            return new UserIds(uid, Set.of(gid));
        }
    }

    /// As the agent that runs already. For `doctor`, which may run as another user than the container's.
    record Running(UserIds ids) implements Privileges {

        @Override
        public String describe() {
            return "uid " + ids.uid() + ", as the running agent";
        }
    }

    /// The user, for messages.
    String describe();
}
