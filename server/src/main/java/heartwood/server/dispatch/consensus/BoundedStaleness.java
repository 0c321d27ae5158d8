package heartwood.server.dispatch.consensus;

import heartwood.raft.node.NodeClock;
import heartwood.raft.node.RaftNode;
import heartwood.raft.node.ReadRequest;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.read.Reads;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/**
 * Keeps a follower from answering after READONLY when its state is too old. Thread-safe.
 *
 * <p>To learn how old its state is, a follower asks its leader for a read index. Once it has
 * applied that much, it has every write that was acknowledged before it asked. A heartbeat does not
 * prove this, since it may come from a leader that was deposed. Reads trigger the next request
 * early, before the last answer is too old. If the last answer is already too old, a read waits for
 * the next one, and is refused if none comes.
 */
public final class BoundedStaleness {
  private final RaftNode node;
  private final NodeClock clock;
  private final Executor raftLoop;
  private final Executor apply;
  private final BatchCompletion completion;
  private final LongSupplier maxMillis;
  private final AtomicBoolean isAsking = new AtomicBoolean();
  private final LongAdder refused = new LongAdder();

  /** Every write that was acknowledged before this moment is applied here. Zero: not known yet. */
  private volatile NodeClock.Moment complete = new NodeClock.Moment(0, 0);

  /**
   * @param maxMillis the maximum age of the state, or 0 for no limit
   */
  public BoundedStaleness(
      RaftNode node,
      NodeClock clock,
      Executor raftLoop,
      Executor apply,
      BatchCompletion completion,
      LongSupplier maxMillis) {
    this.node = node;
    this.clock = clock;
    this.raftLoop = raftLoop;
    this.apply = apply;
    this.completion = completion;
    this.maxMillis = maxMillis;
  }

  /**
   * Whether the state is recent enough to answer a read at once. At half the maximum age, it asks
   * the leader for a new read index.
   */
  public boolean allows() {
    long maxNanos = maxNanos();
    if (maxNanos == 0) {
      return true;
    }
    long ageNanos = clock.nanosSince(complete);
    if (ageNanos >= maxNanos / 2 && isAsking.compareAndSet(false, true)) {
      raftLoop.execute(this::renew);
    }
    return ageNanos <= maxNanos;
  }

  private long maxNanos() {
    return TimeUnit.MILLISECONDS.toNanos(maxMillis.getAsLong());
  }

  /** How many reads were refused because the state was too old, or may have been. */
  public long refusedCount() {
    return refused.sum();
  }

  private void renew() {
    askLeader(() -> isAsking.set(false), () -> isAsking.set(false));
  }

  /** Runs the reads after a new read index, or refuses them if none arrives. Raft loop. */
  public void read(CommandBatch batch) {
    askLeader(
        () -> completion.read(batch, Reads.Mode.STALE),
        () -> {
          refused.add(batch.count());
          apply.execute(() -> completion.tooStale(batch));
        });
  }

  private void askLeader(Runnable onReady, Runnable onFailed) {
    NodeClock.Moment asked = clock.now();
    node.readIndex(
        new ReadRequest() {
          @Override
          public void ready() {
            complete = asked;
            onReady.run();
          }

          @Override
          public void failed() {
            onFailed.run();
          }

          @Override
          public int count() {
            return 0; // These clients accept stale data.
          }
        });
  }
}
