/**
 * Values, tables and the interpreter. A {@link heartwood.lua.runtime.LuaState} is one run of a
 * script; it holds all the state of the run and is confined to one thread. Strings, prototypes and
 * native functions are immutable, so runs share them.
 *
 * <p>A Lua value is a Java object: null is nil, and the others are {@link Boolean}, {@link Double},
 * {@link heartwood.lua.runtime.LuaString}, {@link heartwood.lua.runtime.LuaTable}, {@link
 * heartwood.lua.runtime.LuaFunction}, {@link heartwood.lua.runtime.Coroutine} and {@link
 * heartwood.lua.runtime.LightUserdata}.
 *
 * <p>All work that a script causes is charged to the run's {@link heartwood.lua.runtime.Meter}. Any
 * new operation whose time or memory grows with its input must charge the meter before it does the
 * work. A new kind of value, or a new field that refers to values, must be visited by {@link
 * heartwood.lua.runtime.Reachable}.
 */
@NullMarked
package heartwood.lua.runtime;

import org.jspecify.annotations.NullMarked;
