package consul.launcher.demo;

import static consul.launcher.demo.Agents.CLIENT;
import static consul.launcher.demo.Agents.FIRST;
import static consul.launcher.demo.Agents.SERVERS;
import static consul.launcher.testkit.Unchecked.io;

import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.RealConsul;
import consul.launcher.testkit.SecureChecks;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;

/// The program behind `bin/demo`, a cluster whose servers are replaced as by an autoscaling group: `Main LAUNCHER
/// CONSUL DIRECTORY [--secure] [--advise | --check | --runbook]`. It ends with TERM; a terminal's INT would reach the
/// agents too, so `bin/demo` turns that into TERM.
public final class Main {

    private static final String HOW_TO_STOP = "Ctrl-C stops everything and leaves nothing behind.\n";

    /// How often the running cluster is looked at.
    private static final Duration LOOK = Duration.ofMillis(300);

    /// What a launcher says of a recovery, without the details of its plan, which begin with a capital or a blank.
    private static final Pattern RECOVERY = Pattern.compile(
            "\\[(?:WARN] +launcher: (?=[a-z])|INFO] +launcher: (?=no recovery yet|applying |restored ))(.*)");

    private static final boolean COLOUR = "yes".equals(System.getenv("DEMO_COLOUR"));

    private final LocalCluster cluster;
    private final Path directory;

    private final Agents agents;

    private final List<LocalAgent> servers = new ArrayList<>();
    private final Progress progress = new Progress();

    private final Set<String> shown = new HashSet<>();
    private volatile boolean stopping;
    private volatile boolean checksPassed;

    private Main(LocalCluster cluster, Path directory, String recovery) {
        this.cluster = cluster;
        this.directory = directory;
        agents = new Agents(cluster, recovery);
    }

    public static void main(String[] args) {
        RealConsul consul = new RealConsul(Path.of(args[1]));
        Path directory = Path.of(args[2]);
        List<String> options = List.of(args).subList(3, args.length);
        Main demo = new Main(
                new LocalCluster(Path.of(args[0]), consul, directory, Agents.addresses(FIRST, FIRST + SERVERS - 1)),
                directory,
                options.contains("--advise") || options.contains("--runbook") ? "advise" : "auto");
        Runtime.getRuntime().addShutdownHook(new Thread(demo::stop));
        try {
            if (options.contains("--secure")) {
                demo.makeSecrets();
            }
            if (options.contains("--runbook")) {
                demo.rehearse();
            } else if (options.contains("--check")) {
                demo.form();
                demo.check();
            } else {
                demo.form();
                demo.explain();
                demo.stay();
            }
        } catch (AssertionError | IllegalStateException e) {
            if (!demo.stopping) {
                System.out.println("demo: FAILED: " + e.getMessage());
                demo.cluster
                        .agents()
                        .forEach(agent -> System.out.println(agent + " ends its log with\n" + agent.logTail()));
                System.exit(1);
            }
        }
        System.exit(0);
    }

    /// Before the JVM ends, for whatever reason.
    private void stop() {
        stopping = true;
        try {
            cluster.close();
            System.out.println("\ndemo: stopped, nothing is left behind");
            if (checksPassed) {
                System.out.println("demo: all checks passed");
            }
        } catch (AssertionError e) {
            System.out.println("\ndemo: " + e.getMessage());
            Runtime.getRuntime().halt(1);
        }
    }

    private void makeSecrets() {
        progress.await("the secrets", agents::makeSecrets);
        progress.event("made three tokens, a certificate and a gossip key, which the agents get as variables");
    }

    private void rehearse() {
        Rehearsal rehearsal = new Rehearsal(cluster, agents, directory, progress);
        Path shell = rehearsal.form();
        System.out.println("\n" + bold("A cluster to practise docs/runbook.md with, in another terminal"));
        row("Open a shell", shell.toString());
        row("There, begin with", "cause");
        System.out.println("\n" + HOW_TO_STOP);
        while (!stopping) {
            LockSupport.parkNanos(LOOK.toNanos());
            rehearsal.step();
        }
    }

