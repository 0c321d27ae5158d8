package heartwood.server.status;

import heartwood.server.command.ClientState;
import heartwood.server.local.ClientRegistry;
import heartwood.server.pubsub.ChannelKind;
import heartwood.server.pubsub.SubscriberRegistry;
import heartwood.server.report.NodeStatistics.Listeners;
import heartwood.server.tracking.TrackingTable;

/** Counts the subscriptions, watches and tracked keys of this node's clients. Stateless. */
public final class ListenerCounts {
  private ListenerCounts() {}

  public static Listeners of(ClientRegistry clients, SubscriberRegistry hub, TrackingTable copies) {
    int[] subscribers = new int[1];
    int[] watching = new int[1];
    clients.forEach(
        client -> {
          ClientState state = client.state();
          subscribers[0] += state.subscriptions().isAny() ? 1 : 0;
          watching[0] += state.watchedCount() > 0 ? 1 : 0;
        });
    return new Listeners(
        subscribers[0],
        watching[0],
        copies.clientCount(),
        hub.nameCount(ChannelKind.CHANNEL),
        hub.nameCount(ChannelKind.PATTERN),
        hub.nameCount(ChannelKind.SHARD),
        copies.keyCount(),
        copies.readerCount(),
        copies.prefixCount());
  }
}
