/// What the launcher knows of its own agent over time, and the rule by which that wakes an operator.
@NullMarked
package consul.launcher.health;

import org.jspecify.annotations.NullMarked;
