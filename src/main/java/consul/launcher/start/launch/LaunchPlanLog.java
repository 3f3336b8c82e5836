package consul.launcher.start.launch;

import consul.launcher.agent.command.MaskedFlags;
import consul.launcher.agent.config.Flag;
import consul.launcher.common.log.Log;
import consul.launcher.common.log.ShellWords;
import consul.launcher.common.settings.ContainerSettings.Mode;
import consul.launcher.start.context.Product;
import consul.launcher.start.plan.LaunchPlan;
import java.util.List;

/// Logs a launch plan before it is carried out, with secrets masked. For a command other than an agent, logs only the
/// warnings.
final class LaunchPlanLog {

    private LaunchPlanLog() {}

    static void write(LaunchPlan plan, Log log) {
        if (!plan.invocation().startsAgent()) {
            plan.warnings().forEach(log::warn);
            return;
        }
        log.info("consul-launcher " + Product.version());
        plan.warnings().forEach(log::warn);
        plan.protections().ifPresent(protections -> log.info(protections.summary()));
        plan.notes().forEach(log::info);
        plan.invocation().steps().forEach(step -> log.info(step.description()));
        writeFlags(plan.invocation().flags(), log);
        String mode = plan.invocation().mode() == Mode.SUPERVISE ? "supervised" : "in the launcher's place";
        log.info("starting " + plan.shownProgram() + " as "
                + plan.invocation().privileges().describe() + ", " + mode);
    }

    static void writeFlags(List<Flag> flags, Log log) {
        for (Flag flag : MaskedFlags.of(flags)) {
            log.info("flag " + ShellWords.command(flag.words()) + "  from "
                    + flag.origin().describe());
        }
    }
}
