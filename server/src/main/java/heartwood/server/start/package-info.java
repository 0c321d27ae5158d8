/**
 * What happens before a node runs: the checks of its settings and ports, and the first start with
 * an empty directory. It knows no running node.
 *
 * <p>It runs on the thread that starts the node, and may block. Begin with {@code StartCheck}.
 */
@NullMarked
package heartwood.server.start;

import org.jspecify.annotations.NullMarked;
