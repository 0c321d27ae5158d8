/**
 * Compares a node's own configuration with what its cluster has agreed on, and acts on a
 * difference. The directives themselves are in {@code server.config}, and {@code server.auth}
 * shares passwords and users. The classes run on the raft loop, unless they say otherwise.
 *
 * <ul>
 *   <li>{@code SharedSettingCheck}, {@code CacheLinesCheck} and {@code VersionWarnings} warn.
 *   <li>{@code TraitAdoption} and {@code NotificationFeed} adopt the cluster's values. The second
 *       also starts keyspace notifications once the node has caught up.
 *   <li>{@code UserRemoval} deletes the users that no node's configuration lists any more.
 * </ul>
 */
@NullMarked
package heartwood.server.reconcile;

import org.jspecify.annotations.NullMarked;
