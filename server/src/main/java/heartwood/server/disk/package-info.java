/**
 * A node's files. {@code DiskUpkeep} schedules the background work on them.
 *
 * <ul>
 *   <li>{@code directory}: the data directory of a running node, its free space and its checks.
 *   <li>{@code recovery}: checks, repairs and restores the directory of a stopped or starting node.
 *   <li>{@code backup}: serves the state and the log of a running node to the backup tools.
 *   <li>{@code export}: writes the data as an RDB file for Redis.
 * </ul>
 *
 * <p>What gives way when the disk is full is decided in {@code server.space}, which sees no file.
 */
@NullMarked
package heartwood.server.disk;

import org.jspecify.annotations.NullMarked;
