package heartwood.server.dispatch.client;

import heartwood.engine.tracking.Invalidation;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Delays pushes until the client has the replies that must come first. Confined to the client's
 * event loop.
 *
 * <p>An invalidation waits for the commands that may use its keys, because a reply with the old
 * value may still be in flight. The client would keep that value, since each cached copy is
 * invalidated only once. The client may also have an older copy. So if it is blocked, or gets the
 * reply to a write meanwhile, it gets the invalidation at once, and again later.
 *
 * <p>A message waits for all earlier commands. So a subscriber that publishes to its own channel
 * gets the reply before the message, as in Redis.
 */
public final class HeldPushes {
  /**
   * Above this size, the held invalidations are replaced by one that invalidates all keys, and held
   * messages are sent.
   */
  private static final int MAX_HELD_BYTES = 1 << 20;

  private final DispatchedClient client;
  private final Runnable invalidatingAll;
  private final Queue invalidations = new Queue();
  private final Queue messages = new Queue();

  private record Held(int bytes, Runnable sending) {}

  /**
   * @param invalidatingAll sends an invalidation of all keys
   */
  public HeldPushes(DispatchedClient client, Runnable invalidatingAll) {
    this.client = client;
    this.invalidatingAll = invalidatingAll;
  }

  public void take(Invalidation invalidation, int bytes, Runnable sending) {
    if (invalidations.isEmpty() && client.unansweredCount() == 0 && !client.hasBegunCommand()) {
      sending.run();
      return;
    }
    if (invalidations.isFull()) {
      invalidations.clear();
      take(Invalidation.ALL, Invalidation.ALL.bytes(), invalidatingAll);
      return;
    }
    long mark = client.inFlight().keys().lastMarkOf(invalidation);
    if (client.isWaitingForElements() && !client.inFlight().isAnsweredUpTo(mark)) {
      sending.run();
    }
    invalidations.add(mark, bytes, sending);
    release();
  }

  /** Whether a published message may be sent at once. */
  public boolean passesMessages() {
    return messages.isEmpty() && client.unansweredCount() == 0 && !awaitsExec();
  }

  /** Takes a published message that may have to wait. */
  public void take(int bytes, Runnable sending) {
    messages.add(client.inFlight().takenMark(), bytes, sending);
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
    if (client.inFlight().forgetAnsweredKeys() && !invalidations.isEmpty()) {
      invalidations.sendCopies();
    }
    // A blocked command may wait for ever, so messages pass it.
    while (!messages.isEmpty()
        && (client.isBlocked() || messages.isFull() || (messages.isFirstDue() && !awaitsExec()))) {
      messages.sendFirst();
    }
  }

  /**
   * Whether messages wait for an EXEC that still has commands to run on this node. They do not wait
   * for one that may unsubscribe, because that would drop them.
   */
  private boolean awaitsExec() {
    return client.transaction().isOpen()
        && client.hasBegunCommand()
        && !client.mayUnsubscribeInExec;
  }

  /** The held invalidations, or the held messages. */
  private final class Queue {
    /**
     * The pushes in the order of arrival, by the {@link InFlightCommands#takenMark} of the last
     * command that must be answered before them.
     */
    private final TreeMap<Long, List<Held>> held = new TreeMap<>();

    private long bytes;

    void add(long mark, int pushBytes, Runnable sending) {
      held.computeIfAbsent(mark, same -> new ArrayList<>(1)).add(new Held(pushBytes, sending));
      bytes += pushBytes;
    }

    boolean isEmpty() {
      return held.isEmpty();
    }

    boolean isFull() {
      return bytes > MAX_HELD_BYTES;
    }

    boolean isFirstDue() {
      return !held.isEmpty() && client.inFlight().isAnsweredUpTo(held.firstKey());
    }

    void sendFirst() {
      for (Held each : held.pollFirstEntry().getValue()) {
        bytes -= each.bytes();
        each.sending().run();
      }
    }

    /** Sends all pushes, and keeps them. */
    void sendCopies() {
      held.values().stream().flatMap(List::stream).toList().forEach(each -> each.sending().run());
    }

    void clear() {
      held.clear();
      bytes = 0;
    }
  }
}
