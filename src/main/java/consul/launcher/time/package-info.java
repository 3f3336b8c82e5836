/// Time: durations as Go writes them, waiting, and a clock that never jumps.
@NullMarked
package consul.launcher.time;

import org.jspecify.annotations.NullMarked;
