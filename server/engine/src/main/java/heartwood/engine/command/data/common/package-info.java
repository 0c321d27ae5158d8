/** Helpers that several families of commands share. They know no family. */
@NullMarked
package heartwood.engine.command.data.common;

import org.jspecify.annotations.NullMarked;
