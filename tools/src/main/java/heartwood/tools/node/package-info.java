/**
 * Runs nodes in this JVM: {@code heartwood server} runs one, {@code heartwood demo} three with a
 * shell. {@code heartwood redis-server} runs one in place of a Redis, after a {@code FirstImport}.
 *
 * <p>A command changes the log, signal handlers and other settings of the whole JVM only through
 * {@code Jvm}. On a signal, a shutdown hook closes everything that is open. Begin with {@code
 * ServerCommand}.
 */
@NullMarked
package heartwood.tools.node;

import org.jspecify.annotations.NullMarked;
