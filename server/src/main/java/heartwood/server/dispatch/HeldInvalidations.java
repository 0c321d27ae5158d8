package heartwood.server.dispatch;

import heartwood.server.tracking.Invalidation;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * Delays each invalidation until the client has the replies to all commands that it sent earlier.
 * Confined to the client's event loop.
 *
 * <p>So an invalidation never overtakes the reply with the old value, which may come from another
 * node. The client would keep that value, since each cached copy is invalidated only once.
 */
public final class HeldInvalidations {
  /** Above this size, the held invalidations are replaced by one that invalidates all keys. */
  private static final int MAX_HELD_BYTES = 1 << 20;

  private final DispatchedClient client;
  private final Consumer<Invalidation> sending;
  private final ArrayDeque<Held> held = new ArrayDeque<>();
  private int heldBytes;

  /**
   * @param mark identifies the client's commands that must be answered first
   */
  private record Held(long mark, Invalidation invalidation) {}

  /**
   * @param sending sends an invalidation once it is released
   */
  public HeldInvalidations(DispatchedClient client, Consumer<Invalidation> sending) {
    this.client = client;
    this.sending = sending;
  }

  public void take(Invalidation invalidation) {
    Invalidation taken = invalidation;
    if (heldBytes > MAX_HELD_BYTES) {
      held.clear();
      heldBytes = 0;
      taken = Invalidation.ALL;
    }
    held.addLast(new Held(client.inFlight().takenMark(), taken));
    heldBytes += taken.bytes();
    release();
  }

  /**
   * Sends the invalidations that are due. Must be called after each reply to the client and after
   * each of its commands.
   */
  public void release() {
    while (!held.isEmpty()
        && !client.hasBegunCommand()
        && client.inFlight().isAnsweredUpTo(held.getFirst().mark())) {
      Invalidation next = held.removeFirst().invalidation();
      heldBytes -= next.bytes();
      sending.accept(next);
    }
  }
}
