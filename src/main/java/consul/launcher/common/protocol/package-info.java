/// What the launcher and its operator tell each other: one JSON object a line, on the operator's stdin and stdout.
///
/// ```
/// launcher                            operator
///    ── Assignment ──────────────────▶   once: which agent, which instance
///    ── Call(duty) ──────────────────▶   one step of a duty
///    ◀─────────── StopConsul, Start…        in a recovery or a restore; each is answered by a Receipt
///    ◀─────────── FaultReport               a fault that the launcher logs once
///    ◀─────────── Reply(duty, when next)
///    ◀─────────── Heartbeat
///    ── end of input ────────────────▶   the operator ends
/// ```
@NullMarked
package consul.launcher.common.protocol;

import org.jspecify.annotations.NullMarked;
