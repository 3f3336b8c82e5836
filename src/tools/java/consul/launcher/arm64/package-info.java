/// The smoke test on an emulated arm64 JVM.
@NullMarked
package consul.launcher.arm64;

import org.jspecify.annotations.NullMarked;