    private void form() {
        progress.event("the launcher is built, and a stand-in for EC2 runs");
        startMissingServers();
        progress.event("three servers start, each by: consul-launcher run agent");
        writeExec(agents.completeCluster(progress));
        progress.event("they are a cluster, whose leader is "
                + servers.getFirst().leader().orElseThrow());
        progress.await("the servers to have all data, as a recovery must know", this::awaitComplete);
        progress.await(
                "the first snapshot", () -> progress.event("the leader's launcher has taken one: " + snapshot()));
    }

    private void check() {
        new Checks(cluster, servers.getFirst()).run();
        if (agents.managementToken().isPresent()) {
            checkCalmLogs();
            new SecureChecks(cluster, agents.managementToken().get()).runAll(Agents.STRANGER);
            System.out.println("      ok  applications register and resolve, and strangers are refused");
        }
        checksPassed = true;
    }

    private void checkCalmLogs() {
        Checks.checkCalmLogs(cluster, "the first start");
        progress.await("a deployment, which restarts each agent in turn", this::deploy);
        Checks.checkCalmLogs(cluster, "the deployment");
    }

    private void deploy() {
        cluster.running().forEach(agents::restart);
        servers.replaceAll(server -> cluster.agent(server.spec().id()));
    }

    /// The newest one in the store.
    private String snapshot() {
        return LocalCluster.value(
                () -> "a snapshot",
                () -> cluster.ask(servers.getFirst(), "snapshot", "list")
                        .stdout()
                        .lines()
                        .findFirst());
    }

    private void awaitComplete() {
        LocalCluster.until(
                "every launcher to know that its server has all data",
                () -> servers.stream().allMatch(Main::isComplete));
    }

    private static boolean isComplete(LocalAgent server) {
        Path ledger = Path.of(server.environment().get("CONSUL_DATA_DIR"), "launcher", "ledger");
        return io(() -> Files.exists(ledger) && Files.readString(ledger).contains("\ncomplete "));
    }

    /// What an autoscaling group and ECS do: instances, with a server on each.
    private List<LocalAgent> startMissingServers() {
        List<LocalAgent> started =
                agents.launchMissingServers().stream().map(agents::start).toList();
        servers.addAll(started);
        started.forEach(this::writeExec);
        return started;
    }

    private void writeExec(LocalAgent agent) {
        Agents.writeExec(directory.resolve(agent.spec().address()), agent);
    }

    private void explain() {
        suggestCommands();
        System.out.println(HOW_TO_STOP);
    }

    /// Prints the addresses and commands of the servers that run now.
    private void suggestCommands() {
        String first = servers.getFirst().spec().address();
        String exec = directory.resolve(first).toString();
        System.out.println();
        System.out.println(bold("A Consul cluster to look at"));
        row("Web UI", "http://" + first + ":8500/ui");
        agents.managementToken()
                .ifPresentOrElse(
                        token -> suggestSecureCommands(exec, token), () -> row("Members", exec + " consul members"));
        row("Flags and origins", exec + " consul-launcher plan agent");
        row("Logs", directory + "/*.log");
        System.out.println();
        System.out.println(bold("Try this in another terminal, and watch here"));
        row("See the cluster", exec + " consul-launcher status");
        row("Take a snapshot", exec + " consul-launcher snapshot save");
        row("Look into it", exec + " consul-launcher snapshot inspect");
        suggestLosses();
        if (!agents.recoverByThemselves()) {
            row("Recover by hand", exec + " consul-launcher recovery plan, then apply HASH");
        }
        System.out.println();
    }

    private void suggestSecureCommands(String onServer, String token) {
        String onClient = directory.resolve(CLIENT).toString();
        row("Log in with", token);
        row("Members", onServer + " consul members -token=" + token);
        row("Is refused", onClient + " consul kv put hello world");
        row("Needs no token", onClient + " consul services register -name=web -port=80");
    }

