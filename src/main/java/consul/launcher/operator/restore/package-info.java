/// Restores a lost cluster before its first election. Start reading at [RestoreWatch].
@NullMarked
package consul.launcher.operator.restore;

import org.jspecify.annotations.NullMarked;
