package consul.launcher.demo;

import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import java.util.List;
import java.util.regex.Pattern;

/// What `bin/demo --check` asserts of a cluster that has formed: its logs, its members, and the commands that the demo
/// suggests.
record Checks(LocalCluster cluster, LocalAgent server) {

    private static final Pattern WARNING = Pattern.compile("\\[(WARN|ERROR)] +launcher: ");

    /// @throws AssertionError at the first check that fails
    void run() {
        checkMembers();
        checkPlan();
        checkCommand("wait");
        checkCommand("snapshot", "save");
        checkCommand("snapshot", "inspect");
    }

    /// An instance has one log for all its tasks. Consul's own lines don't count.
    static void checkCalmLogs(LocalCluster cluster, String occasion) {
        List<String> warnings = cluster.running().stream()
                .flatMap(agent -> agent.log().lines())
                .filter(WARNING.asPredicate())
                .toList();
        check("no launcher has logged a warning or an error in " + occasion, warnings.isEmpty(), warnings);
    }

    private void checkMembers() {
        List<LocalAgent.Member> members = server.members();
        for (LocalAgent agent : cluster.running()) {
            LocalAgent.Spec spec = agent.spec();
            String type = spec.role() == LocalAgent.Role.CLIENT ? "client" : "server";
            var member = new LocalAgent.Member(spec.id(), spec.address() + ":8301", "alive", type);
            String claim = "the " + type + " at " + spec.address() + " is alive, named by its instance id";
            check(claim, members.contains(member), members);
        }
        check("nobody else is a member", members.size() == cluster.running().size(), members);
    }

    private void checkPlan() {
        String plan = cluster.ask(server, "plan", "agent").exits(0).stdout();
        checkOrigin(plan, "-advertise=" + server.spec().address(), "metadata");
        checkOrigin(plan, "-bootstrap-expect=3", "variable BOOTSTRAP_EXPECT");
        checkOrigin(plan, "-ui", "default");
    }

    private static void checkOrigin(String plan, String flag, String origin) {
        boolean listed = plan.lines().anyMatch(line -> line.contains(flag + " ") && line.contains(origin));
        check("the plan has " + flag + " from " + origin, listed, plan);
    }

    private void checkCommand(String... words) {
        var finished = cluster.ask(server, words);
        check("consul-launcher " + String.join(" ", words) + " works", finished.exitCode() == 0, finished);
    }

    private static void check(String claim, boolean holds, Object seen) {
        if (!holds) {
            throw new AssertionError("expected that " + claim + ", but saw " + seen);
        }
        System.out.println("      ok  " + claim);
    }
}
