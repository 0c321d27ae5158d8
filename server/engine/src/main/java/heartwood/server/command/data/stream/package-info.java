/** Commands on streams and consumer groups. Begin with {@code StreamCommands}. */
@NullMarked
package heartwood.server.command.data.stream;

import org.jspecify.annotations.NullMarked;
