/** Commands on hashes and the expiry of their fields. Begin with {@code HashCommands}. */
@NullMarked
package heartwood.server.command.data.hash;

import org.jspecify.annotations.NullMarked;
