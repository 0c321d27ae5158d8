/**
 * Which node leads, how long a command may wait for a leader, and when a leader transfers its role.
 * It knows no command and no data.
 *
 * <p>The raft loop changes the leadership, and any thread may read it. Begin with {@code
 * LeadershipView}.
 */
@NullMarked
package heartwood.server.cluster.leadership;

import org.jspecify.annotations.NullMarked;
