/**
 * {@code ONCE token command}: a write that runs once, however often and wherever it is sent.
 *
 * <p>The client's node removes the prefix, and computes the command's {@link
 * heartwood.engine.command.once.Fingerprint}. The token then travels in the command's header. Each
 * node looks it up when it applies the entry, and stores it with the reply in the command's
 * revision. Begin with {@link heartwood.engine.command.once.OnceExecutor}, which runs on the apply
 * thread. This package knows neither Raft nor Netty.
 */
@NullMarked
package heartwood.engine.command.once;

import org.jspecify.annotations.NullMarked;
