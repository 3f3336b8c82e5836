/// The command `doctor`, and its checks. Each `…Exam` checks one subject, such as the ports, the EC2 API or the agent.
/// It changes no data, and writes its lines to the [DoctorReport].
@NullMarked
package consul.launcher.cli.doctor;

import org.jspecify.annotations.NullMarked;
