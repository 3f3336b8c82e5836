/// Recovery of a lost quorum: collects what is known, proves which servers are dead, plans, applies and verifies
/// the plan.
///
/// ```
///  agents' API ─┐                                      ┌─▶ NotNeeded(why)
///  EC2 API ─────┼─ SnapshotCollector ─▶ QuorumPolicy ─▶ Blocked(reason, next step)
///  data files ──┘       │      ▲                       └─▶ Recover(plan: text, hash, peers.json)
///                       ▼      │
///                  RecoveryLedger, kept in the data directory
/// ```
///
/// [QuorumRecovery] is the procedure around it, called with every regular poll of the agent. It knows agents, EC2,
/// files and the control of Consul's process by interfaces, so that a simulator can drive it through thousands of
/// outages.
///
/// What must hold before a plan is applied, by the numbers that code and tests use:
///
/// - I1: so many voters of the old configuration are proven dead that the others are no majority.
/// - I2: every instance that could hold raft state has answered or is proven dead.
/// - I3: no server has seen a leader for the confirmation time.
/// - I4: the holder with the best log becomes the only voter; the others enter as non-voters.
/// - I5: the possible loss is bounded, told, and not above the limit.
/// - I6: an instance is alive unless EC2 proves the opposite.
/// - I7: raft state belongs to the instance that wrote it; elsewhere a person decides.
/// - I8: a peers.json that the launcher didn't write is never touched.
/// - I9: a kill at any point leaves the old state, or one that the next start goes on from.
///
/// Terms: a *holder* is a server with raft state, voter or not; a *survivor* is a holder that isn't proven dead;
/// *blank* is a server without raft state. An instance is proven dead by a [DeathProof] and by nothing else;
/// unknown is alive.
@NullMarked
package consul.launcher.operator.recovery;

import org.jspecify.annotations.NullMarked;
