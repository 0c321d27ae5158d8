/**
 * A node's place in its cluster. These packages only decide: they know no command, socket or file,
 * so the simulation runs them too.
 *
 * <ul>
 *   <li>{@code founding}: how an empty node founds or joins a cluster, and how a node finds a
 *       second cluster under its name.
 *   <li>{@code leadership}: which node leads, and when a leader transfers its role.
 *   <li>{@code health}: whether a member is fit.
 * </ul>
 */
@NullMarked
package heartwood.server.cluster;

import org.jspecify.annotations.NullMarked;
