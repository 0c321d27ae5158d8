/**
 * The commands on keys, with a package for each family: strings, hashes, streams, history.
 *
 * <p>A command is a function of its {@code Arguments} and the {@code Keyspace}. It has no clock, no
 * random numbers and no state of its own. Every node runs it when it applies the log, and every
 * node must compute the same bytes. Time and random numbers come from {@code CommandContext}, which
 * the leader stamped into the entry.
 *
 * <p>A new type gets a value class in {@code keyspace} (how it is laid out in ordered rows), a
 * {@code …Commands} class in a package below this one, a command file among the resources, and a
 * line in {@link heartwood.server.command.data.DataCommands}. Begin with {@code HashCommands}.
 */
@NullMarked
package heartwood.server.command.data;

import org.jspecify.annotations.NullMarked;
