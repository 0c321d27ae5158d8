/** Tests of TIMELINE WRITERS. */
@NullMarked
package heartwood.engine.command.data.history.writers;

import org.jspecify.annotations.NullMarked;
