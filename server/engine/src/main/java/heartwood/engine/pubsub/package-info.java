/**
 * Pub/sub: which clients subscribe to which channels, and how a message gets to all of them.
 *
 * <pre>
 *   PUBLISH on any node
 *      │ like a linearizable read
 *      ▼
 *   leader: MessageExchange ───request────► other nodes: MessageExchange
 *      │                    ◄──count────       │
 *   MessageInbox                            MessageInbox, until the node has applied
 *      │                                       │          what the leader had applied
 *   Audience ──Delivery──► event loops      Audience ──Delivery──► event loops
 * </pre>
 *
 * <p>The leader numbers each message, so all nodes deliver in one order. Messages are not written
 * to the Raft log: a message that a node misses is lost there, as in Redis. Each node knows only
 * its own subscribers. To count them, the leader asks all nodes, with each message and for PUBSUB.
 *
 * <p>{@link heartwood.engine.pubsub.MessagePace} makes publishers wait while any node is behind.
 *
 * <p>Matching of patterns cannot move to a reader thread, because messages must keep their order.
 * So it is limited in steps. A message waits for the replies to its subscriber's earlier commands,
 * except for a blocked one.
 *
 * <p>This package knows neither Netty nor Raft. Begin with {@link
 * heartwood.engine.pubsub.MessageExchange}, then read {@link
 * heartwood.engine.pubsub.SubscriberRegistry}. The commands are in {@code command.pubsub}, and
 * {@code replication.pubsub} runs them.
 *
 * <p>A step compares about one byte. For each message, a pattern may take 1,200 steps, plus 64 for
 * each byte of the channel's name. The allowance for the name is capped at 8 million steps for all
 * patterns together. PUBSUB CHANNELS with a pattern fails after 8 million steps plus 300 for each
 * channel.
 */
@NullMarked
package heartwood.engine.pubsub;

import org.jspecify.annotations.NullMarked;
