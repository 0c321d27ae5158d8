/**
 * Shared by all commands: the standard streams, exit codes, failures with a message, durations,
 * tables, questions, progress, output files and their disk space, compressed input.
 *
 * <p>Knows only picocli, the JDK, and the node's rules for files and free space. No threads. Begin
 * with {@link heartwood.tools.console.ExitCode}.
 */
@NullMarked
package heartwood.tools.console;

import org.jspecify.annotations.NullMarked;
