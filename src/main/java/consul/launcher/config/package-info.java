/// The settings, with problems, origins and the log. Start at [Variables], which declares every variable.
/// [Environment#read] cleans and parses one, and [Settings] groups the values and reports their problems.
@NullMarked
package consul.launcher.config;

import org.jspecify.annotations.NullMarked;
