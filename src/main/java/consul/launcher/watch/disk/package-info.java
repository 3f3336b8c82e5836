/// A server whose own disk stalls: the sign, the warning, and the end of a leader that would block all writes.
@NullMarked
package consul.launcher.watch.disk;

import org.jspecify.annotations.NullMarked;