    /// With the numbers of the processes that run now; the oldest server, whose UI is open, is spared.
    private void suggestLosses() {
        boolean automatic = agents.recoverByThemselves();
        long last = consulOf(servers.getLast());
        row("Lose a server", "kill -9 " + last);
        String two = "kill -9 " + last + " " + consulOf(servers.get(1));
        row(
                "Lose two of three",
                two + "   the third one " + (automatic ? "recovers" : "has a plan") + ", after half a minute");
        row(
                "Lose all",
                two + " " + consulOf(servers.getFirst()) + "   the newest snapshot is "
                        + (automatic ? "restored" : "proposed"));
    }

    private static long consulOf(LocalAgent agent) {
        return LocalCluster.value(
                        () -> "Consul of " + agent,
                        () -> agent.processes("consul").stream().findFirst())
                .pid();
    }

    /// Replaces servers that end, and tells what becomes of the cluster, until it is told to stop.
    private void stay() {
        Optional<String> leader = servers.getFirst().leader();
        long voters = SERVERS;
        while (!stopping) {
            LockSupport.parkNanos(LOOK.toNanos());
            if (servers.stream().anyMatch(Main::hasEnded) && !stopping) {
                replaceEnded();
                // After the loss of all servers the next count is 3 again, and must be shown too.
                voters = 0;
            }
            Optional<String> seen = servers.getFirst().leader();
            if (!seen.equals(leader)) {
                progress.event(seen.map(address -> "leader: " + address).orElse("there is no leader"));
                leader = seen;
            }
            long now = voters();
            if (now > 0 && now != voters) {
                progress.event(now + " of " + servers.size() + " servers are voters");
                voters = now;
                if (now == SERVERS) {
                    suggestCommands();
                }
            }
            showRecovery();
        }
    }

    /// The next instances start when the cluster has noticed the loss, as real ones take their time.
    private void replaceEnded() {
        LocalAgent client = cluster.agents().stream()
                .filter(agent -> agent.spec().address().equals(CLIENT))
                .findFirst()
                .orElseThrow();
        terminateEnded();
        progress.event("the autoscaling group launches other instances, which take a while to boot");
        LocalCluster.until("the client to notice", () -> {
            terminateEnded();
            Set<String> living = client.living();
            servers.forEach(server -> living.remove(server.spec().id()));
            return living.equals(Set.of(client.spec().id()));
        });
        boolean areAllLost = servers.isEmpty();
        if (areAllLost) {
            progress.event("no server is left that has the data, but there is a snapshot");
        }
        for (LocalAgent server : startMissingServers()) {
            progress.event("EC2: " + server + " takes its place");
        }
        if (areAllLost && !agents.recoverByThemselves()) {
            Path exec = directory.resolve(servers.getFirst().spec().address());
            row("Restore by hand", exec + " consul-launcher snapshot restore latest   when the launcher asks for it");
        }
    }

    private static boolean hasEnded(LocalAgent server) {
        return !server.process().isAlive();
    }

    private void terminateEnded() {
        for (LocalAgent server : servers.stream().filter(Main::hasEnded).toList()) {
            servers.remove(server);
            server.kill();
            agents.terminate(server.spec());
            progress.event("EC2: " + server + " is terminated");
        }
    }

    /// Of the living servers, as the first one sees them; 0 while it knows no leader.
    private long voters() {
        List<String> living = servers.stream()
                .map(server -> server.spec().address() + ":8300")
                .toList();
        LocalAgent first = servers.getFirst();
        if (first.leader().isEmpty()) {
            return 0;
        }
        return first.voters().stream().filter(living::contains).count();
    }

    /// Of the oldest server, since the others have no data to recover, and all say the same of a restore.
    private void showRecovery() {
        LocalAgent oldest = servers.getFirst();
        RECOVERY.matcher(oldest.log())
                .results()
                .map(found -> "launcher of " + oldest.spec().id() + ": " + found.group(1))
                .filter(shown::add)
                .forEach(progress::event);
    }

    private static void row(String name, String text) {
        System.out.println(String.format("  %-18s ", name) + text);
    }

    private static String bold(String text) {
        return COLOUR ? "\u001B[1;36m" + text + "\u001B[0m" : text;
    }
}
