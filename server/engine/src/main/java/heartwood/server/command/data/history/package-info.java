/** Commands that read, restore, pin and purge history. */
@NullMarked
package heartwood.server.command.data.history;

import org.jspecify.annotations.NullMarked;
