package heartwood.server.dispatch.client;

import heartwood.server.tracking.Invalidation;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * Delays each push until the client has the replies to all commands that it sent earlier. Confined
 * to the client's event loop.
 *
 * <p>So an invalidation never overtakes the reply with the old value, which may come from another
 * node. The client would keep that value, since each cached copy is invalidated only once. And a
 * subscriber that publishes to its own channel gets the reply before the message, as in Redis.
 */
public final class HeldPushes {
  /**
   * Above this size, the held invalidations are replaced by one that invalidates all keys, and held
   * messages are sent.
   */
  private static final int MAX_HELD_BYTES = 1 << 20;

  private final DispatchedClient client;
  private final Consumer<Invalidation> invalidating;
  private final Queue invalidations = new Queue();
  private final Queue messages = new Queue();

  /**
   * @param mark identifies the client's commands that must be answered first
   */
  private record Held(long mark, int bytes, Runnable sending) {}

  /**
   * @param invalidating sends an invalidation once it is released
   */
  public HeldPushes(DispatchedClient client, Consumer<Invalidation> invalidating) {
    this.client = client;
    this.invalidating = invalidating;
  }

  public void take(Invalidation invalidation) {
    if (invalidations.isFull()) {
      invalidations.clear();
      take(Invalidation.ALL);
      return;
    }
    invalidations.add(invalidation.bytes(), () -> invalidating.accept(invalidation));
    release();
  }

  /** Takes a published message. */
  public void take(int bytes, Runnable sending) {
    if (messages.isEmpty() && client.unansweredCount() == 0) {
      sending.run();
      return;
    }
    messages.add(bytes, sending);
    release();
  }

  /**
   * Sends the pushes that are due. Must be called after each reply to the client and after each of
   * its commands.
   */
  public void release() {
    while (invalidations.isFirstDue() && !client.hasBegunCommand()) {
      invalidations.sendFirst();
    }
    // A blocked command may wait for ever, so messages pass it.
    while (!messages.isEmpty()
        && (client.isBlocked() || messages.isFull() || messages.isFirstDue())) {
      messages.sendFirst();
    }
  }

  /** Pushes of one kind, in the order of their arrival. */
  private final class Queue {
    private final ArrayDeque<Held> held = new ArrayDeque<>(0);
    private long bytes;

    void add(int pushBytes, Runnable sending) {
      held.addLast(new Held(client.inFlight().takenMark(), pushBytes, sending));
      bytes += pushBytes;
    }

    boolean isEmpty() {
      return held.isEmpty();
    }

    boolean isFull() {
      return bytes > MAX_HELD_BYTES;
    }

    boolean isFirstDue() {
      return !held.isEmpty() && client.inFlight().isAnsweredUpTo(held.getFirst().mark());
    }

    void sendFirst() {
      Held first = held.removeFirst();
      bytes -= first.bytes();
      first.sending().run();
    }

    void clear() {
      held.clear();
      bytes = 0;
    }
  }
}
