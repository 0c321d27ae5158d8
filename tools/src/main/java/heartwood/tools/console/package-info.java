/**
 * Shared by all commands: exit codes, failures with a message, durations, tables.
 *
 * <p>Knows only picocli and the JDK. No threads. Begin with {@link
 * heartwood.tools.console.ExitCode}.
 */
@NullMarked
package heartwood.tools.console;

import org.jspecify.annotations.NullMarked;
