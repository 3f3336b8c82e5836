/// What all tasks of the operator share: the form of a step, and the form of a decision.
@NullMarked
package consul.launcher.operator.task;

import org.jspecify.annotations.NullMarked;
