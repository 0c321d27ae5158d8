/**
 * A snapshot is a copy of the LMDB file of the state. A node stages it, a lagging peer pulls it,
 * and installs it there by changing a pointer.
 *
 * <pre>
 *   DIR/ LOCK
 *        CURRENT                  "state-120\n": the state in use; replaced by a rename
 *        DAMAGED                  "state-120\n…": the damage found in it; usually missing
 *        state-120/ data.mdb      the state, as of entry 120 or later
 *        offer-180/ data.mdb      a compacting copy, read by peers in chunks
 *        incoming-240/ data.mdb   the part received so far; becomes state-240/
 *
 *   LmdbTables ──stage──► StagedSnapshot ··· chunks ···► IncomingSnapshot ──install──► CURRENT
 * </pre>
 *
 * <p>If the disk cannot hold a copy, {@code StreamedState} supplies its bytes from the state
 * itself.
 *
 * <p>A defragmentation changes the same pointer, to a compacting copy of the node's own state.
 * {@link heartwood.storage.snapshot.MovableTables} lets the store go on meanwhile.
 *
 * <p>A state that CURRENT does not name is a leftover, and the next start deletes it. Knows files
 * and tables, not peers. Threads: the checkpoint thread stages and installs; any thread reads
 * chunks. Begin with {@link heartwood.storage.snapshot.StateDirectory}.
 */
@NullMarked
package heartwood.storage.snapshot;

import org.jspecify.annotations.NullMarked;
