/**
 * Writes a node's data as an RDB file: for SAVE and BGSAVE, for {@code redis-cli --rdb}, and for
 * {@code heartwood export}. Each export has a thread of its own, which reads a snapshot of the
 * store. It knows neither Raft nor sockets. Begin with {@code NodeExports}. {@code DropInDumps}
 * keeps Redis' files current for a node that replaces one Redis.
 */
@NullMarked
package heartwood.server.disk.export;

import org.jspecify.annotations.NullMarked;
