/**
 * Traces of single writes: their ids, their spans, and the port through which spans leave a node.
 * It knows no tracing library, so a program that embeds a node needs none. {@code tools} has the
 * exporter for OpenTelemetry.
 *
 * <pre>
 *   follower   forward ───────────────────────────────┐      net.forward.ForwardSpan
 *   leader        └─ SET ─ queue, sync, replicate, apply     admin.status.WriteSpans
 * </pre>
 *
 * <p>Ids travel with a forwarded command and in a batch, never in the log. Begin with {@link
 * heartwood.server.trace.Tracer}.
 */
@NullMarked
package heartwood.server.trace;

import org.jspecify.annotations.NullMarked;
