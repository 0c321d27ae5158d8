/**
 * How a node with an empty directory becomes a member when {@code cluster-peers} is set: it founds
 * a cluster with its peers, or joins theirs under a new number. Begin with {@link
 * heartwood.server.cluster.founding.Founding}, the empty node's side. {@link
 * heartwood.server.cluster.founding.ProbeResponder} is the side of a node that has data.
 *
 * <pre>
 *   empty ── Prepare ──► prepared ── Activate ──► founding member
 *     │                   │  ▲
 *     │                   └──┘ Prepare
 *     └───────────────────┴── Join ──► learner ── catches up ──► voter; the silent member leaves
 * </pre>
 *
 * <p>A node with data sends the same surveys to find {@link
 * heartwood.server.cluster.founding.Rivals}.
 *
 * <p>The package knows no socket, file, thread or clock, so the simulation runs it. {@code
 * FirstStart} and {@code RivalWatch} run it in a server.
 */
@NullMarked
package heartwood.server.cluster.founding;

import org.jspecify.annotations.NullMarked;
