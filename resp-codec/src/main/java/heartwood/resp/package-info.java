/**
 * The requests, replies and versions of the Redis protocol, without their encoding.
 *
 * <pre>
 *   a command reads    Request ──► [command] ──► ReplySink    and writes, value by value
 *   a client gets      Reply, a value made of Bytes
 *   either side may    throw ProtocolException, which ends the connection
 * </pre>
 *
 * <p>Depends on neither Netty nor any other part of Heartwood, and has no threads of its own;
 * {@code heartwood.resp.netty} turns these into bytes and back. Begin with {@link
 * heartwood.resp.Request} and {@link heartwood.resp.ReplySink}.
 */
@NullMarked
package heartwood.resp;

import org.jspecify.annotations.NullMarked;
