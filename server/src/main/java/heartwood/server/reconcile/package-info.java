/**
 * Compares a node's own configuration with what its cluster has agreed on. Each class adopts the
 * cluster's value, or warns of the difference. The directives themselves are in {@code
 * server.config}, and passwords and users are shared by {@code server.auth}.
 *
 * <p>The classes run on the raft loop, unless they say otherwise. Begin with {@code
 * FirstValueCheck}.
 */
@NullMarked
package heartwood.server.reconcile;

import org.jspecify.annotations.NullMarked;
