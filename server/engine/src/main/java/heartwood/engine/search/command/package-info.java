/**
 * The FT commands: their arguments, rights and replies. Begin with {@code SearchCommands}. Confined
 * to the thread of the keyspace.
 */
@NullMarked
package heartwood.engine.search.command;

import org.jspecify.annotations.NullMarked;
