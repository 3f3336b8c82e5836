/// The applications that write, hold locks, register services and look them up while a scenario plays.
@NullMarked
package consul.launcher.drill.load;

import org.jspecify.annotations.NullMarked;
