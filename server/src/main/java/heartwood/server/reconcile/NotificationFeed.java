package heartwood.server.reconcile;

import heartwood.engine.keyspace.NotificationFlags;
import heartwood.engine.pubsub.MessageExchange;
import heartwood.engine.pubsub.NotificationPublisher;
import heartwood.raft.node.RaftNode;
import heartwood.raft.node.ReadRequest;
import heartwood.server.cluster.leadership.LeadershipView;
import heartwood.server.config.ConfigChangeException;
import heartwood.server.config.Directives;
import heartwood.server.config.LiveConfig;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import java.util.Map;

/**
 * Publishes key events to this node's subscribers. Publishing begins once the node has applied
 * everything that was committed when it started, so replayed entries repeat no events. Confined to
 * the raft loop, except for the methods that name the apply thread.
 *
 * <p>{@code notify-keyspace-events} comes from the configuration, until CONFIG SET sets it for all
 * nodes. That value is part of the state, and this class copies it into the configuration.
 */
public final class NotificationFeed {
  private final ReplicatedKeyspace state;
  private final LeadershipView leadership;
  private final RaftNode node;
  private final LiveConfig config;
  private final NotificationPublisher publisher;

  private boolean isAsked;

  public NotificationFeed(
      ReplicatedKeyspace state,
      LeadershipView leadership,
      MessageExchange exchange,
      RaftNode node,
      LiveConfig config) {
    this.state = state;
    this.leadership = leadership;
    this.node = node;
    this.config = config;
    publisher =
        new NotificationPublisher(
            exchange, state::revision, config.get(Directives.NOTIFY_KEYSPACE_EVENTS).flags());
  }

  /** Called on the apply thread, before the node applies any entry. */
  public void open() {
    state
        .listeners()
        .onNotificationFlags(config.get(Directives.NOTIFY_KEYSPACE_EVENTS).flags(), this::take);
  }

  /** Apply thread. */
  private void take(NotificationFlags flags) {
    publisher.flags(flags);
    try {
      config.set(Map.of(NotificationFlags.NAME, flags.toString()));
    } catch (ConfigChangeException e) {
      throw new IllegalStateException(e);
    }
  }

  /** To be called once a tick. */
  public void tick() {
    if (isAsked || !leadership.present().isKnown()) {
      return;
    }
    isAsked = true;
    node.readIndex(
        new ReadRequest() {
          @Override
          public void ready() {
            state.listeners().onEvents(publisher);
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
