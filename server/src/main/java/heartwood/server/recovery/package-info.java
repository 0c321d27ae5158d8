/**
 * Checks and recovers the directory of a stopped node, on the caller's thread. Begin with {@code
 * Recovery} or {@code DataCheck}.
 */
@NullMarked
package heartwood.server.recovery;

import org.jspecify.annotations.NullMarked;
