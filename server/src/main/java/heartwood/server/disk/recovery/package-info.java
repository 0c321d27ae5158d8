/**
 * Checks and recovers the directory of a node that is stopped or starting, and builds one from a
 * backup, on the caller's thread. Begin with {@code Recovery}, {@code Restore}, {@code SelfRepair}
 * or {@code DataCheck}.
 */
@NullMarked
package heartwood.server.disk.recovery;

import org.jspecify.annotations.NullMarked;
