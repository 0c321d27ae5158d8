package heartwood.server;

import heartwood.raft.node.RaftNode;
import heartwood.raft.node.ReadRequest;
import heartwood.server.config.ConfigChangeException;
import heartwood.server.config.Directives;
import heartwood.server.config.LiveConfig;
import heartwood.server.dispatch.CommandEngine;
import heartwood.server.keyspace.KeyEventFlags;
import heartwood.server.pubsub.NotificationPublisher;
import heartwood.server.replication.ReplicatedKeyspace;
import java.util.Map;

/**
 * Publishes key events to this node's subscribers. Publishing begins once the node has applied
 * everything that was committed when it started, so replayed entries repeat no events. Confined to
 * the raft loop, except for the methods that name the apply thread.
 *
 * <p>{@code notify-keyspace-events} comes from the configuration, until CONFIG SET sets it for all
 * nodes. That value is part of the state, and this class copies it into the configuration.
 */
final class NotificationFeed {
  private final CommandEngine engine;
  private final RaftNode node;
  private final LiveConfig config;
  private final NotificationPublisher events;

  private boolean isAsked;

  NotificationFeed(CommandEngine engine, RaftNode node, LiveConfig config) {
    this.engine = engine;
    this.node = node;
    this.config = config;
    ReplicatedKeyspace state = engine.state();
    events =
        new NotificationPublisher(
            engine.exchange(), state::revision, config.get(Directives.NOTIFY_KEYSPACE_EVENTS));
  }

  /** Called on the apply thread, before the node applies any entry. */
  void open() {
    engine
        .state()
        .listeners()
        .onNotificationFlags(config.get(Directives.NOTIFY_KEYSPACE_EVENTS), this::take);
  }

  /** Apply thread. */
  private void take(KeyEventFlags flags) {
    events.flags(flags);
    try {
      config.set(Map.of(KeyEventFlags.NAME, flags.toString()));
    } catch (ConfigChangeException e) {
      throw new IllegalStateException(e);
    }
  }

  /** To be called once a tick. */
  void tick() {
    if (isAsked || !engine.leadership().present().isKnown()) {
      return;
    }
    isAsked = true;
    node.readIndex(
        new ReadRequest() {
          @Override
          public void ready() {
            engine.state().listeners().onEvents(events);
          }

          @Override
          public void failed() {
            isAsked = false;
          }

          @Override
          public int count() {
            return 0; // This is not a client's read.
          }
        });
  }
}
