/**
 * Writes what the planner has computed. A <i>patch</i> is a log entry with new contents for some
 * keys. It judges nothing: it only checks that each key is still as it was planned. All nodes run
 * this code, so what it does with an entry must never change. Confined to the thread of the
 * keyspace.
 *
 * <pre>
 *   PatchJob ─► Guard          is a KeyPatch still right?
 *            ─► SlicedCopy     copies a large old value, in several revisions
 *            ─► KeyPatcher     writes the key
 *            ─► PatchRecord    stores each key's KeyRecord: which writes the undo took back
 * </pre>
 */
@NullMarked
package heartwood.engine.history.patch;

import org.jspecify.annotations.NullMarked;
