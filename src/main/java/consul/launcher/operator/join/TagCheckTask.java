package consul.launcher.operator.join;

import consul.launcher.operator.cluster.Observer;
import consul.launcher.operator.task.Step;
import consul.launcher.operator.task.Task;
import consul.launcher.protocol.Next;

/// Searches by tag once, so that the log shows a wrong tag or a missing permission before an outage depends on them.
///
/// @param observer asks by a [DiagnosedSearch], which reports the result
public record TagCheckTask(Observer observer) implements Task {

    @Override
    public Next run(Step step) {
        var _ = observer.lookAtInstances();
        return new Next.Done();
    }
}
