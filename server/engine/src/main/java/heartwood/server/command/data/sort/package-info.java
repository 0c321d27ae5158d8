/** SORT and SORT_RO. Begin with {@code SortCommands}. */
@NullMarked
package heartwood.server.command.data.sort;

import org.jspecify.annotations.NullMarked;
