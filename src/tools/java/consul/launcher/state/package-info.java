/// Records a format of the stored state, which all later code must open.
@NullMarked
package consul.launcher.state;

import org.jspecify.annotations.NullMarked;
