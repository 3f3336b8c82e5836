package consul.launcher.cli.doctor;

import consul.launcher.datadir.RecoveryFiles;
import consul.launcher.launch.DataDirectory;
import consul.launcher.metadata.Identity;
import consul.launcher.plan.LaunchPlan;
import consul.launcher.variable.Problem;
import java.io.IOException;
import java.util.Optional;

/// Checks what is in the agent's data directory.
public record DataExam(LaunchPlan plan, DoctorReport report) {

    /// Reports data that another instance wrote.
    public void checkOwner(Identity identity) {
        Optional<Problem> foreign = DataDirectory.foreignOwner(plan.dataDirectory(), identity);
        foreign.ifPresent(problem -> report.problem("data", problem));
    }

    /// Reports what would keep Consul from starting: an interrupted recovery, or a server's outdated metadata.
    public void checkStart() {
        try {
            new RecoveryFiles(plan.dataDirectory()).undecidable().ifPresent(why -> report.problem("data", why));
        } catch (IOException e) {
            report.problem("data", e.toString(), "run this as the user that the launcher runs as");
        }
        plan.refusalToRejoin().ifPresent(why -> report.problem("data", why));
    }
}
