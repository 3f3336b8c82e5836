/// The parts of `doctor`. Each looks at one thing, changes nothing, and writes its lines to the [DoctorReport].
@NullMarked
package consul.launcher.cli.doctor;

import org.jspecify.annotations.NullMarked;
