/**
 * The table of all commands, and what they share: descriptions, arguments and errors.
 *
 * <p><b>The table.</b> The command files among the resources ({@code string.commands} and its
 * neighbours) describe each command's name, arguments, keys and documentation. The packages below
 * register the code under the same names. {@link heartwood.engine.command.CommandTable} joins the
 * two into {@link heartwood.engine.command.CommandSpec}s. These specs are the source for argument
 * checks, routing, key extraction, and the replies to COMMAND and HELP.
 *
 * <pre>
 *   command          the table, arguments, errors, moments of the past, the state of a connection
 *   command.data     commands on keys: functions of their arguments and the keyspace
 *   command.transaction, .script, .pubsub, .tracking     MULTI, EVAL, SUBSCRIBE, CLIENT TRACKING
 * </pre>
 *
 * <p>To add a command, describe it in its group's file under a new id, write it in the class of its
 * family, and register it there. Begin with {@code CommandTable}, then read {@code
 * types.hash.HashCommands} beside {@code hash.commands}. A command with several options reads them
 * with an {@link heartwood.engine.command.OptionCursor}.
 *
 * <p>A node has three {@link heartwood.engine.command.PortKind personalities}, one for each port: a
 * member of a Redis Cluster of one shard, a plain master that knows no cluster, and a Sentinel.
 *
 * <p>This package and those below do not depend on Raft, Netty or LMDB. Commands never block.
 */
@NullMarked
package heartwood.engine.command;

import org.jspecify.annotations.NullMarked;
