package heartwood.engine.tracking;

import heartwood.engine.push.Receiver;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Clients that get the same invalidations. The set never changes, so all prefixes of a client can
 * share one. Thread-safe.
 */
final class Listening {
  private final List<Tracking> clients;

  /** Null until the first invalidation. */
  private volatile Receiver.@Nullable Group<Invalidation> group;

  Listening(Collection<Tracking> clients) {
    this.clients = List.copyOf(clients);
  }

  Listening with(Listening added) {
    List<Tracking> all = new ArrayList<>(clients);
    all.removeAll(added.clients);
    all.addAll(added.clients);
    return new Listening(all);
  }

  /** Returns null if no client is left. */
  @Nullable Listening without(Tracking client) {
    List<Tracking> others = new ArrayList<>(clients);
    others.remove(client);
    return others.isEmpty() ? null : new Listening(others);
  }

  /**
   * @param except a client that does not get it; null if all do
   */
  void send(Invalidation invalidation, @Nullable Tracking except) {
    Receiver.Group<Invalidation> joined = group;
    if (joined == null) {
      List<Receiver<? super Invalidation>> members = new ArrayList<>(clients.size());
      clients.forEach(client -> members.add(client.receiver()));
      joined = Receiver.groupOf(members);
      group = joined;
    }
    joined.push(invalidation, except == null ? null : except.receiver());
  }
}
