/**
 * {@code heartwood sandbox}: a disposable node with a copy of other data. It is a restore and a
 * start.
 *
 * <pre>
 *   SandboxSource ─► restore ─► SandboxFolder ─► ServerNode ─► Welcome
 * </pre>
 *
 * <p>{@code server.disk.recovery.SandboxState} has what the restore changes. The main thread does
 * the work, and a signal closes the node from the shutdown hook. Begin with {@link
 * heartwood.tools.sandbox.SandboxCommand}.
 */
@NullMarked
package heartwood.tools.sandbox;

import org.jspecify.annotations.NullMarked;
