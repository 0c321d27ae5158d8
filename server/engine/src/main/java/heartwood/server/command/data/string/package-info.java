/** Commands on strings, counters and bitmaps. Begin with {@code StringCommands}. */
@NullMarked
package heartwood.server.command.data.string;

import org.jspecify.annotations.NullMarked;
