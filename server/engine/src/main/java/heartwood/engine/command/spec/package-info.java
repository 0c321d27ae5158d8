/**
 * Reads the {@code *.commands} files, which describe each command: its arity, flags, keys and
 * syntax. The results are immutable, and know nothing about running a command. Begin with {@code
 * CommandFile}.
 */
@NullMarked
package heartwood.engine.command.spec;

import org.jspecify.annotations.NullMarked;
