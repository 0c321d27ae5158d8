/** Commands on sorted sets. Begin with {@code SortedSetCommands}. */
@NullMarked
package heartwood.server.command.data.zset;

import org.jspecify.annotations.NullMarked;
