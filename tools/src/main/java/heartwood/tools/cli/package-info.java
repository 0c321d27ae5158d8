/**
 * {@code heartwood cli}: a client with the common options and the output of redis-cli.
 *
 * <pre>
 *   CliCommand ─► Shell ─► RedisClient ─► Reply ─► OutputForm ─► terminal, pipe
 *                   └─ at a terminal: LineEditor (JLine), DocHints from COMMAND DOCS
 * </pre>
 *
 * <p>Output to a pipe has exactly the bytes that redis-cli writes, because scripts rely on them.
 * Knows only the server's protocol. One thread. Begin with {@code Shell}.
 */
@NullMarked
package heartwood.tools.cli;

import org.jspecify.annotations.NullMarked;
