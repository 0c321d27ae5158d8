package heartwood.server.dispatch;

import heartwood.engine.command.ClientPause;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * Finds out when the writes have ended that a node took before a CLIENT PAUSE. The pause holds all
 * new ones, so it is enough to wait until no write is left. Thread-safe, except where a method says
 * raft loop.
 *
 * <p>A probe follows the way of a write: through each event loop, and then between the raft loop
 * and the apply thread. If it finds one, it begins again at the next tick.
 */
public final class WriteDrain {
  /**
   * A write can leave work that neither thread shows while it passes between them: the next slice,
   * or the check that serves a blocked client. Such work is back in the queue after fewer round
   * trips than these.
   */
  private static final int ROUND_TRIPS = 4;

  /** A pause that ends sooner than this has promised its client too little to be an error. */
  private static final long MIN_FAILED_NANOS = TimeUnit.SECONDS.toNanos(1);

  private record Loop(Executor thread, Forwarding forwarding) {}

  private final ClientPause pause;
  private final Destinations to;
  private final Executor apply;
  private final LongSupplier clockNanos;
  private final List<Loop> loops = new CopyOnWriteArrayList<>();
  private final AtomicInteger probeCount = new AtomicInteger();

  /** The probes that wait for the next tick. Confined to the raft loop. */
  private final List<Probe> waiting = new ArrayList<>();

  WriteDrain(ClientPause pause, Destinations to, Executor apply, LongSupplier clockNanos) {
    this.pause = pause;
    this.to = to;
    this.apply = apply;
    this.clockNanos = clockNanos;
  }

  void addLoop(Executor thread, Forwarding forwarding) {
    loops.add(new Loop(thread, forwarding));
  }

  /** To be called after a pause has begun. The result is false if writes have outlasted it. */
  public CompletableFuture<Boolean> begin() {
    Probe probe = new Probe();
    probeCount.incrementAndGet();
    probe.visitLoop(0);
    return probe.result;
  }

  /** Whether a CLIENT PAUSE waits for its reply. */
  boolean isDraining() {
    return probeCount.get() > 0;
  }

  /** Raft loop. */
  boolean needsTicks() {
    return !waiting.isEmpty();
  }

  /** Raft loop. */
  void tick() {
    if (needsTicks()) {
      List<Probe> again = List.copyOf(waiting);
      waiting.clear();
      again.forEach(Probe::repeat);
    }
  }

  /** One thread has it at a time. */
  private final class Probe {
    private final CompletableFuture<Boolean> result = new CompletableFuture<>();
    private final long beginNanos = clockNanos.getAsLong();

    void visitLoop(int position) {
      if (position == loops.size()) {
        to.raftLoop.execute(() -> visitQueue(ROUND_TRIPS));
        return;
      }
      Loop loop = loops.get(position);
      Runnable visit =
          () -> {
            if (loop.forwarding().awaitsWrites()) {
              awaitTick();
            } else {
              visitLoop(position + 1);
            }
          };
      // The first task ends the loop's current turn. The second follows that turn's hand-over.
      loop.thread().execute(() -> loop.thread().execute(visit));
    }

    private void visitQueue(int tripsLeft) {
      if (to.writes.hasPendingWrites()) {
        awaitTick();
      } else if (tripsLeft == 0) {
        end(true);
      } else {
        apply.execute(() -> visitSlices(tripsLeft));
      }
    }

    private void visitSlices(int tripsLeft) {
      if (to.slices.isBusy()) {
        awaitTick();
      } else {
        to.raftLoop.execute(() -> visitQueue(tripsLeft - 1));
      }
    }

    private void awaitTick() {
      to.raftLoop.execute(() -> waiting.add(this));
    }

    void repeat() {
      if (pause.mode() == ClientPause.Mode.NONE) {
        end(clockNanos.getAsLong() - beginNanos < MIN_FAILED_NANOS);
      } else {
        visitLoop(0);
      }
    }

    private void end(boolean isDrained) {
      probeCount.decrementAndGet();
      result.complete(isDrained);
    }
  }
}
