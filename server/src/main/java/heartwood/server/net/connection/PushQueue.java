package heartwood.server.net.connection;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Brings messages to the clients of an event loop, in order. Other threads wake the loop once,
 * however many messages they add. Thread-safe.
 */
final class PushQueue {
  /**
   * Above this size the loop is too far behind, so a client is disconnected instead of having its
   * message queued.
   */
  private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 32;

  /** One message has an overhead of about this many bytes for each client. */
  private static final int ITEM_BYTES = 64;

  /** How many messages leave before the loop serves its other sockets. */
  private static final int MAX_TURN = 1000;

  private final LoopContext context;
  private final Queue<Item> items = new ConcurrentLinkedQueue<>();
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicBoolean isWoken = new AtomicBoolean();

  private record Item(int bytes, Runnable sending) {}

  PushQueue(LoopContext context) {
    this.context = context;
  }

  /**
   * Adds a message for a client. Returns false if the queue is full.
   *
   * @param sending sends it, on the event loop
   */
  boolean tryAdd(int messageBytes, Runnable sending) {
    if (bytes.get() > MAX_BYTES) {
      return false;
    }
    bytes.addAndGet(ITEM_BYTES + messageBytes);
    items.add(new Item(messageBytes, sending));
    wake();
    return true;
  }

  /** Whether half of the queue is in use. The other half is kept from the lines of MONITOR. */
  boolean isHalfFull() {
    return bytes.get() > MAX_BYTES / 2;
  }

  private void wake() {
    if (isWoken.compareAndSet(false, true)) {
      context.loop().execute(this::send);
    }
  }

  /** On the event loop. */
  private void send() {
    isWoken.set(false);
    for (int i = 0; i < MAX_TURN; i++) {
      Item next = items.poll();
      if (next == null) {
        break;
      }
      bytes.addAndGet(-ITEM_BYTES - next.bytes());
      next.sending().run();
    }
    context.flushAll();
    if (!items.isEmpty()) {
      wake();
    }
  }
}
