package heartwood.server.dispatch.blocking;

import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.ErrorReplies;
import heartwood.server.dispatch.consensus.ReadPath;
import heartwood.server.replication.Deadlines;
import heartwood.server.replication.apply.FeedReader;
import heartwood.server.replication.apply.FeedReaders;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Ties the readers of the change feed to consensus and to time. A read begins at a read index, so
 * it sees every write that was acknowledged before. Confined to the raft loop.
 *
 * <p>A node that is cut off receives no changes, which its blocked readers could not tell from
 * silence. So the node asks for one more read index each second, and fails them if it gets none.
 */
public final class FeedWaits {
  private static final long SWEEP_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long PROBE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final FeedReaders readers;
  private final ReadPath reads;
  private final Executor apply;
  private long lastSweepNanos;
  private long lastProbeNanos;

  // The apply thread resets these.
  private volatile boolean isSweeping;
  private volatile boolean isProbing;

  public FeedWaits(FeedReaders readers, ReadPath reads, Executor apply, long nowNanos) {
    this.readers = readers;
    this.reads = reads;
    this.apply = apply;
    lastSweepNanos = nowNanos;
    lastProbeNanos = nowNanos;
    readers.attachTo(apply);
  }

  public void add(FeedReader reader) {
    readers.add(reader);
    reads.catchUp(
        () -> readers.start(reader), () -> readers.fail(reader, ErrorReplies.FEED_WITHOUT_LEADER));
  }

  /** Ends a client's wait. Returns false if it does not read a feed. */
  public boolean tryUnblock(DispatchedClient client, boolean withError) {
    FeedReader reader = readers.of(client);
    if (reader != null) {
      apply.execute(
          withError
              ? () -> readers.fail(reader, ErrorReplies.UNBLOCKED)
              : () -> readers.timeOut(reader));
    }
    return reader != null;
  }

  /** To be called once a tick. */
  public void tick(long nowNanos) {
    if (readers.isEmpty()) {
      return;
    }
    if (!isSweeping
        && (nowNanos - lastSweepNanos >= SWEEP_NANOS || nowNanos >= readers.firstDeadlineNanos())) {
      isSweeping = true;
      lastSweepNanos = nowNanos;
      apply.execute(
          () -> {
            readers.sweep(nowNanos);
            isSweeping = false;
          });
    }
    if (!isProbing && readers.blockedCount() > 0 && nowNanos - lastProbeNanos >= PROBE_NANOS) {
      isProbing = true;
      lastProbeNanos = nowNanos;
      reads.catchUp(
          () -> isProbing = false,
          () -> {
            readers.failBlocked(ErrorReplies.FEED_WITHOUT_LEADER);
            isProbing = false;
          });
    }
  }

  /**
   * For how long after {@code sinceNanos} {@link #tick} has nothing urgent to do. The probes and
   * the expiry of cursors do not count, because the node's longest sleep is short enough for them.
   */
  public long idleNanos(long sinceNanos) {
    if (readers.isEmpty()) {
      return Long.MAX_VALUE;
    }
    return readers.areAllBlocked() ? Deadlines.until(readers.firstDeadlineNanos(), sinceNanos) : 0;
  }
}
