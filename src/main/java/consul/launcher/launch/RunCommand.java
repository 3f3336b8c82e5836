package consul.launcher.launch;

import consul.launcher.command.SecretMasker;
import consul.launcher.config.ContainerSettings;
import consul.launcher.config.Environment;
import consul.launcher.config.Log;
import consul.launcher.config.Problem;
import consul.launcher.container.Executables;
import consul.launcher.container.SetupStep;
import consul.launcher.container.SetupStep.Action;
import consul.launcher.process.Session;
import consul.launcher.process.Supervisor;
import consul.launcher.process.SupervisorListener;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// `run ARGS…`, from the container's arguments to the running command: plan, set up, then become the command or
/// supervise it. Also the starter script's `decide` and `await-data`, and the build's `train`.
public final class RunCommand {

    /// Variables that the starter script keeps from the JVM. It passes the user's values on with a prefix before the
    /// name, and `=` before the value where there is one.
    private static final List<String> SET_ASIDE =
            List.of("LC_ALL", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

    /// The init that the starter script put in front.
    private static final String STARTER_INIT = "CONSUL_LAUNCHER_INIT";

    /// Exit code by which `decide` tells the starter script to run `await-data`, and then to ask again (EX_TEMPFAIL).
    private static final int DATA_IN_USE = 75;

    private final LauncherContext context;
    private final Environment environment;
    private final Log log;

    public RunCommand(LauncherContext context) {
        this.context = context;
        this.environment = context.settings().environment();
        this.log = context.log();
    }

    /// Runs the command as a child and returns its exit code.

    public int run(List<String> arguments) {
        return supervise(arguments, true);
    }

    /// Tells the starter script what to become. Consul then holds no lock on its data: another launcher finds it
    /// among the running processes.
    public int handOver(List<String> arguments) {
        LaunchPlan plan = new LaunchPlanner(context).plan(arguments);
        try (DataDirectory data = new DataDirectory(plan, context)) {
            prepare(plan);
            if (data.claim().isPresent()) {
                return DATA_IN_USE;
            }
            setUp(plan, data);
            return context.become(plan.execution(), arguments.size());
        }
    }

    /// Waits until the agent's data directory is free. A command of its own, because the starter script can't act on
    /// a stop signal while it reads the answer of `decide`.
    public int awaitData(List<String> arguments) {
        LaunchPlan plan = new LaunchPlanner(context).plan(arguments);
        try (DataDirectory data = new DataDirectory(plan, context)) {
            waitFor(data);
            return 0;
        }
    }

    /// Starts in both modes, for the AOT cache. Not watched, since that happens at another time in each training:
    /// with half of the watch's classes in the cache, the JVM looks for the others before anything else.
    public int train(List<String> arguments) {
        int code = handOver(arguments);
        return code == 0 ? supervise(arguments, false) : code;
    }

    /// Plans anew after a wait, since the plan depends on files that the old task may have changed meanwhile.
    private int supervise(List<String> arguments, boolean watched) {
        while (true) {
            LaunchPlan plan = new LaunchPlanner(context).plan(arguments);
            checkArguments(plan);
            try (DataDirectory data = new DataDirectory(plan, context)) {
                prepare(plan);
                if (data.claim().isPresent()) {
                    waitFor(data);
                    continue;
                }
                setUp(plan, data);
                SupervisorListener unwatched = new SupervisorListener() {};
                SupervisorListener watch = plan.role().isPresent()
                        ? new AgentWatchFactory(plan, context).create(data.readyFile())
                        : unwatched;
                return start(plan, watched ? watch : unwatched);
            }
        }
    }

    private void waitFor(DataDirectory data) {
        new DataDirectoryWait(context.settings().container().dataDirectoryWait(), log).untilFree(data);
    }

    /// Rule 18: a child would get another argument than the one that Java couldn't read.
    private static void checkArguments(LaunchPlan plan) {
        if (plan.execution().tail().stream().anyMatch(word -> word.indexOf(Environment.UNREADABLE) >= 0)) {
            throw new LaunchException(
                    LaunchException.USAGE,
                    "an argument is not valid UTF-8: correct it, or set CONSUL_LAUNCHER_MODE=exec, which passes any byte"
                            + " on");
        }
    }

    /// Checks the program and creates missing directories, since only one that exists can be locked.
    private void prepare(LaunchPlan plan) {
        checkProgram(plan.program().getFirst());
        plan.steps().stream()
                .filter(step -> step.action() == Action.CREATE_DIRECTORY)
                .forEach(this::make);
    }

    /// Logs the plan and makes its other changes.
    private void setUp(LaunchPlan plan, DataDirectory data) {
        if (plan.startsAgent()) {
            log(plan);
        } else {
            plan.warnings().forEach(log::warn);
        }
        if (plan.keepsData()) {
            data.takeOver();
        }
        plan.steps().stream()
                .filter(step -> step.action() != Action.CREATE_DIRECTORY)
                .forEach(this::make);
    }

    private void make(SetupStep step) {
        Optional<Problem> problem = step.apply(context.runner(), log::warn);
        if (problem.isPresent()) {
            throw new LaunchException(LaunchException.FAILED, problem.get().line());
        }
    }

    /// Ends with a shell's exit code if there is no such program, before anything is changed for it.
    private void checkProgram(String program) {
        if (program.indexOf(Environment.UNREADABLE) >= 0
                || Executables.find(environment, program).isPresent()) {
            return;
        }
        if (Executables.exists(environment, program)) {
            throw new LaunchException(
                    LaunchException.NOT_EXECUTABLE,
                    "'" + program + "' is not an executable file: correct the command, or its mode in the image");
        }
        throw new LaunchException(
                LaunchException.NOT_FOUND,
                "'" + program + "' is not found" + (program.indexOf('/') < 0 ? " on the PATH: " : ": ")
                        + (Product.isCommand(program)
                                ? "the launcher's command is consul-launcher " + program
                                : program.indexOf(' ') > 0
                                        ? "give each word as an argument of its own, such as \"agent\", \"-server\""
                                        : "correct the command, or install the program in the image"));
    }

    private void log(LaunchPlan plan) {
        log.info("consul-launcher " + Product.version());
        plan.warnings().forEach(log::warn);
        plan.notes().forEach(log::info);
        plan.steps().forEach(step -> log.info(step.description()));
        SecretMasker.flags(plan.flags())
                .forEach(flag -> log.info("flag " + LaunchPlan.shown(flag.words()) + "  from "
                        + flag.origin().describe()));
        log.info("starting " + plan.shownProgram() + " as " + plan.privileges().describe()
                + (plan.mode() == ContainerSettings.Mode.SUPERVISE ? ", supervised" : ", in the launcher's place"));
    }

    private int start(LaunchPlan plan, SupervisorListener watch) {
        ProcessBuilder consul = new ProcessBuilder(plan.execution().words());
        Map<String, String> variables = consul.environment();
        variables.putAll(plan.execution().environment());
        variables.remove(STARTER_INIT);
        for (String name : SET_ASIDE) {
            String own = "CONSUL_LAUNCHER_" + name;
            String value = environment.get(own).orElse("");
            variables.remove(own);
            if (value.startsWith("=")) {
                variables.put(name, value.substring(1));
            } else if (environment.isSet(own)) {
                variables.remove(name);
            }
        }
        Session session = Session.available(environment);
        String init = environment.get(STARTER_INIT).orElse("");
        boolean usr2IsQuit = init.equals("dumb-init") || init.equals("shell");
        var options = new Supervisor.Options(context.settings().container().stopTimeout(), session, usr2IsQuit);
        return new Supervisor(consul, options, watch, log).run();
    }
}
