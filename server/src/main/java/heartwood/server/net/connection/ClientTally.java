package heartwood.server.net.connection;

import heartwood.server.command.ClientRegistry;
import heartwood.server.report.NodeStatistics.Blocking;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Keeps the sums over all clients that INFO shows. Libraries send INFO with each request, so it
 * looks only at the clients that were active since the last one, or that have buffered bytes.
 * Thread-safe.
 */
final class ClientTally {
  private static final long[] NO_KEYS = {};

  /** What one client adds to the sums. */
  private record Figures(
      boolean isSubscriber, int watchedCount, boolean isWaiting, long[] keys, boolean isForGroup) {
    static final Figures NONE = new Figures(false, 0, false, NO_KEYS, false);

    static Figures of(SocketClient client) {
      long[] forwarded = client.blocked().forwardedKeys;
      return new Figures(
          client.isSubscriber(),
          client.state().watchedCount(),
          forwarded != null || client.isPaused(),
          forwarded == null ? NO_KEYS : forwarded,
          client.blocked().isForGroup());
    }
  }

  /**
   * Without links, it would stay slow to walk after a burst of clients. Guarded by this, like the
   * sums.
   */
  private final Set<Share> changed = new LinkedHashSet<>();

  private int subscribers;
  private int watching;
  private long watchedKeys;
  private int waiting;

  /**
   * How often forwarded waits name each key, by its hash: all of them in the lower half, and those
   * of groups in the upper. An entry fits into what {@code BlockedState} charges for a key.
   */
  private final Map<Long, Long> keys = new TreeMap<>();

  private int groupKeyCount;

  /** One client's part of the sums. */
  final class Share {
    private final SocketClient client;
    private Figures counted = Figures.NONE;

    /** If true, it is in {@link #changed}, or has been closed. */
    private volatile boolean isListed;

    Share(SocketClient client) {
      this.client = client;
    }

    /** The client's loop calls this after anything that may have changed a figure. */
    void onChanged() {
      if (!isListed) {
        synchronized (ClientTally.this) {
          isListed = true;
          changed.add(this);
          count(Figures.NONE); // The keys of an ended wait must not stay until the next INFO.
        }
      }
    }

    void close() {
      synchronized (ClientTally.this) {
        isListed = true;
        changed.remove(this);
        count(Figures.NONE);
      }
    }

    private void count(Figures current) {
      if (!current.equals(counted)) {
        add(counted, -1);
        add(current, 1);
        counted = current;
      }
    }
  }

  private void add(Figures figures, int sign) {
    subscribers += figures.isSubscriber ? sign : 0;
    watching += figures.watchedCount > 0 ? sign : 0;
    watchedKeys += (long) sign * figures.watchedCount;
    waiting += figures.isWaiting ? sign : 0;
    for (long key : figures.keys) {
      long before = keys.getOrDefault(key, 0L);
      long after = before + sign * (figures.isForGroup ? 1 + (1L << Integer.SIZE) : 1);
      keys.compute(key, (same, former) -> after == 0 ? null : after);
      groupKeyCount += Long.signum(after >>> Integer.SIZE) - Long.signum(before >>> Integer.SIZE);
    }
  }

  synchronized ClientRegistry.Totals totals() {
    long bufferBytes = 0;
    long maxQueryBytes = 0;
    long maxReplyBytes = 0;
    for (Iterator<Share> each = changed.iterator(); each.hasNext(); ) {
      Share share = each.next();
      share.isListed = false; // First, so that a change during these reads lists it again.
      share.count(Figures.of(share.client));
      long queryBytes = share.client.queryBytes();
      long replyBytes = share.client.replyBytes();
      bufferBytes += queryBytes + replyBytes;
      maxQueryBytes = Math.max(maxQueryBytes, queryBytes);
      maxReplyBytes = Math.max(maxReplyBytes, replyBytes);
      // An export writes to its socket from another thread, which reports no change.
      if (queryBytes + replyBytes == 0 && !share.client.isTakenOver()) {
        each.remove();
      }
    }
    return new ClientRegistry.Totals(
        subscribers,
        watching,
        watchedKeys,
        bufferBytes,
        maxQueryBytes,
        maxReplyBytes,
        new Blocking(waiting, keys.size(), groupKeyCount));
  }
}
