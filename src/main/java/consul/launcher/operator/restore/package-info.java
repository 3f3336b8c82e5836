/// What a restore of a snapshot needs. Start reading at [PreparedSnapshot].
@NullMarked
package consul.launcher.operator.restore;

import org.jspecify.annotations.NullMarked;
