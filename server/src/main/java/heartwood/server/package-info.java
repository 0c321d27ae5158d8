/**
 * A complete node. {@link heartwood.server.ServerNode} opens the data, starts the threads and
 * accepts connections. Programs that run a node in their own process use this class.
 *
 * <p>A start on an existing directory takes these steps:
 *
 * <ol>
 *   <li>Before a drop-in starts a node, the module {@code tools} runs {@code FirstImport}, which
 *       imports Redis' files or a {@code LOAD}.
 *   <li>{@code StartCheck} checks the settings, the ports and the directory's lock, and reports all
 *       problems at once.
 *   <li>{@code Replacement} finishes a replacement of the files that was committed, and deletes one
 *       that was not.
 *   <li>{@code SelfRepair} asks {@code FileIdentity} whether the files may be a copy. If so, it
 *       reads all of them.
 *   <li>{@code DataOpening} opens the log and the state. If either is damaged, {@code StartPlan}
 *       chooses the repair or words the refusal.
 *   <li>{@code DataOpening} begins a repair from the peers. For a node that is alone, {@code
 *       SelfRepair} runs a {@code Salvage}, and opens the result.
 *   <li>A copy appends an entry that skips revisions.
 *   <li>{@code NodeCore} starts Raft, which replays the log after the last checkpoint.
 *   <li>The peer port opens, and {@code RivalWatch} asks the peers. It opens the client ports
 *       unless it finds a second cluster that may have a majority.
 * </ol>
 *
 * <p>A directory without a log takes another path after step 3: {@code FirstStart} founds or joins
 * a cluster.
 *
 * <p>docs/internals/architecture.md lists the packages below this one.
 */
@NullMarked
package heartwood.server;

import org.jspecify.annotations.NullMarked;
