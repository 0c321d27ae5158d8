/**
 * What a type of values must provide: begin with {@code DataType}. The packages below have the
 * commands that work on keys of any type. None of them names a type.
 *
 * <p>A command is a function of its {@code Arguments} and the {@code Keyspace}, and runs on the
 * keyspace's thread. It has no clock, no random numbers and no state of its own. Every node runs it
 * when it applies the log, and every node must compute the same bytes. Time and random numbers come
 * from {@code CommandContext}, which the leader stamped into the entry.
 */
@NullMarked
package heartwood.engine.command.data;

import org.jspecify.annotations.NullMarked;
