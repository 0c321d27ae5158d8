/**
 * The rows of scripts and function libraries. They know no Lua. Begin with {@code ScriptBodies}.
 * Confined to the thread of the keyspace.
 */
@NullMarked
package heartwood.engine.keyspace.script;

import org.jspecify.annotations.NullMarked;
