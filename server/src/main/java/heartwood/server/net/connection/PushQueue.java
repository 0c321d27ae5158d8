package heartwood.server.net.connection;

import heartwood.engine.pubsub.MessagePace;
import heartwood.server.threads.Loop;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Brings pushes to the clients of an event loop. Other threads add each push once, and wake the
 * loop once for many. Confined to the loop, except where a method says any thread.
 *
 * <p>The loop serves the clients that have pushes round robin, with one write for each. Whatever
 * arrives during a round shares the client's next write. So the further the loop falls behind, the
 * less a message costs.
 *
 * <p>It works in time slices, because other clients need the loop too, and Raft may share it.
 */
final class PushQueue {
  private static final long MIN_SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
  private static final long MAX_SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final LoopContext context;
  private final PushMemory memory;
  private final MessagePace.Backlog backlog;
  private final PushEncoder encoder = new PushEncoder();
  private final Queue<PushFeed.Item> arriving = new ConcurrentLinkedQueue<>();

  /** The clients that have something to take or to send. Each is here at most once. */
  private final ArrayDeque<ClientPushes> due = new ArrayDeque<>();

  /** Whether a slice runs, or is among the loop's tasks or timers. */
  private final AtomicBoolean isWoken = new AtomicBoolean();

  private long lastNumber;

  /** The memory of the pushes that have arrived, and that some client has not taken. */
  private long untakenBytes;

  PushQueue(LoopContext context, PushMemory memory, MessagePace pace) {
    this.context = context;
    this.memory = memory;
    backlog = pace.newBacklog();
  }

  /** Any thread. */
  PushMemory memory() {
    return memory;
  }

  /** Any thread. */
  MessagePace.Backlog backlog() {
    return backlog;
  }

  PushEncoder encoder() {
    return encoder;
  }

  /** Any thread. */
  void add(PushFeed.Item item) {
    arriving.add(item);
    wake();
  }

  /** Gives a client a place in the round. */
  void serveLater(ClientPushes client) {
    due.addLast(client);
    wake();
  }

  /** Links the pushes that other threads have added to their feeds. */
  void receive() {
    for (PushFeed.Item item = arriving.poll(); item != null; item = arriving.poll()) {
      untakenBytes += item.push.queuedBytes();
      item.onArrived(++lastNumber);
    }
  }

  /** All clients have taken this push. */
  void onTaken(SharedPush push) {
    untakenBytes -= push.queuedBytes();
  }

  /** Whether all pushes are in their sockets, or wait only for a full one. */
  boolean isIdle() {
    return !isWoken.get();
  }

  private void wake() {
    if (!isWoken.get() && isWoken.compareAndSet(false, true) && !context.loop().isStopping()) {
      context.loop().execute(() -> runSlice(MIN_SLICE_NANOS));
    }
  }

  private void runSlice(long sliceNanos) {
    boolean isPaused = false;
    try {
      isPaused = !serveFor(sliceNanos);
    } finally {
      if (isPaused) {
        pause(context.loop());
      } else {
        isWoken.set(false);
        if (!arriving.isEmpty() || !due.isEmpty()) {
          wake();
        }
      }
    }
  }

  /** Returns false if the time has run out before all clients were served. */
  private boolean serveFor(long sliceNanos) {
    Loop loop = context.loop();
    backlog.onProgress();
    receive();
    // Writes do not wait for their pushes, so a long queue needs more of the loop's time.
    long endNanos = loop.nowNanos() + (memory.isMuch(untakenBytes) ? MAX_SLICE_NANOS : sliceNanos);
    while (!due.isEmpty()) {
      due.removeFirst().serve();
      if (!due.isEmpty() && loop.nowNanos() - endNanos >= 0 && !loop.isStopping()) {
        return false;
      }
    }
    return true;
  }

  /** The next slice is as long as the pause, so that pushes get half of a busy loop's time. */
  private void pause(Loop loop) {
    long pausedNanos = loop.nowNanos();
    // execute() would not let the loop look at its sockets and timers in between.
    loop.schedule(
        () -> {
          long pauseNanos = loop.nowNanos() - pausedNanos;
          runSlice(Math.max(MIN_SLICE_NANOS, Math.min(pauseNanos, MAX_SLICE_NANOS)));
        },
        1);
  }
}
