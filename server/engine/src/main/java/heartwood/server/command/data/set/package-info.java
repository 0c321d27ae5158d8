/** Commands on sets. Begin with {@code SetCommands}. */
@NullMarked
package heartwood.server.command.data.set;

import org.jspecify.annotations.NullMarked;
