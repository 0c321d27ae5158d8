/**
 * The ports for Raft's persistent data. Each method says what is durable when it returns.
 *
 * <pre>
 *    base (index, term)      termStarts: 2 from 4, 5 from 6
 *      │                        │         │
 *      ▼                        ▼         ▼
 *    [ 3 ]  deleted         │ 4/2  5/2  6/5  7/5 │  ◄── LogBatch: cut from its first index, append,
 *                           └────── entries ─────┘      and replace the hard state, as one
 *    HardState: currentTerm, votedFor, commitIndex      NodeIdentity, PeerBindings: identities
 * </pre>
 *
 * <p>Begin with {@link heartwood.raft.log.LogStore}. LMDB implements it in {@code storage-lmdb},
 * and {@link heartwood.raft.log.MemoryLog} in memory, for the simulator. Both pass the same
 * contract test. One thread, the log thread, writes; any thread reads. This package depends on
 * {@code raft.message} and uses no clock.
 */
@NullMarked
package heartwood.raft.log;

import org.jspecify.annotations.NullMarked;
