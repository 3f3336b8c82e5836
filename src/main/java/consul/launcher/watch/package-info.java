/// The loop beside a running agent: its readiness and health, the termination of its instance, and how it leaves the
/// cluster.
@NullMarked
package consul.launcher.watch;

import org.jspecify.annotations.NullMarked;
