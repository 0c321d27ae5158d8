/**
 * Scripts in Lua: EVAL and its relatives, SCRIPT, and what a script can call.
 *
 * <p>A script that may write is one command of the log. Every node runs it when it applies the
 * entry, as one revision with one time, and every node must compute the same result. The
 * interpreter is deterministic (module {@code lua}); all else that a script sees comes from the
 * keyspace and its context. Nothing here may depend on the node, and what is kept between runs must
 * not be visible to scripts.
 *
 * <pre>
 *   ScriptCommands     arguments; which script; the errors before it runs
 *     ScriptBodies     (keyspace) the scripts that the cluster knows, as rows of the state
 *     RecentScripts    (keyspace) one node's cache of the scripts that reads have used
 *     ScriptCarrier    brings such a script into the log, with the write that names it
 *     CompiledScripts  their compiled forms, in memory
 *     ScriptBudget     what one run may use: SharedBudget, or FixedBudget below cluster version 3
 *     ScriptRun        one run: its database, the commands that it calls
 *       RedisLibrary     the table "redis" of the script
 *       CallReply        a command's reply as a value of Lua
 *       ScriptReply      a value of Lua as the client's reply
 *   FunctionCommands   FCALL and FUNCTION; FunctionLibraries (keyspace) stores the libraries
 *     Registrations      the functions that a run of a library's code registers
 *   ScriptThread       a thread that has the stack for a script
 * </pre>
 *
 * <p>A script that ends with an error keeps what it has written, as in Redis, unless {@code
 * rollback-on-error} is set. If its budget is used up, the whole revision is discarded.
 *
 * <p>A script's TIME normally lies in the same millisecond as the clock that expires its keys. It
 * can run ahead of that clock just after a change of the leader, or if thousands of scripts are
 * logged within a millisecond.
 *
 * <p>The time of a script that only reads can be a few microseconds ahead of a write that closely
 * follows it. If the node's clock is set back by over a minute, that time follows the clock.
 */
@NullMarked
package heartwood.engine.command.script;

import org.jspecify.annotations.NullMarked;
