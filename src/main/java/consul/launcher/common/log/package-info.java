/// The launcher's log ([Log]), and helpers for messages: text that is safe for a screen, masking of secrets, quoting
/// for
/// the shell, paths of the manual's pages, and explanations of operating system limits.
@NullMarked
package consul.launcher.common.log;

import org.jspecify.annotations.NullMarked;
