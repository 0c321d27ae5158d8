/**
 * Pub/sub: which clients subscribe to which channels, and how a message gets to all of them.
 *
 * <pre>
 *   PUBLISH on any node
 *      │ like a linearizable read
 *      ▼
 *   leader, apply thread: Exchange ──question──► all other nodes: Inbox, once they have applied
 *      │ Inbox                     ◄──tally────  what the leader had applied
 *      ▼                                            │
 *     Hub ──Push──► clients                        Hub ──Push──► clients
 * </pre>
 *
 * <p>The leader numbers each message, so all nodes deliver in one order. Messages are not written
 * to the Raft log: a message that a node misses is lost there, as in Redis. Each node knows only
 * its own subscribers. To count them, the leader asks all nodes, with each message and for PUBSUB.
 *
 * <p>Matching of patterns cannot move to a reader thread, because messages must keep their order.
 * So it is limited in steps. A message waits for the replies to its subscriber's earlier commands,
 * except for a blocked one.
 *
 * <p>This package knows neither Netty nor Raft. Begin with {@link
 * heartwood.server.pubsub.MessageExchange}, then read {@link
 * heartwood.server.pubsub.SubscriberRegistry}.
 */
@NullMarked
package heartwood.server.pubsub;

import org.jspecify.annotations.NullMarked;
