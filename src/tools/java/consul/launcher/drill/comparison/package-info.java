/// The scenario `ecs-versus-script`, which measures the launcher and the official script in the same events.
@NullMarked
package consul.launcher.drill.comparison;

import org.jspecify.annotations.NullMarked;
