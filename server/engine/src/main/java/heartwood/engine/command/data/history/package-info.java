/** Commands that read, restore, pin and purge history. */
@NullMarked
package heartwood.engine.command.data.history;

import org.jspecify.annotations.NullMarked;
