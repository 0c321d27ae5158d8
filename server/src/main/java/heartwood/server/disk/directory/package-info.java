/**
 * A node's data directory: its identity, its log, its state, and its disk space.
 *
 * <p>{@link heartwood.server.disk.directory.NodeData} opens the directory, or refuses it with an
 * explanation for the operator. {@link heartwood.server.disk.directory.DiskSpace} watches the free
 * space. {@link heartwood.server.disk.directory.StateScrub} reads old data again to find damage.
 * {@link heartwood.server.disk.directory.RunningMark} shows whether the last process crashed.
 *
 * <p>No check finds a changed row with the same 32-bit checksum, another program's change to {@code
 * lock.mdb}, or a changed digit in {@code BACKUP}. A scrub that checkpoints interrupt can miss a
 * used page on the free list; {@code heartwood verify} finds it. A node that has lost {@code
 * log/data.mdb} cannot recognize a peer that returns empty under its old id, but the others can.
 *
 * <p>Begin with {@code NodeFile}, which lists the files. {@code Replacement} is the only way to
 * replace the folder of the log or the state, and {@code StartPlan} decides what a start does about
 * damage.
 *
 * <p>Snapshots, defragmentation, erasures and repairs from peers work inside those two folders,
 * under their locks.
 */
@NullMarked
package heartwood.server.disk.directory;

import org.jspecify.annotations.NullMarked;
