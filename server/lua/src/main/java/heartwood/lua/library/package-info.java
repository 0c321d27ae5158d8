/**
 * The libraries available to scripts: Lua's own, and those that Redis adds. Each library has one
 * class. Larger features have classes of their own: patterns, formats, JSON.
 *
 * <p>The quirks of Lua 5.1 and the Redis libraries are reproduced, because scripts rely on them.
 */
@NullMarked
package heartwood.lua.library;

import org.jspecify.annotations.NullMarked;
