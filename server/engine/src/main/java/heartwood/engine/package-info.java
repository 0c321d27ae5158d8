/**
 * Keys, values, history and commands: all that a node computes from its log. The engine knows
 * neither Raft nor sockets, and gets time and randomness only from the entry that it applies.
 *
 * <p>Begin with {@code command}, which runs a command, then {@code types}, which has the commands
 * of each data type, and {@code keyspace}, which stores keys as rows.
 * docs/internals/architecture.md lists the other packages.
 */
@NullMarked
package heartwood.engine;

import org.jspecify.annotations.NullMarked;
