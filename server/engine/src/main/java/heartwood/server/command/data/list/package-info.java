/** Commands on lists. Begin with {@code ListCommands}. */
@NullMarked
package heartwood.server.command.data.list;

import org.jspecify.annotations.NullMarked;
