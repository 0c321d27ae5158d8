/**
 * Lua 5.1 as Redis offers it to scripts, made for servers that run each script on every node. A
 * script's behavior depends only on its text, its input and its budget. Neither LuaJ nor native Lua
 * guarantees equal counts of steps and memory, or the same order of a table's keys.
 *
 * <pre>{@code
 * Sandbox sandbox = new Sandbox(host -> host.add("double", call -> call.number(1) * 2)); // once
 * Prototype body = LuaCompiler.compile("user_script", text); // once for each text
 *
 * LuaState run = sandbox.start(Meter.ofHeldBytes(steps, bytes), seed); // for each run
 * run.globals().set("ARGV", LuaTable.listOf(LuaString.of("21")));
 * Object[] results = run.call(run.load(body));
 * }</pre>
 *
 * <p>A run ends with its results, with a {@link heartwood.lua.runtime.LuaError}, or with a {@link
 * heartwood.lua.runtime.BudgetExceededException}, which no script can catch.
 *
 * <ul>
 *   <li>{@link heartwood.lua.compiler}: from text to instructions
 *   <li>{@link heartwood.lua.runtime}: values, the interpreter and the budget of a run
 *   <li>{@link heartwood.lua.library}: the functions that scripts call
 * </ul>
 *
 * <p>Call depth is limited by a counter, so the limit is the same on all nodes. The thread that
 * runs a script therefore needs a stack of {@link heartwood.lua.Sandbox#STACK_BYTES}.
 *
 * <p>The module knows only the JDK. It has no threads, no clock and no I/O.
 */
@NullMarked
package heartwood.lua;

import org.jspecify.annotations.NullMarked;
