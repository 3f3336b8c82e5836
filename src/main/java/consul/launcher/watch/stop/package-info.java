/// The stop of a supervised agent. [TerminationPoll] notices that the instance ends. [LeaveProcedure] and
/// [ClientDrain] make a server or a client leave the cluster, and [LeadershipTransfer] spares it an election.
@NullMarked
package consul.launcher.watch.stop;

import org.jspecify.annotations.NullMarked;
