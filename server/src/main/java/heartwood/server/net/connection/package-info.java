/**
 * The client connection, from the bytes of a request to the bytes of its reply. It knows no socket,
 * thread or clock of its own. So the server, the simulation and the tests all run this code, and
 * supply three ports:
 *
 * <pre>
 *   port          the server      the simulation and the tests
 *   ClientSocket  ChannelSocket   MemorySocket
 *   ReplyLink     ChannelLink     a simulated link
 *   Loop          NettyLoop       a queue of tasks, and a clock that they step
 * </pre>
 *
 * <pre>
 *   ClientSocket ─► RequestReader ─► SocketClient ────┐                 ┌─► ClientSocket
 *                                                     ├─► dispatcher ─► LoopClient.deliver
 *   a follower ───► ForwardServer ─► ForwardedClient ─┘   … Outboxes    └─► ReplyLink
 * </pre>
 *
 * <p>Everything is confined to one event loop, unless it says otherwise. A broken invariant or any
 * other bug closes one connection, logs an error and is counted: see {@code LoopContext.fail}.
 *
 * <p>Replies use memory until a socket takes them. The package {@code net.reply} bounds it.
 *
 * <p>A push is stored once, and each client takes it at its own pace:
 *
 * <pre>
 *   any thread ─► PushQueue ─► PushFeed ─► ClientPushes ─► PushRules ─► ClientOutput
 *                 one a loop   one for a   one a client    its order    until the socket
 *                              channel and                 with replies has free space
 *                              loop
 * </pre>
 *
 * <p>{@code PushMemory} bounds all of these.
 *
 * <p>{@code InputBursts} knows when a client's input has drained, and whether it has waited while
 * the process stood still. The dispatcher starts no write of such input.
 *
 * <p>Begin with {@code RequestReader}.
 *
 * <p>Two of the invariants are that each reply answers the oldest command in flight, and that no
 * connection misses its wake-up.
 */
@NullMarked
package heartwood.server.net.connection;

import org.jspecify.annotations.NullMarked;
